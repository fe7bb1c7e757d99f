package io.herald.speaker.metrics;

import io.herald.bootstrap.merge.ClusterView;
import io.prometheus.metrics.core.metrics.Info;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;

/**
 * Metrics for the speaker's version, the size of its Akka cluster, and how often it has joined one.
 */
public final class ClusterMetrics {
  private final LongAdder starts = new LongAdder();
  private final LongAdder rejoins = new LongAdder();

  public ClusterMetrics(PrometheusRegistry metrics, ClusterView cluster) {
    var version = Optional.ofNullable(ClusterMetrics.class.getPackage().getImplementationVersion());
    Info.builder()
        .name(Catalogue.BUILD.name())
        .help(Catalogue.BUILD.help())
        .labelNames(Catalogue.BUILD.labels().toArray(String[]::new))
        .register(metrics)
        .addLabelValues(version.orElse("unknown"), Runtime.version().toString());
    var registrar = new Registrar(metrics);
    registrar.value(Catalogue.MEMBERS, () -> cluster.own().members().size());
    registrar.value(Catalogue.STARTS, starts::sum);
    registrar.value(Catalogue.REJOINS, rejoins::sum);
  }

  public void started() {
    starts.increment();
  }

  public void rejoined() {
    rejoins.increment();
  }
}
