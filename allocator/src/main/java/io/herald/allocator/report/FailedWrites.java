package io.herald.allocator.report;

import io.herald.actors.snapshot.ServiceKey;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalInt;

/**
 * Logs why statuses are not written: once for each reason, however many Services and attempts it
 * affects, and again if it still holds after a while. Not thread-safe.
 */
public final class FailedWrites {

  /** How long a reason is not logged again. */
  static final Duration KNOWN = Duration.ofMinutes(10);

  /** Nobody reads more different reasons than this. */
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
   * Notes a failure.
   *
   * @return whether to log it, with the number of times that its reason was not logged since the
   *     last time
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

  /** The server's answer names the Service. Without the name, the reason is the same for all. */
  private static String withoutNames(ServiceKey service, String reason) {
    return reason
        .replace(service.toString(), "")
        .replace("\"" + service.name() + "\"", "")
        .replace("\"" + service.namespace() + "\"", "");
  }
}
