package io.herald.allocator.allocation;

import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceKey;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Defers a conflict between Services that already share an address. One {@code kubectl apply} edits
 * them one after the other, so they disagree until the last one has arrived. An edited Service
 * keeps its addresses until no further Service at them has been edited for {@link #PERIOD}. Used
 * for one pass.
 */
final class SharingGrace {

  static final Duration PERIOD = Duration.ofSeconds(5);

  private final Ledger ledger;
  private final AddressTable table;
  private final OptionalLong nanos;

  /** The addresses of the Services whose edit this pass is the first to see. */
  private final Set<IpAddress> edited = new HashSet<>();

  /** The old and the new sharing keys of the Services whose conflict this pass defers. */
  private final Set<String> changingKeys = new HashSet<>();

  /** Without a time, nothing is deferred. */
  SharingGrace(Ledger ledger, AddressTable table, OptionalLong nanos) {
    this.ledger = ledger;
    this.table = table;
    this.nanos = nanos;
  }

  /** Finds the new edits. It has to be called before {@link #defer}. */
  void recordEdits(List<Subject> subjects) {
    for (Subject subject : subjects) {
      if (subject.priority() == Subject.Priority.CHANGED) {
        Holding before = ledger.holdings().get(subject.key());
        if (before != null && before.deferredAt().isEmpty()) {
          edited.addAll(before.addresses());
        }
      }
    }
  }

  /**
   * Returns the holding that the Service keeps although its spec conflicts, if it does.
   *
   * @param allowed tests the rules other than those of sharing
   */
  Optional<Holding> defer(Subject subject, Predicate<Holding> allowed) {
    if (nanos.isEmpty() || subject.priority() != Subject.Priority.CHANGED) {
      return Optional.empty();
    }
    Service service = subject.service();
    Holding before = ledger.holdings().get(subject.key());
    if (before == null
        || !before.addresses().equals(subject.current())
        || !before.addresses().equals(service.ingress())
        || !conflicts(service, before.addresses())
        || !allowed.test(before)) {
      return Optional.empty();
    }
    long now = nanos.getAsLong();
    long lastEdit =
        Collections.disjoint(edited, before.addresses()) ? before.deferredAt().orElse(now) : now;
    if (now - lastEdit >= PERIOD.toNanos()) {
      return Optional.empty();
    }
    changingKeys.add(before.sharing().key());
    changingKeys.add(SharingKey.of(service).key());
    return Optional.of(before.deferred(lastEdit));
  }

  private boolean conflicts(Service service, List<IpAddress> addresses) {
    SharingKey key = SharingKey.of(service);
    return addresses.stream()
        .anyMatch(
            address -> table.conflict(address, service.key(), key, service.ports()).isPresent());
  }

  /** Whether every Service that uses these addresses so far had them in the previous pass too. */
  boolean haveNoNewUser(List<IpAddress> addresses) {
    return addresses.stream()
        .allMatch(
            address -> table.users(address).stream().allMatch(user -> hadAddress(user, address)));
  }

  private boolean hadAddress(ServiceKey service, IpAddress address) {
    Holding holding = ledger.holdings().get(service);
    return holding != null && holding.addresses().contains(address);
  }

  /** Whether a Service without an address has to wait, because it may join one that is changing. */
  boolean delays(Subject subject) {
    if (changingKeys.isEmpty() || !subject.current().isEmpty()) {
      return false;
    }
    SharingKey key = SharingKey.of(subject.service());
    return key.isShareable() && changingKeys.contains(key.key());
  }
}
