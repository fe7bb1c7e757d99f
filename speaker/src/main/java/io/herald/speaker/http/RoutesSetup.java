package io.herald.speaker.http;

import akka.actor.ActorSystem;
import akka.actor.setup.Setup;
import io.herald.bootstrap.BootstrapSettings;
import io.herald.bootstrap.forming.QueuePlace;
import io.herald.bootstrap.keys.SpeakerKeys;
import io.herald.bootstrap.merge.ClusterView;
import io.prometheus.metrics.model.registry.PrometheusRegistry;

/**
 * Carries the dependencies of Herald's HTTP route providers. Akka Management creates those by
 * reflection and passes them only the actor system, so they fetch this object from its settings.
 */
public final class RoutesSetup extends Setup {
  private final BootstrapSettings.Network network;
  private final StateRegistry state;
  private final PrometheusRegistry metrics;
  private final ClusterView cluster;
  private final QueuePlace queue;
  private final SpeakerKeys keys;

  public RoutesSetup(
      BootstrapSettings.Network network,
      StateRegistry state,
      PrometheusRegistry metrics,
      ClusterView cluster,
      QueuePlace queue,
      SpeakerKeys keys) {
    this.network = network;
    this.state = state;
    this.metrics = metrics;
    this.cluster = cluster;
    this.queue = queue;
    this.keys = keys;
  }

  public static RoutesSetup of(ActorSystem system) {
    return system
        .settings()
        .setup()
        .get(RoutesSetup.class)
        .orElseThrow(() -> new IllegalStateException("not an actor system of a speaker"));
  }

  public BootstrapSettings.Network network() {
    return network;
  }

  public StateRegistry state() {
    return state;
  }

  public PrometheusRegistry metrics() {
    return metrics;
  }

  public ClusterView cluster() {
    return cluster;
  }

  public QueuePlace queue() {
    return queue;
  }

  public SpeakerKeys keys() {
    return keys;
  }
}
