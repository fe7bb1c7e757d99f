package io.herald.announcer.takeover;

/** What this node does about one address. */
public sealed interface Decision {
  /** Returns the explanation for the log, the event and {@code explain}. */
  String reason();

  /** Announce the address as planned, with at least the plan's epoch. */
  record Announce(long epoch, String reason) implements Decision {}

  /** Announce the address with an epoch above the plan's, until the plan confirms it. */
  record Provisional(long epoch, String reason) implements Decision {}

  /** Probe the LAN for the address without answering yet, and decide again with the result. */
  record Probe(String reason) implements Decision {}

  /** Change nothing: keep answering, or stay silent. */
  record Hold(String reason) implements Decision {}

  /** Ask node {@code to} to announce with {@code epoch}, and keep answering until it confirms. */
  record HandOver(String to, long epoch, String reason) implements Decision {}

  /**
   * Keep answering clients, but let any speaker that probes for the address take it. This node
   * cannot carry the traffic, and may not be able to tell anybody.
   */
  record AnswerUntilReplaced(String reason) implements Decision {}

  /** Stop answering at once, or stay silent. */
  record StopAnswering(String reason) implements Decision {}
}
