package io.herald.allocator.report;

import io.herald.model.snapshot.ServiceKey;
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
  static final Duration LOG_INTERVAL = Duration.ofMinutes(10);

  private static final int MAX_REASONS = 100;

  private final Map<String, Logged> reasons = new HashMap<>();

  private static final class Logged {
    private final long nanos;
    private int suppressed;

    Logged(long nanos) {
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
    String key = withoutNames(service, reason);
    Logged before = reasons.get(key);
    if (before != null && nanos - before.nanos < LOG_INTERVAL.toNanos()) {
      before.suppressed++;
      return OptionalInt.empty();
    }
    if (reasons.size() >= MAX_REASONS) {
      reasons.clear();
    }
    reasons.put(key, new Logged(nanos));
    return OptionalInt.of(before == null ? 0 : before.suppressed);
  }

  /** Removes the Service's name from the reason, so that it is the same for all Services. */
  private static String withoutNames(ServiceKey service, String reason) {
    return reason
        .replace(service.toString(), "")
        .replace("\"" + service.name() + "\"", "")
        .replace("\"" + service.namespace() + "\"", "");
  }
}
