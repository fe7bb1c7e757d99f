package io.herald.configuration;

import java.time.Duration;
import java.util.Optional;

/** Reads a peer's BGP timers from the ConfigMap or a custom resource. */
final class Timers {

  private static final Duration MIN_HOLD_TIME = Duration.ofSeconds(3);
  private static final Duration MAX_HOLD_TIME = Duration.ofSeconds(65_535);

  private Timers() {}

  /**
   * Parses a field with a duration in Go's format, such as {@code 1m30s}. Returns empty if the
   * field is missing or blank, and also reports an error if it is malformed.
   */
  static Optional<Duration> duration(Fields fields, String field) {
    Optional<String> number = fields.numeral(field);
    if (number.isPresent() && !(number.get().equals("0") && fields.isText(field))) {
      fields.problem(
          field,
          number.get() + " is not a duration: it has no unit",
          "write " + number.get() + "s");
      return Optional.empty();
    }
    Optional<String> text = fields.text(field).filter(given -> !given.isBlank());
    Optional<Duration> duration = text.flatMap(GoDuration::parse);
    if (text.isPresent() && duration.isEmpty()) {
      fields.problem(
          field,
          "\"" + Value.shorten(text.get()) + "\" is not a duration",
          "give a number and a unit, such as 90s or 1m30s");
    }
    return duration;
  }

  /**
   * Parses a BGP peer's hold time and keepalive time, rounded down to whole seconds (RFC 4271,
   * section 4.2). If only one is given, the other is derived so that the hold time is three times
   * the keepalive time.
   *
   * @param defaultHold the hold time to use if the peer has none; it takes precedence over a
   *     derived one
   */
  static Times times(Fields fields, Optional<Duration> defaultHold) {
    String hold = fields.key("holdTime");
    String keepalive = fields.key("keepaliveTime");
    Optional<Duration> holdTime = wholeSeconds(fields, hold).or(() -> defaultHold);
    Optional<Duration> keepaliveTime = wholeSeconds(fields, keepalive);
    String origin = holdTime.isPresent() ? hold : keepalive;
    Optional<Duration> effective = holdTime.or(() -> keepaliveTime.map(t -> t.multipliedBy(3)));
    effective.ifPresent(time -> checkHold(fields, origin, time));
    if (holdTime.isPresent()
        && keepaliveTime.filter(time -> time.compareTo(holdTime.get()) > 0).isPresent()) {
      fields.problem(
          keepalive, "is longer than " + hold, "give at most " + hold + ", ideally a third of it");
    }
    return new Times(
        effective,
        keepaliveTime.or(() -> holdTime.map(t -> Duration.ofSeconds(t.toSeconds() / 3))));
  }

  private static void checkHold(Fields fields, String field, Duration time) {
    if (!time.isZero() && time.compareTo(MIN_HOLD_TIME) < 0) {
      fields.problem(field, "is below 3 s", "give 0s, or 3s or more");
    }
    if (time.compareTo(MAX_HOLD_TIME) > 0) {
      fields.problem(field, "is more than BGP allows", "give a hold time up to 65535s");
    }
  }

  private static Optional<Duration> wholeSeconds(Fields fields, String field) {
    return duration(fields, field).map(time -> Duration.ofSeconds(time.toSeconds()));
  }

  /**
   * A BGP peer's hold time and keepalive time. Either both are present or neither is. With a hold
   * time of zero, the session never times out.
   */
  record Times(Optional<Duration> hold, Optional<Duration> keepalive) {}
}
