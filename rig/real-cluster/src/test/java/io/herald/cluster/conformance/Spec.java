package io.herald.cluster.conformance;

import java.time.Duration;

/**
 * One of Kubernetes' tests.
 *
 * @param text its full name, with the labels in brackets
 */
record Spec(String text) {
  /** The name without the labels. */
  String name() {
    return text.replaceAll("\\[.*?]", "").replaceAll(" +", " ").strip();
  }

  boolean mentions(String words) {
    return text.contains(words);
  }

  /** A rolling update replaces fifteen pods in turn, and each takes a minute to terminate. */
  boolean isLong() {
    return mentions("during rolling update");
  }

  /** The tests themselves would wait a quarter of an hour for each step that fails. */
  Duration limit() {
    return Duration.ofMinutes(isLong() ? 30 : 10);
  }
}
