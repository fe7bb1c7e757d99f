package io.herald.lab.bench.failover;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The result of one run.
 *
 * @param millis the value that the target applies to, usually the longest outage of any probe
 * @param sent the requests that the client sent with a warm neighbor cache
 * @param lost the requests that timed out
 * @param cut the lost requests whose connection was open while the address moved
 * @param movesPerAddress the average number of owner changes per address, according to the frames
 * @param twoAnswerersMillis the longest time that any address had two answerers
 * @param figures other values, in milliseconds unless the name says otherwise
 * @param violations the requirements that were violated
 */
record Outcome(
    double millis,
    int sent,
    int lost,
    int cut,
    double movesPerAddress,
    double twoAnswerersMillis,
    Map<String, Double> figures,
    List<String> violations) {

  Outcome {
    figures = Map.copyOf(figures);
    violations = List.copyOf(violations);
  }

  /** The outcome of a run whose value is the longest outage. */
  static Outcome of(Observed observed) {
    return of(observed.outageMillis(), observed);
  }

  /** The outcome of a run with a value of its own. */
  static Outcome of(double millis, Observed observed) {
    return new Outcome(
        millis,
        observed.sent(),
        observed.lost(),
        observed.cut(),
        observed.movesPerAddress(),
        observed.twoAnswerersMillis(),
        observed.figures(),
        List.of());
  }

  /** The outcome of a run in which the client sent no requests. */
  static Outcome of(double millis) {
    return new Outcome(millis, 0, 0, 0, 0, 0, Map.of(), List.of());
  }

  Outcome withSent(int requests) {
    return new Outcome(
        millis, requests, lost, cut, movesPerAddress, twoAnswerersMillis, figures, violations);
  }

  Outcome withMoves(double moves) {
    return new Outcome(millis, sent, lost, cut, moves, twoAnswerersMillis, figures, violations);
  }

  Outcome with(String figure, double value) {
    var more = new LinkedHashMap<>(figures);
    more.put(figure, value);
    return new Outcome(
        millis, sent, lost, cut, movesPerAddress, twoAnswerersMillis, more, violations);
  }

  /**
   * Returns a copy with another duration of two answerers, for scenarios in which only part of it
   * counts.
   */
  Outcome withTwoAnswerers(double millisThatCount) {
    return new Outcome(
        millis, sent, lost, cut, movesPerAddress, millisThatCount, figures, violations);
  }

  /** Whether this run stays within a target's worst value and has no violations. */
  boolean meets(Target target) {
    return millis <= target.worstMillis() && violations.isEmpty();
  }

  /** Returns this outcome, with a violation added if {@code holds} is false. */
  Outcome must(boolean holds, String what) {
    return holds ? this : withViolations(List.of(what));
  }

  Outcome withViolations(List<String> further) {
    var more = new ArrayList<>(violations);
    more.addAll(further);
    return new Outcome(millis, sent, lost, cut, movesPerAddress, twoAnswerersMillis, figures, more);
  }
}
