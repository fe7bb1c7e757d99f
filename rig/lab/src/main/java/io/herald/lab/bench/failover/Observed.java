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
 * @param warmTcp requests to the first address, each on a new connection
 * @param cold such requests to the second address, with its neighbor entry flushed before each; the
 *     flush breaks the previous connection if it is still open, so these losses do not count
 * @param questions the address resolution requests for each address
 * @param answers the nodes that answered, for each address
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

  /** The longest time without an answer to address resolution requests, in milliseconds. */
  double questionGapMillis() {
    return questions.stream().mapToDouble(ProbeResult::longestGapMillis).max().orElse(0);
  }

  /** The longest time that an address resolution request waited for its answer, in milliseconds. */
  double slowestAnswerMillis() {
    return questions.stream().mapToDouble(ProbeResult::maxLatencyMillis).max().orElse(0);
  }

  /** The longest gap in the answers to address resolution requests. */
  ProbeResult.Gap longestGap() {
    return questions.stream()
        .map(result -> new ProbeResult.Gap(result.longestGapStart(), result.longestGapMillis()))
        .max(Comparator.comparingDouble(ProbeResult.Gap::millis))
        .orElseThrow();
  }

  /** The number of requests sent with a warm neighbor cache. */
  int sent() {
    return warm.sent() + warmTcp.sent();
  }

  /** The number of those requests that timed out. */
  int lost() {
    return warm.lost() + warmTcp.lost();
  }

  /**
   * The number of lost requests whose connection was open while the address moved. The frames prove
   * that the connection continued on a node that had not seen its start.
   */
  int cut() {
    return warmTcp.cut();
  }

  /**
   * Describes the losses that no address move explains: what was lost, when, and what the kernel
   * reported.
   */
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
