package io.herald.allocator.report;

import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceCondition;
import io.herald.model.snapshot.ServiceKey;
import io.herald.placement.owners.Unannounced.Cause;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Delays setting a Service's condition {@code Announced} to false, so that a short problem causes
 * no write. The delay is {@link #GRACE}, or {@link #SESSION_GRACE} if no BGP session is up, or
 * {@link #POD_START_GRACE} if no pod serves. A failed health check of a node is reported at once.
 * Not thread-safe.
 */
final class GracePeriods {
  /**
   * How long a Service is normally unannounced before its condition says so. A replaced pod or
   * speaker is back within this time.
   */
  static final Duration GRACE = Duration.ofSeconds(5);

  /**
   * How long a Service may have no serving pod before its condition says so. Pods need this time to
   * pull their images and start.
   */
  static final Duration POD_START_GRACE = Duration.ofMinutes(1);

  /**
   * How long a Service may lack an established BGP session before its condition says so. With the
   * default {@code connectTime}, a session that was reset is back within this time.
   */
  static final Duration SESSION_GRACE = Duration.ofSeconds(15);

  /**
   * A Service's current false condition {@code Announced}, with the times at which its reason and
   * its message last changed.
   */
  private record Pending(ServiceCondition condition, long reasonSince, long messageSince) {
    Pending next(ServiceCondition current, long nanos) {
      return new Pending(
          current,
          current.reason().equals(condition.reason()) ? reasonSince : nanos,
          current.equals(condition) ? messageSince : nanos);
    }
  }

  private final Map<ServiceKey, Pending> pending = new HashMap<>();

  /**
   * Returns the condition {@code Announced} to write to the Service's status. That is normally
   * {@code current}. A false condition is held back until its grace period has ended, and the
   * result is meanwhile the condition that the status already has.
   */
  Optional<ServiceCondition> filter(
      Service service, Optional<ServiceCondition> current, long nanos) {
    if (current.isEmpty() || current.get().holds()) {
      end(service.key());
      return current;
    }
    Pending problem =
        pending
            .getOrDefault(service.key(), new Pending(current.get(), nanos, nanos))
            .next(current.get(), nanos);
    pending.put(service.key(), problem);
    ServiceCondition shown = service.conditions().get(ServiceCondition.ANNOUNCED);
    // A false condition Announced is written only after it has lasted for a grace period. Count
    // that period from the last change of the condition's reason, so that a message that keeps
    // changing cannot delay the write forever. If the status already shows that reason, count from
    // the last change of the message, so that not every new message causes a write.
    long since =
        shown == null || !shown.reason().equals(current.get().reason())
            ? problem.reasonSince()
            : problem.messageSince();
    return nanos - since >= grace(current.get(), shown).toNanos()
        ? current
        : Optional.ofNullable(shown);
  }

  void end(ServiceKey service) {
    pending.remove(service);
  }

  void retain(Set<ServiceKey> services) {
    pending.keySet().retainAll(services);
  }

  /**
   * Returns how long a problem must last before it is written to the condition {@code Announced}.
   * The longer periods for missing pods and BGP sessions apply only if the status shows no problem
   * yet.
   *
   * @param shown the condition that the Service's status has, if any
   */
  private static Duration grace(ServiceCondition problem, @Nullable ServiceCondition shown) {
    if (problem.reason().equals(Cause.NODE_CHECK_FAILED.toString())) {
      // Report a node's failed health check at once, because the speakers have already waited to
      // confirm the failure.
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
