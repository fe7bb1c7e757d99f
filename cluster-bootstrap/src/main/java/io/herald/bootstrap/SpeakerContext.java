package io.herald.bootstrap;

import io.herald.actors.api.Event;
import io.herald.actors.snapshot.ObjectRef;
import io.herald.actors.watchdog.Threads;
import io.herald.bootstrap.allocation.AllocatorWiring;
import io.herald.bootstrap.forming.KnownSpeakers;
import io.herald.bootstrap.http.StateRegistry;
import io.herald.bootstrap.keys.SpeakerKeys;
import io.herald.bootstrap.merge.ClusterView;
import io.herald.bootstrap.settings.Settings;
import io.herald.kubernetes.KubernetesConnection;
import io.prometheus.metrics.model.registry.PrometheusRegistry;

/**
 * What the parts of a speaker share as long as the process lives. All of it is thread-safe.
 *
 * @param settings validated; they never change
 * @param metrics where metrics are registered; served as {@code /metrics}
 * @param state where parts report what {@code /state}, {@code /ready} and {@code /alive} show
 * @param cluster the cluster that this speaker belongs to now
 * @param knownSpeakers the last known addresses of speakers
 * @param keys authenticate the speakers
 * @param control how a part asks the process to join another cluster or to stop
 */
public record SpeakerContext(
    Settings settings,
    PrometheusRegistry metrics,
    StateRegistry state,
    ClusterView cluster,
    KnownSpeakers knownSpeakers,
    SpeakerKeys keys,
    SpeakerControl control) {

  /**
   * Publishes a warning event about this speaker's Node, if there is an API server. Does not block.
   */
  public void warnAboutNode(String reason, String message) {
    if (settings.kubernetes().enabled()) {
      String node = settings.node().name();
      // The uid is the name, as in the kubelet's events, so that kubectl finds it.
      var event =
          new Event(
              new ObjectRef("v1", "Node", "", node, node),
              Event.Type.WARNING,
              reason,
              message,
              Event.SPEAKER,
              node);
      var kubernetes = AllocatorWiring.kubernetesSettings(settings);
      Threads.start("herald-event", () -> KubernetesConnection.publish(kubernetes, event));
    }
  }
}
