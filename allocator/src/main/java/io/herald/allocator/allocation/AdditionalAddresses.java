package io.herald.allocator.allocation;

import io.herald.model.api.EventReason;
import io.herald.model.config.PoolPermission;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.snapshot.Annotations;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceAnnotation;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Allocates the additional addresses of Services that request several per IP family with {@code
 * herald.io/addresses}. Each allocation pass creates its own instance.
 *
 * <p>A Service's first address of each family is its <em>primary</em> address, and follows the
 * normal allocation rules. Additional addresses come from the same pool. A Service keeps them only
 * after every Service has kept its primary addresses. New ones are allocated at the very end of a
 * pass, unless the Service names them in {@code metallb.io/loadBalancerIPs}. Without the annotation
 * {@code herald.io/addresses}, a Service keeps only its primary addresses and those that it names.
 *
 * <p>Without its pool's permission, a Service gets no additional address, but keeps as many as it
 * has.
 */
final class AdditionalAddresses {

  /**
   * The most addresses of one IP family that a Service can request. Each address is meant to be
   * announced by a different node, so more would not be useful.
   */
  static final int MAX_ADDRESSES = 16;

  private static final String FIELD = "metadata.annotations." + ServiceAnnotation.ADDRESSES.key();

  /** A way to find the additional addresses that a Service has requested but does not have yet. */
  interface Search {
    /**
     * Passes each additional address that is found for the Service to {@code take}.
     *
     * @param held the addresses that the Service already has, which are from {@code pool}
     * @param take must reserve each address at once, or the next search would find the same one
     */
    void add(ManagedService managed, List<IpAddress> held, String pool, Consumer<IpAddress> take);
  }

  private final PoolIndex pools;
  private final AddressChooser chooser;
  private final EventRecorder events;

  AdditionalAddresses(PoolIndex pools, AddressChooser chooser, EventRecorder events) {
    this.pools = pools;
    this.chooser = chooser;
    this.events = events;
  }

  /**
   * Returns a copy of the Service's state with only one address of each IP family, so that the
   * rules for Services without additional addresses can be applied to it. For each family, that is
   * the address that the Service requests, or else the first one that it may keep.
   */
  ManagedService withPrimaryAddresses(ManagedService managed) {
    List<IpAddress> current = managed.current();
    if (current.isEmpty() || IpStack.of(current).isPresent()) {
      return managed;
    }
    List<IpAddress> requested = managed.request().addresses();
    if (!requested.isEmpty() && current.containsAll(requested)) {
      return managed.withAddresses(current.stream().filter(requested::contains).toList());
    }
    Set<IpFamily> families = families(managed.service().clusterIps());
    Map<IpFamily, IpAddress> first = new EnumMap<>(IpFamily.class);
    current.stream()
        .filter(address -> families.contains(address.family()))
        .filter(address -> pool(managed.service(), address).isPresent())
        .forEach(address -> first.putIfAbsent(address.family(), address));
    current.stream()
        .filter(address -> families.contains(address.family()))
        .forEach(address -> first.putIfAbsent(address.family(), address));
    return managed.withAddresses(current.stream().filter(first::containsValue).toList());
  }

  /**
   * Returns the addresses that a Service with several addresses per IP family keeps, in the order
   * of its status. These are the ones in {@code held}, and as many of its other current addresses
   * as it still requests and may still use.
   *
   * @param managed the Service with all its current addresses
   * @param held the addresses that this allocation pass has already given it, from {@code pool}
   */
  List<IpAddress> retainedAddresses(ManagedService managed, List<IpAddress> held, String pool) {
    List<IpAddress> retained = new ArrayList<>(held);
    for (IpAddress address : managed.current()) {
      if (!retained.contains(address)
          && (isPermitted(managed.service(), pool)
              || count(retained, address.family()) < count(managed.current(), address.family()))
          && hasRoom(managed, retained, address, maxPerFamily(managed.service(), address.family()))
          && pool(managed.service(), address).filter(pool::equals).isPresent()) {
        retained.add(address);
      }
    }
    if (retained.size() == held.size()) {
      return held;
    }
    List<IpAddress> ordered = new ArrayList<>(managed.current());
    ordered.retainAll(retained);
    retained.removeAll(ordered);
    ordered.addAll(0, retained);
    return ordered;
  }

  private static int maxPerFamily(Service service, IpFamily family) {
    // If an annotation is invalid or unread, allow the maximum, so that this does not
    // cost the Service any address.
    if (Annotations.addresses(service).isPresent()) {
      return requestedCount(service).orElse(MAX_ADDRESSES);
    }
    Request request = Request.of(service);
    return request.problem().isPresent() || service.omissions().overBudget()
        ? MAX_ADDRESSES
        : 1 + (int) count(request.additional(), family);
  }

  /**
   * Returns whether a Service asks for several addresses of one IP family, by their number or by
   * name.
   */
  static boolean areRequestedBy(Service service) {
    return Annotations.addresses(service).isPresent()
        || !Request.of(service).additional().isEmpty();
  }

  /**
   * Returns the number of addresses per IP family that {@code herald.io/addresses} requests, or
   * empty if that annotation is missing or invalid.
   */
  static Optional<Integer> requestedCount(Service service) {
    return Annotations.addresses(service)
        .filter(text -> text.matches("[0-9]{1,3}"))
        .map(Integer::valueOf)
        .filter(number -> number >= 1 && number <= MAX_ADDRESSES);
  }

