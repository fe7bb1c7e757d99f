package io.herald.lab.bench.failover;

import io.herald.lab.probe.AnswerReport;
import io.herald.lab.probe.AnswerReport.Stretch;
import io.herald.lab.probe.ProbeResult;
import io.herald.lab.scenario.OwnerFailure;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What the client saw of the victim's two addresses.
 *
 * @param warm datagrams to the first address, always from one port, with the neighbor cache left
 *     alone
 * @param warmTcp a new connection and a request on it each time to the first address
 * @param cold the same to the second address, its neighbor entry forgotten before each; that costs
 *     the connection before it, if it is not done by then, so its losses do not count
 * @param questions "who has it", of each address
 * @param answers who answered, of each address
 */
record Observed(
    ProbeResult warm,
    ProbeResult warmTcp,
    ProbeResult cold,
    List<ProbeResult> questions,
    List<AnswerReport> answers) {

  /** The longest time without an answer to any probe, in milliseconds. */
  double outageMillis() {
    return Stream.of(warm, warmTcp, cold)
        .mapToDouble(ProbeResult::longestGapMillis)
        .reduce(questionGapMillis(), Math::max);
  }

  /** The longest time without an answer to "who has it", in milliseconds. */
  double questionGapMillis() {
    return questions.stream().mapToDouble(ProbeResult::longestGapMillis).max().orElse(0);
  }

  /** The longest time that a question waited for its answer, in milliseconds. */
  double slowestAnswerMillis() {
    return questions.stream().mapToDouble(ProbeResult::maxLatencyMillis).max().orElse(0);
  }

  /** The longest gap in the answers to "who has it". */
  ProbeResult.Gap longestGap() {
    return questions.stream()
        .map(result -> new ProbeResult.Gap(result.longestGapStart(), result.longestGapMillis()))
        .max(Comparator.comparingDouble(ProbeResult.Gap::millis))
        .orElseThrow();
  }

  /** Requests with a warm neighbor cache. */
  int sent() {
    return warm.sent() + warmTcp.sent();
  }

  /** Those without an answer in time. */
  int lost() {
    return warm.lost() + warmTcp.lost();
  }

  /**
   * Those of them whose connection was open while the address moved, proven by its frames: it went
   * on at a node that had not seen it begin.
   */
  int cut() {
    return warmTcp.cut();
  }

  /** The losses that no move explains, in words: of what, when, and what the kernel said. */
  String losses() {
    var moved = answers.get(0).stretches().stream().skip(1).mapToLong(Stretch::from).findFirst();
    long last = Math.max(warm.lastLost(), warmTcp.lastLost());
    return String.format(
        Locale.ROOT,
        "lost for no move: %d datagrams, %d connections %s%s",
        warm.lost(),
        warmTcp.lostForNoMove(),
        warmTcp.failures(),
        moved.isEmpty()
            ? ""
            : String.format(
                Locale.ROOT,
                "; the last request lost left %.0f ms after the first move",
                (last - moved.getAsLong()) / 1e6));
  }

  /** The rules for this failure that were broken. */
  List<String> violations(OwnerFailure failure) {
    return failure.violations(mostMoves(), lost(), losses());
  }

  double movesPerAddress() {
    return answers.stream().mapToInt(AnswerReport::moves).average().orElse(0);
  }

  int mostMoves() {
    return answers.stream().mapToInt(AnswerReport::moves).max().orElse(0);
  }

  double twoAnswerersMillis() {
    return answers.stream().mapToDouble(AnswerReport::doubleAnsweredMillis).max().orElse(0);
  }

  /** The outage of each probe. */
  Map<String, Double> figures() {
    var figures = new LinkedHashMap<String, Double>();
    figures.put("who has", questionGapMillis());
    figures.put("warm UDP", warm.longestGapMillis());
    figures.put("warm TCP", warmTcp.longestGapMillis());
    figures.put("cold TCP", cold.longestGapMillis());
    return figures;
  }
}
