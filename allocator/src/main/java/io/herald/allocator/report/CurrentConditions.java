package io.herald.allocator.report;

import io.herald.allocator.allocation.Unassigned;
import io.herald.model.api.StatusUpdate;
import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceCondition;
import io.herald.model.snapshot.ServiceKey;
import io.herald.placement.owners.Unannounced;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Builds the conditions {@code Allocated} and {@code Announced} that describe a Service's current
 * state. {@link ServiceConditions} decides whether they are worth a write.
 */
final class CurrentConditions {
  private static final int MAX_MESSAGE_LENGTH = 1000;

  private CurrentConditions() {}

  static Map<String, ServiceCondition> allocatedAndAnnounced(
      StatusUpdate update,
      @Nullable Unassigned unassigned,
      Optional<Map<ServiceKey, Unannounced>> unannounced) {
    return Stream.of(
            allocated(update, unassigned),
            announced(update.service(), update.ingress(), unannounced))
        .flatMap(Optional::stream)
        .collect(Collectors.toMap(ServiceCondition::type, Function.identity()));
  }

  static Optional<ServiceCondition> allocated(
      StatusUpdate update, @Nullable Unassigned unassigned) {
    if (!update.service().loadBalancer()) {
      return Optional.empty();
    }
    if (!update.ingress().isEmpty()) {
      return Optional.of(
          new ServiceCondition(
              ServiceCondition.ALLOCATED,
              true,
              "IPAllocated",
              update.pool().map(pool -> "from pool \"" + pool + "\"").orElse("")));
    }
    // The Service has no address. If allocation has given no reason, it has postponed its decision,
    // so keep the false condition Allocated that the Service may already have.
    return unassigned == null
        ? Optional.ofNullable(update.service().conditions().get(ServiceCondition.ALLOCATED))
            .filter(shown -> !shown.holds())
        : Optional.of(
            falseCondition(ServiceCondition.ALLOCATED, "AllocationFailed", unassigned.toString()));
  }

  static Optional<ServiceCondition> announced(
      Service service,
      List<IpAddress> addresses,
      Optional<Map<ServiceKey, Unannounced>> unannounced) {
    if (addresses.isEmpty() || !service.loadBalancer()) {
      return Optional.empty();
    }
    if (unannounced.isEmpty()) {
      return Optional.ofNullable(service.conditions().get(ServiceCondition.ANNOUNCED));
    }
    Unannounced problem = unannounced.get().get(service.key());
    return Optional.of(
        problem == null
            ? new ServiceCondition(
                ServiceCondition.ANNOUNCED,
                true,
                "NodeAssigned",
                "a node announces it while one of its pods is ready")
            : falseCondition(
                ServiceCondition.ANNOUNCED, problem.cause().toString(), problem.toString()));
  }

  private static ServiceCondition falseCondition(String type, String reason, String message) {
    return new ServiceCondition(
        type,
        false,
        reason,
        message.length() <= MAX_MESSAGE_LENGTH
            ? message
            : message.substring(0, MAX_MESSAGE_LENGTH) + "…");
  }
}
