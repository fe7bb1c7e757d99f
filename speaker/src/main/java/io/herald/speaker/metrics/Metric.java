package io.herald.speaker.metrics;

import java.util.List;
import java.util.Locale;

/**
 * The definition of a Prometheus metric.
 *
 * @param labels the label names, in the order in which their values are passed
 * @param help the description, without a final period
 */
public record Metric(String name, Type type, List<String> labels, String help) {

  public enum Type {
    COUNTER,
    GAUGE,
    HISTOGRAM;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public Metric {
    labels = List.copyOf(labels);
  }

  /**
   * Returns the type that the Prometheus client library requires for this name: a counter if the
   * name ends in {@code _total}, and otherwise a gauge. A histogram keeps its type.
   */
  Type typeByName() {
    if (type == Type.HISTOGRAM) {
      return type;
    }
    return name.endsWith("_total") ? Type.COUNTER : Type.GAUGE;
  }

  /** Returns the label value for an enum constant, which is its name in lower case. */
  static String label(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }
}
