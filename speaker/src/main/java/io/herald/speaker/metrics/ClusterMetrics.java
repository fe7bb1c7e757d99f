package io.herald.speaker.metrics;

import io.herald.bootstrap.merge.ClusterView;
import io.herald.runtime.RuntimeKind;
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
    info(metrics, Catalogue.BUILD, version.orElse("unknown"), Runtime.version().toString());
    info(metrics, Catalogue.RUNTIME, RuntimeKind.current().toString());
    var registrar = new Registrar(metrics);
    registrar.value(Catalogue.MEMBERS, () -> cluster.own().members().size());
    registrar.value(Catalogue.STARTS, starts::sum);
    registrar.value(Catalogue.REJOINS, rejoins::sum);
  }

  private static void info(PrometheusRegistry metrics, Metric metric, String... labelValues) {
    Info.builder()
        .name(metric.name())
        .help(metric.help())
        .labelNames(metric.labels().toArray(String[]::new))
        .register(metrics)
        .addLabelValues(labelValues);
  }

  public void started() {
    starts.increment();
  }

  public void rejoined() {
    rejoins.increment();
  }
}
