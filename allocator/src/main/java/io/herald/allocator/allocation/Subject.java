package io.herald.allocator.allocation;

import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceKey;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A managed Service during one pass.
 *
 * @param current its addresses: those of a pending decision, else those in its status, else those
 *     in the ledger if the status was cleared externally
 * @param priority the strength of its claim to them
 */
record Subject(Service service, Request request, List<IpAddress> current, Priority priority) {

  /** The strength of a Service's claim to its addresses, the strongest first. */
  enum Priority {
    /** A write is under way. */
    IN_FLIGHT,
    /** The addresses are held since an earlier pass, and are used in the same way. */
    UNCHANGED,
    /** They are held since an earlier pass, but the sharing key or the ports have changed. */
    CHANGED,
    /** The addresses are known only from the status. */
    STATUS,
    /** The Service has no address. */
    NONE
  }

  /**
   * The order of allocation: requests for a specific address first, since no other address
   * satisfies them; then the oldest Service; then by name.
   */
  static final Comparator<Subject> WAITING_ORDER =
      Comparator.comparing((Subject subject) -> !subject.isSpecific())
          .thenComparing(subject -> subject.service.created())
          .thenComparing(Subject::key);

  /** The order of adoption: by priority, then more addresses first, then by age and name. */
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
