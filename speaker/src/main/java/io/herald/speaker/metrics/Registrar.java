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

/**
 * Registers the metrics of the {@link Catalogue} with the Prometheus client library. Except for
 * histograms, their values come from callbacks, which run during each scrape on the scraping
 * thread.
 */
public final class Registrar {

  @FunctionalInterface
  interface Series {
    /**
     * Adds one series to the current scrape. The label values must be in the order of {@link
     * Metric#labels}.
     */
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

  /**
   * Registers a metric with one label. Each entry of the map becomes a series, with the key as the
   * label's value.
   */
  public void perKey(Metric metric, Supplier<? extends Map<?, ? extends Number>> values) {
    series(
        metric,
        series ->
            values
                .get()
                .forEach((key, value) -> series.add(value.doubleValue(), String.valueOf(key))));
  }

  /**
   * Registers a metric with a series for each item. {@code value} computes an item's value, and
   * each function in {@code labels} computes the value of one label.
   */
  @SafeVarargs
  @SuppressWarnings("varargs") // Safe, because nothing is stored in the array of labels.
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

  /**
   * Registers a histogram, and returns a thread-safe consumer that records one observation. {@code
   * bounds} are the upper bounds of the buckets, in ascending order.
   */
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
