package io.herald.lab.bench.failover;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What one run showed.
 *
 * @param millis the value that the target is about, mostly the longest outage of any probe
 * @param sent requests the client sent with a warm neighbor cache
 * @param lost those without an answer in time
 * @param cut those of them whose connection was open while the address moved
 * @param movesPerAddress how often an address changed hands, by the frames, on average
 * @param twoAnswerersMillis how long an address had two answerers, the worst address
 * @param figures other values, in milliseconds unless the name says otherwise
 * @param violations what did not hold that must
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

  /** The same with another number of requests. */
  Outcome withSent(int requests) {
    return new Outcome(
        millis, requests, lost, cut, movesPerAddress, twoAnswerersMillis, figures, violations);
  }

  /** The same with another number of moves per address. */
  Outcome withMoves(double moves) {
    return new Outcome(millis, sent, lost, cut, moves, twoAnswerersMillis, figures, violations);
  }

  /** The same with another figure. */
  Outcome with(String figure, double value) {
    var more = new LinkedHashMap<>(figures);
    more.put(figure, value);
    return new Outcome(
        millis, sent, lost, cut, movesPerAddress, twoAnswerersMillis, more, violations);
  }

  /** The same with another time with two answerers, where only part of it counts. */
  Outcome withTwoAnswerers(double millisThatCount) {
    return new Outcome(
        millis, sent, lost, cut, movesPerAddress, millisThatCount, figures, violations);
  }

  /** Whether this run alone keeps to a target's worst value, and nothing that must hold failed. */
  boolean meets(Target target) {
    return millis <= target.worstMillis() && violations.isEmpty();
  }

  /** The same; when {@code holds} is false, with a violation. */
  Outcome must(boolean holds, String what) {
    return holds ? this : withViolations(List.of(what));
  }

  /** The same with further violations. */
  Outcome withViolations(List<String> further) {
    var more = new ArrayList<>(violations);
    more.addAll(further);
    return new Outcome(millis, sent, lost, cut, movesPerAddress, twoAnswerersMillis, figures, more);
  }
}
