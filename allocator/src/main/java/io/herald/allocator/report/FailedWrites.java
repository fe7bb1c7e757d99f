package io.herald.allocator.report;

import io.herald.model.snapshot.ServiceKey;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalInt;

/**
 * Limits the logging of failed status writes. Each reason is logged at most once per {@link
 * #LOG_INTERVAL}, however many Services and attempts it affects. Not thread-safe.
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
   * Records that a Service's status could not be written.
   *
   * @return empty if the failure should not be logged; otherwise the number of failures with this
   *     reason that were suppressed since the last log line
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

  /**
   * Returns the error message without the Service's name and namespace, so that the same error has
   * the same text for all Services.
   */
  private static String withoutNames(ServiceKey service, String reason) {
    return reason
        .replace(service.toString(), "")
        .replace("\"" + service.name() + "\"", "")
        .replace("\"" + service.namespace() + "\"", "");
  }
}
