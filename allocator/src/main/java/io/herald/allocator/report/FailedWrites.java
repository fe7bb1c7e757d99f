package io.herald.allocator.report;

import io.herald.actors.snapshot.ServiceKey;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalInt;

/**
 * Limits the logging of failed status writes: once for each reason, however many Services and
 * attempts it affects, and again if it persists for a while. Not thread-safe.
 */
public final class FailedWrites {

  /** The minimum time between two log lines with the same reason. */
  static final Duration KNOWN = Duration.ofMinutes(10);

  private static final int MAX_REASONS = 100;

  private final Map<String, Said> reasons = new HashMap<>();

  private static final class Said {
    private final long nanos;
    private int silent;

    Said(long nanos) {
      this.nanos = nanos;
    }
  }

  /**
   * Records a failure.
   *
   * @return empty if it should not be logged; else the number of suppressed failures with this
   *     reason
   */
  public OptionalInt add(ServiceKey service, String reason, long nanos) {
    String essence = withoutNames(service, reason);
    Said before = reasons.get(essence);
    if (before != null && nanos - before.nanos < KNOWN.toNanos()) {
      before.silent++;
      return OptionalInt.empty();
    }
    if (reasons.size() >= MAX_REASONS) {
      reasons.clear();
    }
    reasons.put(essence, new Said(nanos));
    return OptionalInt.of(before == null ? 0 : before.silent);
  }

  /** Removes the Service's name from the reason, so that it is the same for all Services. */
  private static String withoutNames(ServiceKey service, String reason) {
    return reason
        .replace(service.toString(), "")
        .replace("\"" + service.name() + "\"", "")
        .replace("\"" + service.namespace() + "\"", "");
  }
}
