package io.herald.cluster.week;

import java.time.Duration;
import java.time.Instant;

/** Something that a step did, and that {@link Verdict} and {@link Outage} take into account. */
public record Event(Type type, String subject, Instant from, Instant until) {
  /** What happened to the subject. */
  public enum Type {
    /** The operator asked Herald to move this address. */
    MOVE_REQUESTED,
    /** This pod ended without closing its connections. */
    VANISHED,
    /** This pod accepted no connections. */
    BUSY,
    /** This node was silent, or had no carrier. */
    SILENT,
    /** The proxy of this node was paused. */
    PROXY_PAUSED,
    /** The API server was away, or the proxies had not reconnected to it. It has no subject. */
    API_AWAY,
    /** The speaker or the kubelet of this node was paused. */
    PAUSED
  }

  /** Returns an event that begins now, and lasts for the rest of the step. */
  static Event fromNow(Type type, String subject) {
    return new Event(type, subject, Instant.now(), Observation.NEVER);
  }

  /** Runs an action, and returns an event that has lasted as long. */
  static Event during(Type type, String subject, Runnable action) {
    var from = Instant.now();
    action.run();
    return new Event(type, subject, from, Instant.now());
  }

  boolean is(Type wanted, String name) {
    return type == wanted && subject.equals(name);
  }

  /** Returns whether the event, prolonged by its aftermath, overlaps a period. */
  boolean overlaps(Instant begin, Instant end, Duration aftermath) {
    return !from.isAfter(end) && !until.isBefore(begin.minus(aftermath));
  }
}