  /**
   * Passes to {@code take} each additional address that the Service names in {@code
   * metallb.io/loadBalancerIPs} and does not have yet. Publishes a warning for each one that is
   * unavailable or not in {@code pool}.
   */
  void addRequested(
      ManagedService managed, List<IpAddress> held, String pool, Consumer<IpAddress> take) {
    Service service = managed.service();
    List<IpAddress> missing = missingAddresses(managed, held);
    if (!missing.isEmpty() && !isPermitted(service, pool)) {
      warnOfPermission(service, Request.field(service), pool);
      return;
    }
    for (IpAddress address : missing) {
      Choice choice =
          chooser.choose(service, managed.request().only(address), IpStack.of(address.family()));
      if (choice instanceof Choice.None none) {
        Unassigned why = Unassigned.of(service, none);
        warn(
            service, "", "Herald cannot assign %s: %s".formatted(address, why.reason()), why.fix());
      } else if (choice instanceof Choice.Found found) {
        if (found.pool().equals(pool)) {
          take.accept(address);
        } else {
          warn(
              service,
              "",
              "Herald cannot assign %s: it is not in pool %s"
                  .formatted(address, MetalLbFormat.quoted(pool)),
              "name only addresses of one pool in " + ServiceAnnotation.LOAD_BALANCER_IPS.key());
        }
      } else {
        events.keepPublished(service);
      }
    }
  }

  /**
   * Returns the additional addresses that the Service requests by name and that are not in {@code
   * held}. If one of them is unavailable, Herald does not allocate another in its place.
   */
  private static List<IpAddress> missingAddresses(ManagedService managed, List<IpAddress> held) {
    return managed.request().additional().stream()
        .filter(address -> !held.contains(address))
        .toList();
  }

  /**
   * Passes free addresses of {@code pool} to {@code take} until the Service has as many of each IP
   * family as {@code herald.io/addresses} requests. Publishes a warning if there are too few.
   */
  void add(ManagedService managed, List<IpAddress> held, String pool, Consumer<IpAddress> take) {
    Service service = managed.service();
    Optional<Integer> count = requestedCount(service);
    if (count.isEmpty()) {
      Annotations.addresses(service).ifPresent(text -> warnOfInvalidCount(service, text));
      return;
    }
    for (IpFamily family : families(held)) {
      long present = count(held, family);
      long reserved = count(missingAddresses(managed, held), family);
      while (present + reserved < count.get()) {
        if (!isPermitted(service, pool)) {
          warnOfPermission(service, FIELD, pool);
          return;
        }
        Choice next = chooser.chooseAdditional(service, managed.request(), family, pool);
        if (next instanceof Choice.None none && none.waits()) {
          events.waiting(service, Unassigned.of(service, none));
          break;
        }
        if (!(next instanceof Choice.Found found)) {
          warnOfShortage(service, family, present, count.get(), pool);
          break;
        }
        take.accept(found.addresses().get(0));
        present++;
      }
    }
  }

  private boolean isPermitted(Service service, String pool) {
    return pools
        .named(pool)
        .filter(
            found ->
                found
                    .permissions()
                    .grants(PoolPermission.SEVERAL_ADDRESSES, service.key().namespace()))
        .isPresent();
  }

  private void warnOfPermission(Service service, String field, String pool) {
    warn(
        service,
        field,
        "asks for several addresses of one IP family, which pool %s does not allow"
            .formatted(MetalLbFormat.quoted(pool)),
        "have an administrator "
            + PoolPermission.SEVERAL_ADDRESSES.grant(pool, service.key().namespace()));
  }

  private void warnOfInvalidCount(Service service, String text) {
    warn(
        service,
        FIELD,
        "is " + MetalLbFormat.quoted(text),
        "write how many addresses the Service is to have, 1 to " + MAX_ADDRESSES);
  }

  private void warnOfShortage(
      Service service, IpFamily family, long present, int count, String pool) {
    warn(
        service,
        FIELD,
        "asks for %d addresses, and the Service has %d of %s".formatted(count, present, family),
        "add addresses to pool " + MetalLbFormat.quoted(pool) + ", or ask for fewer");
  }

  private void warn(Service service, String field, String what, String fix) {
    events.unmet(service, EventReason.ADDITIONAL_ASSIGN_FAILED, field, what, fix);
  }

  private Optional<String> pool(Service service, IpAddress address) {
    return chooser.checkAddresses(service, List.of(address)) instanceof Choice.Found found
        ? Optional.of(found.pool())
        : Optional.empty();
  }

  private static boolean hasRoom(
      ManagedService managed, List<IpAddress> held, IpAddress address, int max) {
    List<IpAddress> missing = missingAddresses(managed, held);
    long present = count(held, address.family());
    long reserved = missing.contains(address) ? 0 : count(missing, address.family());
    return present > 0 && present + reserved < max;
  }

  static long count(List<IpAddress> addresses, IpFamily family) {
    return addresses.stream().filter(address -> address.family() == family).count();
  }

  private static Set<IpFamily> families(Collection<IpAddress> addresses) {
    return addresses.stream()
        .map(IpAddress::family)
        .collect(Collectors.toCollection(() -> EnumSet.noneOf(IpFamily.class)));
  }
}
