package io.herald.allocator.report;

import io.herald.allocator.placement.Unannounced.Cause;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceCondition;
import io.herald.model.snapshot.ServiceKey;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Keeps short problems out of the condition {@code Announced}. Not thread-safe. */
final class GracePeriods {
  /** The delay before a problem is reported. Replaced pods and speakers are back by then. */
  static final Duration GRACE = Duration.ofSeconds(5);

  /** How long pods may take to start and pull their images before a lack of them is reported. */
  static final Duration POD_START_GRACE = Duration.ofMinutes(1);

  /** A session that was reset is back by then, with the default {@code connectTime}. */
  static final Duration SESSION_GRACE = Duration.ofSeconds(15);

  /** A false condition, and since when its reason and its message have been the same. */
  private record Pending(ServiceCondition condition, long reasonSince, long messageSince) {
    Pending next(ServiceCondition now, long nanos) {
      return new Pending(
          now,
          now.reason().equals(condition.reason()) ? reasonSince : nanos,
          now.equals(condition) ? messageSince : nanos);
    }
  }

  private final Map<ServiceKey, Pending> pending = new HashMap<>();

  /** Returns {@code now} unless it is a problem in its grace period; then the condition stays. */
  Optional<ServiceCondition> filter(Service service, Optional<ServiceCondition> now, long nanos) {
    if (now.isEmpty() || now.get().holds()) {
      end(service.key());
      return now;
    }
    Pending problem =
        pending
            .getOrDefault(service.key(), new Pending(now.get(), nanos, nanos))
            .next(now.get(), nanos);
    pending.put(service.key(), problem);
    ServiceCondition shown = service.conditions().get(ServiceCondition.ANNOUNCED);
    // A message that keeps changing must neither hide the problem nor cause a write each time.
    long since =
        shown == null || !shown.reason().equals(now.get().reason())
            ? problem.reasonSince()
            : problem.messageSince();
    return nanos - since >= grace(now.get(), shown).toNanos() ? now : Optional.ofNullable(shown);
  }

  void end(ServiceKey service) {
    pending.remove(service);
  }

  void retain(Set<ServiceKey> services) {
    pending.keySet().retainAll(services);
  }

  /** Returns the grace period. The long ones apply only to Services that were healthy. */
  private static Duration grace(ServiceCondition problem, @Nullable ServiceCondition shown) {
    if (problem.reason().equals(Cause.NODE_CHECK_FAILED.toString())) {
      // The speakers have confirmed the failure already.
      return Duration.ZERO;
    }
    boolean wasHealthy = shown == null || shown.holds();
    if (wasHealthy && problem.reason().equals(Cause.NO_SESSION.toString())) {
      return SESSION_GRACE;
    }
    return wasHealthy && problem.reason().equals(Cause.NO_ENDPOINTS.toString())
        ? POD_START_GRACE
        : GRACE;
  }
}
