package io.herald.speaker.metrics;

import java.util.List;
import java.util.Locale;

/**
 * The definition of a metric.
 *
 * @param labels the label names, in order
 * @param help the description, without a final period
 */
public record Metric(String name, Type type, List<String> labels, String help) {

  /** The type of a metric. */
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

  /** Returns the type that the client library infers: only {@code _total} means a counter. */
  Type typeByName() {
    if (type == Type.HISTOGRAM) {
      return type;
    }
    return name.endsWith("_total") ? Type.COUNTER : Type.GAUGE;
  }
}
