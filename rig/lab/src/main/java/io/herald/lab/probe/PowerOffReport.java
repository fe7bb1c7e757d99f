package io.herald.lab.probe;

/**
 * What a client observed for an address whose node lost power.
 *
 * <p>The gap between answers can understate that outage. While a speaker is down or stalled, and
 * for ten seconds afterwards, other speakers answer with its node's MAC address. After a power-off
 * they continue until they detect it, and those answers point to a dead node.
 *
 * @param outageMillis the longest time without an answer that named a running node; infinite if no
 *     other node answered
 * @param staleMillis how long after the power-off answers still named the dead node
 */
public record PowerOffReport(double outageMillis, double staleMillis) {
  /**
   * Evaluates the answers for one address, up to a time before the node's return.
   *
   * @param gapMillis the longest time without any answer
   * @param off the time of the power-off, as {@link System#nanoTime()}
   */
  public static PowerOffReport of(
      AnswerReport answers, double gapMillis, String deadMac, long off) {
    double takeover = Double.POSITIVE_INFINITY;
    double stale = 0;
    for (var stretch : answers.stretches()) {
      if (stretch.mac().equals(deadMac)) {
        stale = Math.max(stale, (stretch.to() - off) / 1e6);
      } else if (stretch.to() > off) {
        takeover = Math.min(takeover, (stretch.from() - off) / 1e6);
      }
    }
    return new PowerOffReport(Math.max(gapMillis, takeover), stale);
  }
}
