package io.herald.lab.probe;

import java.util.List;

/**
 * The hosts that answered for an address during a period, according to the captured frames.
 *
 * @param stretches the periods in which each host answered, ordered by start time
 * @param moves how often the answering host changed
 * @param doubleAnsweredMillis how long two or more hosts answered at the same time
 * @param announcements the gratuitous frames and unsolicited advertisements that were seen
 */
public record AnswerReport(
    List<Stretch> stretches, int moves, double doubleAnsweredMillis, int announcements) {

  /**
   * A period in which one MAC address answered without a pause.
   *
   * @param from the time of its first answer, as {@link System#nanoTime()}
   * @param to the time of its last answer
   */
  public record Stretch(String mac, long from, long to, int answers) {}

  /** The MAC that answered last, or "nobody". */
  public String answerer() {
    return stretches.stream()
        .max((a, b) -> Long.compare(a.to(), b.to()))
        .map(Stretch::mac)
        .orElse("nobody");
  }

  /** How many different MACs answered. */
  public long answerers() {
    return stretches.stream().map(Stretch::mac).distinct().count();
  }
}
