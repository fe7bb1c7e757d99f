package io.herald.announcer.takeover;

/** The result of probing the LAN for an address. */
public enum WireProbe {
  /** There was no probe, or its result has expired. */
  NOT_ASKED,
  /** A probe is in progress. */
  ASKED,
  /** Nobody answered in time. */
  NOBODY,
  /** Another speaker has it and is alive. */
  SPEAKER,
  /**
   * Replies name a speaker that shows no other sign of life, so a switch or an access point answers
   * from its cache (RFC 9161).
   */
  PROXY,
  /** A host that is not a speaker has it. */
  OTHER_HOST
}
