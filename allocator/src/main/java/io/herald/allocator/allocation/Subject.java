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
record Subject(Service service, Request request, List<IpAddress> current, Priority priority) {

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
  static final Comparator<Subject> WAITING_ORDER =
      Comparator.comparing((Subject subject) -> !subject.isSpecific())
          .thenComparing(subject -> subject.service.created())
          .thenComparing(Subject::key);

  /**
   * The order in which Services reserve the addresses that they already have, so that the earlier
   * one wins a conflict: by {@link Priority}, then the one with more addresses, then the oldest,
   * then by name.
   */
  static final Comparator<Subject> ORDER =
      Comparator.comparing((Subject subject) -> subject.priority)
          .thenComparing(subject -> subject.current.size(), Comparator.reverseOrder())
          .thenComparing(subject -> subject.service.created())
          .thenComparing(Subject::key);

  static Subject of(Service service, Ledger ledger) {
    Request request = Request.of(service);
    PendingWrite decision = ledger.decisions().get(service.key());
    if (decision != null && decision.isInFlight(service)) {
      return new Subject(service, request, decision.ingress(), Priority.IN_FLIGHT);
    }
    Holding holding = ledger.holdings().get(service.key());
    if (holding != null && !holding.uid().equals(service.uid())) {
      holding = null;
    }
    List<IpAddress> current = service.ingress();
    if (decision != null && decision.stillApplies(service)) {
      current = decision.ingress();
    } else if (current.isEmpty() && holding != null) {
      current = holding.addresses();
    }
    return new Subject(service, request, current, priority(service, current, holding));
  }

  private static Priority priority(
      Service service, List<IpAddress> current, @Nullable Holding holding) {
    if (current.isEmpty()) {
      return Priority.NONE;
    }
    if (holding == null || !holding.addresses().equals(current)) {
      return Priority.STATUS;
    }
    return holding.covers(Holding.of(service, current, holding.pool()))
        ? Priority.UNCHANGED
        : Priority.CHANGED;
  }

  Subject withAddresses(List<IpAddress> some) {
    return new Subject(service, request, some, priority);
  }

  boolean isSpecific() {
    return !request.addresses().isEmpty();
  }

  ServiceKey key() {
    return service.key();
  }
}
