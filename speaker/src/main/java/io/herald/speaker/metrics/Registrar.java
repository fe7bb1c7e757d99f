package io.herald.speaker.metrics;

import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.Collection;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.DoubleConsumer;
import java.util.function.DoubleSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/** Registers {@link Catalogue} metrics. Most are read during the scrape, on its thread. */
public final class Registrar {

  @FunctionalInterface
  interface Series {
    /** Adds a series. The label values must be in the metric's order. */
    void add(double value, String... labels);
  }

  private final PrometheusRegistry registry;

  public Registrar(PrometheusRegistry registry) {
    this.registry = registry;
  }

  /** Registers a metric without labels. */
  public void value(Metric metric, DoubleSupplier value) {
    series(metric, series -> series.add(value.getAsDouble()));
  }

  /** Registers a metric with one label and a series for each entry. */
  public void perKey(Metric metric, Supplier<? extends Map<?, ? extends Number>> values) {
    series(
        metric,
        series ->
            values
                .get()
                .forEach((key, value) -> series.add(value.doubleValue(), String.valueOf(key))));
  }

  /** Registers a metric with a series for each item. */
  @SafeVarargs
  @SuppressWarnings("varargs") // The array is only read.
  final <T> void perItem(
      Metric metric,
      Supplier<? extends Collection<T>> items,
      ToDoubleFunction<T> value,
      Function<T, ?>... labels) {
    series(
        metric,
        series ->
            items
                .get()
                .forEach(
                    item ->
                        series.add(
                            value.applyAsDouble(item),
                            Stream.of(labels)
                                .map(function -> String.valueOf(function.apply(item)))
                                .toArray(String[]::new))));
  }

  void series(Metric metric, Consumer<Series> read) {
    String[] labels = metric.labels().toArray(String[]::new);
    if (metric.typeByName() == Metric.Type.COUNTER) {
      CounterWithCallback.builder()
          .name(metric.name())
          .help(metric.help())
          .labelNames(labels)
          .callback(series -> read.accept(series::call))
          .register(registry);
    } else {
      GaugeWithCallback.builder()
          .name(metric.name())
          .help(metric.help())
          .labelNames(labels)
          .callback(series -> read.accept(series::call))
          .register(registry);
    }
  }

  /** Registers a histogram and returns its thread-safe recorder. Bounds must be ascending. */
  DoubleConsumer histogram(Metric metric, double... bounds) {
    return Histogram.builder()
            .name(metric.name())
            .help(metric.help())
            .classicOnly()
            .classicUpperBounds(bounds)
            .register(registry)
        ::observe;
  }
}
