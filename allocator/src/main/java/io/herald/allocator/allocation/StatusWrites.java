package io.herald.allocator.allocation;

import io.herald.allocator.allocation.AllocationState.PublishedEvent;
import io.herald.model.api.Event;
import io.herald.model.api.EventReason;
import io.herald.model.api.StatusUpdate;
import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.Annotations;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Turns the decisions of an {@link AllocationPass} into writes of the Services' statuses, and
 * publishes the warnings that depend on what a write changes.
 */
final class StatusWrites {

  private final AllocationState previous;
  private final AllocationSettings settings;
  private final FormerAddresses former;
  private final DynamicPoolChanges dynamicPoolChanges;
  private final EventRecorder events;

  private final Map<ServiceKey, PendingWrite> pendingWrites = new HashMap<>();
  private final List<StatusUpdate> writes = new ArrayList<>();

  StatusWrites(
      AllocationState previous,
      AllocationSettings settings,
      FormerAddresses former,
      DynamicPoolChanges dynamicPoolChanges,
      EventRecorder events) {
    this.previous = previous;
    this.settings = settings;
    this.former = former;
    this.dynamicPoolChanges = dynamicPoolChanges;
    this.events = events;
  }

  /** Returns the writes that this pass starts. */
  List<StatusUpdate> started() {
    return writes;
  }

  /** Returns the writes that are under way after this pass, including those of earlier passes. */
  Map<ServiceKey, PendingWrite> pending() {
    return pendingWrites;
  }

  /** Keeps the Service's write from an earlier pass on record, and returns it. */
  PendingWrite keepPending(ServiceKey service) {
    PendingWrite pending = previous.pendingWrites().get(service);
    pendingWrites.put(service, pending);
    return pending;
  }

  /**
   * Adds a status write to the result if the Service's status differs from the addresses that this
   * allocation pass has decided on, and publishes the events that depend on that outcome.
   */
  void updateStatus(ManagedService managed, @Nullable AllocatedAddresses allocated) {
    // Do not write the Service's status while an earlier write is under way. Also do not write it
    // while the Service is allowed to conflict with others that share its address. A Service with a
    // pending write wins conflicts, so it would take the address from the others.
    if (managed.priority() == ManagedService.Priority.IN_FLIGHT
        || (allocated != null && allocated.deferredAt().isPresent())) {
      return;
    }
    Service service = managed.service();
    boolean written =
        allocated == null
            ? write(service, List.of(), Optional.empty())
            : write(service, allocated.addresses(), Optional.of(allocated.pool()));
    warnOfDeprecated(service, written);
    if (allocated != null) {
      if (!dynamicPoolChanges.report(service, allocated)
          && !warnOfLostAddresses(managed, allocated)) {
        warnOfReplacedAddresses(managed, allocated.addresses());
      }
    }
  }

  /**
   * Removes the addresses from the status of a Service that is no longer of type LoadBalancer, if
   * Herald may have allocated them.
   */
  void clearFormerLoadBalancer(Service service) {
    boolean wasOurs = Annotations.allocatedFrom(service).isPresent();
    boolean mayBeOurs = settings.loadBalancerClass().isEmpty();
    if (wasOurs || (mayBeOurs && !service.ingress().isEmpty())) {
      write(service, List.of(), Optional.empty());
    }
  }

  /** Publishes a warning if new addresses replace some of those in a Service's status. */
  private void warnOfReplacedAddresses(ManagedService managed, List<IpAddress> addresses) {
    List<IpAddress> before = managed.service().ingress();
    List<IpAddress> lost = before.stream().filter(old -> !addresses.contains(old)).toList();
    List<IpAddress> gained = addresses.stream().filter(next -> !before.contains(next)).toList();
    if (!lost.isEmpty() && !gained.isEmpty()) {
      events.warn(
          managed.service(),
          EventReason.ADDRESS_RENUMBERED,
          "the Service gets %s in place of %s; update the DNS records and firewall rules that name it"
              .formatted(MetalLbFormat.quoted(gained), MetalLbFormat.quoted(lost)));
    }
  }

  /**
   * Publishes a warning if a returning Service gets other addresses than its previous ones, without
   * having asked for them. The write of the new addresses replaces the record of the old ones. The
   * warning is published once, even if that write has to be repeated. Returns whether there is such
   * a warning.
   */
  private boolean warnOfLostAddresses(ManagedService managed, AllocatedAddresses allocated) {
    Service service = managed.service();
    List<IpAddress> addresses = allocated.addresses();
    if (!allocated.returning()
        || managed.isSpecific()
        || service.ingress().containsAll(addresses)) {
      return false;
    }
    Set<IpAddress> taken = former.taken(service);
    // Warn of a previous address that is in no pool, such as a DHCP lease of another cluster, only
    // when the Service gets a new one. If the status still has it, other events report its loss.
    Predicate<IpAddress> replaced =
        old ->
            service.ingress().isEmpty() && AdditionalAddresses.count(addresses, old.family()) > 0;
    List<IpAddress> lost =
        former.all(service).stream()
            .filter(old -> !addresses.contains(old) && (taken.contains(old) || replaced.test(old)))
            .limit(AdditionalAddresses.MAX_ADDRESSES * 2L)
            .toList();
    if (!lost.isEmpty()) {
      events.warn(
          managed.service(),
          EventReason.ADDRESS_RENUMBERED,
          ("the Service gets %s, because its previous IP %s is %s;"
                  + " update the DNS records and firewall rules that name it")
              .formatted(
                  MetalLbFormat.quoted(addresses),
                  MetalLbFormat.quoted(lost),
                  former.canGetBack(service) && taken.isEmpty()
                      ? "in a pool that now ranks lower"
                      : "in use or in none of its pools"));
    }
    return !lost.isEmpty();
  }

  /**
   * Adds a status write to the result and returns true, unless the status is up to date or another
   * write is under way.
   */
  private boolean write(Service service, List<IpAddress> ingress, Optional<String> pool) {
    StatusUpdate update = new StatusUpdate(service, ingress, pool);
    PendingWrite intended = PendingWrite.of(update);
    if (intended.isShownBy(service)) {
      return false;
    }
    PendingWrite pending = previous.pendingWrites().get(service.key());
    if (pending != null && pending.isInFlight(service)) {
      pendingWrites.put(service.key(), pending);
      return false;
    }
    pendingWrites.put(service.key(), intended);
    writes.add(update);
    return true;
  }

  /** Warns about deprecated annotations when the status is first written, as MetalLB does. */
  private void warnOfDeprecated(Service service, boolean written) {
    for (String key : service.annotations().keySet()) {
      if (Annotations.isDeprecated(key)) {
        String message = "Service uses deprecated annotation " + key;
        if (written
            || events.wasPublished(
                service, new PublishedEvent(EventReason.DEPRECATED_ANNOTATION.label(), message))) {
          events.persistent(
              service, Event.Type.WARNING, EventReason.DEPRECATED_ANNOTATION, message);
        }
      }
    }
  }
}
