package io.herald.lab.bench.failover;

import io.herald.lab.bench.Distribution;

/**
 * The limits for the values of a scenario's runs. Other requirements are reported as violations in
 * the outcomes.
 *
 * @param words the description in the table
 * @param medianMillis the maximum median
 * @param worstMillis the maximum value
 */
record Target(String words, double medianMillis, double worstMillis) {
  /** The target after a node fails or loses its link. */
  static final Target OUTAGE = new Target("outage ≤ 250 ms median, ≤ 500 ms worst", 250, 500);

  static Target worst(String words, double millis) {
    return new Target(words, Double.MAX_VALUE, millis);
  }

  /** The same limits, with a further condition in the description. */
  Target and(String condition) {
    return new Target(words + "; " + condition, medianMillis, worstMillis);
  }

  boolean met(Distribution values) {
    return values.median() <= medianMillis && values.worst() <= worstMillis;
  }
}
