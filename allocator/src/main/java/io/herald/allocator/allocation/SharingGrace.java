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
 * Gives conflicts between Services that already share an address a grace period. One {@code kubectl
 * apply} edits such Services one after the other, so their sharing keys or ports can conflict until
 * the last edit has arrived.
 *
 * <p>An edited Service keeps its addresses until no Service that shares them has been edited for
 * {@link #PERIOD}. Meanwhile, new Services with the old or the new sharing key wait. There is no
 * grace period in a command's preview, or after another allocator has taken over. Each allocation
 * pass creates its own instance.
 */
final class SharingGrace {

  static final Duration PERIOD = Duration.ofSeconds(5);

  private final AllocationState previous;
  private final AddressTable table;
  private final OptionalLong nanos;

  /**
   * The addresses of the Services whose sharing key or ports have changed since the previous
   * allocation pass. The grace period for conflicts at these addresses starts again.
   */
  private final Set<IpAddress> edited = new HashSet<>();

  /** The old and the new sharing keys of the Services whose conflict is in its grace period. */
  private final Set<String> changingKeys = new HashSet<>();

  /**
   * Creates the instance for one allocation pass.
   *
   * @param nanos the current {@link System#nanoTime}; if empty, no conflict gets a grace period
   */
  SharingGrace(AllocationState previous, AddressTable table, OptionalLong nanos) {
    this.previous = previous;
    this.table = table;
    this.nanos = nanos;
  }

  /**
   * Records the addresses of the Services whose sharing key or ports have changed since the
   * previous allocation pass. Call it before {@link #defer}.
   */
  void recordEdits(List<ManagedService> services) {
    for (ManagedService managed : services) {
      if (managed.priority() == ManagedService.Priority.CHANGED) {
        AllocatedAddresses before = previous.allocations().get(managed.key());
        if (before != null && before.deferredAt().isEmpty()) {
          edited.addAll(before.addresses());
        }
      }
    }
  }

  /**
   * Returns the addresses that the Service keeps for the moment, if an edit has made it conflict
   * with the Services that share them and the grace period has not ended. Returns empty if the
   * normal allocation rules apply.
   *
   * @param allowed tests whether the Service could keep the addresses if there were no conflict
   */
  Optional<AllocatedAddresses> defer(
      ManagedService managed, Predicate<AllocatedAddresses> allowed) {
    if (nanos.isEmpty() || managed.priority() != ManagedService.Priority.CHANGED) {
      return Optional.empty();
    }
    Service service = managed.service();
    AllocatedAddresses before = previous.allocations().get(managed.key());
    if (before == null
        || !before.addresses().equals(managed.current())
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
            address ->
                table.conflict(address, service.key(), key, service.usedPorts()).isPresent());
  }

  /**
   * Returns whether every Service that has reserved one of these addresses in this allocation pass
   * also had that address in the previous pass.
   */
  boolean haveNoNewUser(List<IpAddress> addresses) {
    return addresses.stream()
        .allMatch(
            address -> table.users(address).stream().allMatch(user -> hadAddress(user, address)));
  }

  private boolean hadAddress(ServiceKey service, IpAddress address) {
    AllocatedAddresses allocated = previous.allocations().get(service);
    return allocated != null && allocated.addresses().contains(address);
  }

  /**
   * Returns whether a Service without an address has to wait, because Services with its sharing key
   * are being edited. It may be able to share their address once the edits are complete.
   */
  boolean delays(ManagedService managed) {
    if (changingKeys.isEmpty() || !managed.current().isEmpty()) {
      return false;
    }
    SharingKey key = SharingKey.of(managed.service());
    return key.isShareable() && changingKeys.contains(key.key());
  }
}
