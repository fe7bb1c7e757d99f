package io.herald.allocator.allocation;

import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceKey;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A Service whose addresses Herald allocates, with what one allocation pass needs to know about it.
 *
 * @param current the addresses that the Service has at the start of the pass: those of a pending
 *     status write, or else those in its status. If somebody has cleared the status, they are those
 *     of the previous pass, so that the Service gets them back
 * @param priority decides which Service keeps an address if several have it and cannot share it
 */
record ManagedService(
    Service service, Request request, List<IpAddress> current, Priority priority) {

  /**
   * Decides which Service keeps an address if several have it and cannot share it. An earlier
   * constant wins over a later one.
   */
  enum Priority {
    /** The allocator is writing the Service's status, and the watch does not show the write yet. */
    IN_FLIGHT,
    /**
     * The Service had its addresses in the previous allocation pass, and has neither changed its
     * sharing key nor added ports since.
     */
    UNCHANGED,
    /**
     * The Service had its addresses in the previous allocation pass, but has changed its sharing
     * key or added ports since. A Service that follows a new DHCP lease or IPv6 prefix has this
     * priority too.
     */
    CHANGED,
    /**
     * The Service's status has addresses that it did not have in the previous allocation pass, as
     * after a restart of the allocator or a manual edit of the status.
     */
    STATUS,
    /** The Service has no address. */
    NONE
  }

  /**
   * The order in which Services get new addresses. Those that request a specific address come
   * first, since no other address satisfies them. Then Services are sorted by age, the oldest
   * first, and by name.
   */
  static final Comparator<ManagedService> WAITING_ORDER =
      Comparator.comparing((ManagedService managed) -> !managed.isSpecific())
          .thenComparing(managed -> managed.service.created())
          .thenComparing(ManagedService::key);

  /**
   * The order in which Services reserve the addresses that they already have, so that the earlier
   * one wins a conflict: by {@link Priority}, then the one with more addresses, then the oldest,
   * then by name.
   */
  static final Comparator<ManagedService> ORDER =
      Comparator.comparing((ManagedService managed) -> managed.priority)
          .thenComparing(managed -> managed.current.size(), Comparator.reverseOrder())
          .thenComparing(managed -> managed.service.created())
          .thenComparing(ManagedService::key);

  static ManagedService of(Service service, AllocationState previous) {
    Request request = Request.of(service);
    PendingWrite pending = previous.pendingWrites().get(service.key());
    if (pending != null && pending.isInFlight(service)) {
      return new ManagedService(service, request, pending.ingress(), Priority.IN_FLIGHT);
    }
    AllocatedAddresses allocated = previous.allocations().get(service.key());
    if (allocated != null && !allocated.uid().equals(service.uid())) {
      allocated = null;
    }
    List<IpAddress> current = service.ingress();
    if (pending != null && pending.stillApplies(service)) {
      current = pending.ingress();
    } else if (current.isEmpty() && allocated != null) {
      current = allocated.addresses();
    }
    return new ManagedService(
        service, request.keeping(current), current, priority(service, current, allocated));
  }

  private static Priority priority(
      Service service, List<IpAddress> current, @Nullable AllocatedAddresses allocated) {
    if (current.isEmpty()) {
      return Priority.NONE;
    }
    if (allocated == null || !allocated.addresses().equals(current)) {
      return Priority.STATUS;
    }
    return allocated.covers(
            AllocatedAddresses.of(service, current, allocated.pool(), allocated.returning()))
        ? Priority.UNCHANGED
        : Priority.CHANGED;
  }

  ManagedService withAddresses(List<IpAddress> addresses) {
    return new ManagedService(service, request, addresses, priority);
  }

  boolean isSpecific() {
    return !request.addresses().isEmpty();
  }

  ServiceKey key() {
    return service.key();
  }
}
