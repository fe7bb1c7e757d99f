package io.herald.lab.bench.failover;

import io.herald.lab.bench.Distribution;
import java.util.ArrayList;
import java.util.List;

/**
 * All runs of one scenario.
 *
 * @param id the scenario
 * @param title what happens
 * @param nodes the number of nodes
 * @param target the limits to meet
 * @param outcomes the result of each run
 */
record Series(String id, String title, int nodes, Target target, List<Outcome> outcomes) {
  Series {
    outcomes = List.copyOf(outcomes);
  }

  /** Returns a copy with one more run. */
  Series with(Outcome outcome) {
    var more = new ArrayList<>(outcomes);
    more.add(outcome);
    return new Series(id, title, nodes, target, more);
  }

  /** The values that the target applies to. */
  Distribution values() {
    return Distribution.of(outcomes.stream().map(Outcome::millis).toList());
  }

  /** The worst time with two answerers. */
  double twoAnswerersMillis() {
    return outcomes.stream().mapToDouble(Outcome::twoAnswerersMillis).max().orElse(0);
  }

  /** Moves per address and run, on average. */
  double movesPerAddress() {
    return outcomes.stream().mapToDouble(Outcome::movesPerAddress).average().orElse(0);
  }

  int sent() {
    return outcomes.stream().mapToInt(Outcome::sent).sum();
  }

  int lost() {
    return outcomes.stream().mapToInt(Outcome::lost).sum();
  }

  /** The number of {@link #lost} requests whose connection was open while the address moved. */
  int cut() {
    return outcomes.stream().mapToInt(Outcome::cut).sum();
  }

  /** Whether no run has a violation and the values meet the target. */
  boolean passed() {
    return !outcomes.isEmpty()
        && target.met(values())
        && outcomes.stream().allMatch(outcome -> outcome.violations().isEmpty());
  }
}
