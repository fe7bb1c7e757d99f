package io.herald.announcer.takeover;

/** What this node is to do about one address, as decided by {@link Takeover}. */
public sealed interface Decision {
  /** Returns the explanation of this decision for the log. */
  String reason();

  /** Announce the address, because the plan names this node as its owner. */
  record Announce(long epoch, String reason) implements Decision {}

  /**
   * Announce the address with an epoch above the plan's, as in a takeover, until a new plan
   * confirms that epoch.
   */
  record Provisional(long epoch, String reason) implements Decision {}

  /**
   * Ask the LAN with ARP or NDP whether any host has the address, and decide again with the result.
   * Do not answer for the address yet.
   */
  record Probe(String reason) implements Decision {}

  /** Change nothing for now: keep answering for the address, or keep not answering. */
  record Hold(String reason) implements Decision {}

  /**
   * Ask node {@code to} to announce the address with {@code epoch}, and keep answering until that
   * node confirms.
   */
  record HandOver(String to, long epoch, String reason) implements Decision {}

  /**
   * Keep answering clients, but let any speaker that probes for the address take it. This node has
   * lost an IP address or a route that the traffic needs, and may be unable to reach a standby for
   * a hand-over.
   */
  record AnswerUntilReplaced(String reason) implements Decision {}

  /** Stop answering for the address at once, or do not start. */
  record StopAnswering(String reason) implements Decision {}
}
