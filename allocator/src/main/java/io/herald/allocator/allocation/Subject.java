package io.herald.allocator.allocation;

import io.herald.actors.net.IpAddress;
import io.herald.actors.snapshot.Service;
import io.herald.actors.snapshot.ServiceKey;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A Service of ours in one pass.
 *
 * @param current its addresses: those decided, else those in its status, else those in the ledger
 *     if somebody has cleared the status
 * @param priority how strong its right to them is
 */
record Subject(Service service, Request request, List<IpAddress> current, Priority priority) {

  /** How strong a Service's right to its addresses is, the strongest first. */
  enum Priority {
    /** A write is under way. */
    IN_FLIGHT,
    /** Held since an earlier pass, and used in the same way. */
    UNCHANGED,
    /** Held since an earlier pass, but the sharing key or the ports have changed. */
    CHANGED,
    /** The status names the addresses. */
    STATUS,
    /** It has no address. */
    NONE
  }

  /**
   * The order in which new addresses are given: requests for a particular address first, since no
   * other will do; then the oldest Service; then by name.
   */
  static final Comparator<Subject> WAITING_ORDER =
      Comparator.comparing((Subject subject) -> !subject.isParticular())
          .thenComparing(subject -> subject.service.created())
          .thenComparing(Subject::key);

  /** By priority; then two addresses before one; then the oldest; then by name. */
  static final Comparator<Subject> ORDER =
      Comparator.comparing((Subject subject) -> subject.priority)
          .thenComparing(subject -> subject.current.size(), Comparator.reverseOrder())
          .thenComparing(subject -> subject.service.created())
          .thenComparing(Subject::key);

  static Subject of(Service service, Ledger ledger) {
    Request request = Request.of(service);
    Decision decision = ledger.decisions().get(service.key());
    if (decision != null && decision.isInFlight(service)) {
      return new Subject(service, request, decision.ingress(), Priority.IN_FLIGHT);
    }
    Holding holding = ledger.holdings().get(service.key());
    if (holding != null && !holding.uid().equals(service.uid())) {
      holding = null;
    }
    List<IpAddress> current = service.ingress();
    if (decision != null && decision.stands(service)) {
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

  /** The same Service with only {@code some} of its addresses. */
  Subject having(List<IpAddress> some) {
    return new Subject(service, request, some, priority);
  }

  /** Whether it asks for particular addresses. */
  boolean isParticular() {
    return !request.addresses().isEmpty();
  }

  ServiceKey key() {
    return service.key();
  }
}
