package io.herald.bootstrap;

import io.herald.bootstrap.merge.ClusterView;
import io.herald.bootstrap.metrics.Catalogue;
import io.herald.bootstrap.metrics.Registrar;
import io.prometheus.metrics.core.metrics.Info;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;

/** Metrics about the process and its cluster. */
final class ClusterMetrics {
  private final LongAdder starts = new LongAdder();
  private final LongAdder rejoins = new LongAdder();

  ClusterMetrics(PrometheusRegistry metrics, ClusterView cluster) {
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

  void started() {
    starts.increment();
  }

  void rejoined() {
    rejoins.increment();
  }
}
