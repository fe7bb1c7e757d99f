package io.herald.allocator.allocation;

import io.herald.model.api.Event;
import io.herald.model.api.EventReason;
import io.herald.model.config.Configuration;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.snapshot.Annotations;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.IpFamilyPolicy;
import io.herald.model.snapshot.LastAddresses;
import io.herald.model.snapshot.Node;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceKey;
import io.herald.model.snapshot.UsedPorts;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One allocation pass: decides the addresses of some or all Services in a snapshot, and collects
 * the resulting status writes and events. {@link Allocation} describes the rules. An instance is
 * used once, by one thread.
 */
final class AllocationPass {

  private final ClusterSnapshot snapshot;
  private final AllocationState previous;
  private final AllocationSettings settings;
  private final PoolIndex pools;
  private final AddressTable table;
  private final AddressChooser chooser;
  private final EventRecorder events;
  private final ForeignAddresses foreignAddresses;
  private final AdditionalAddresses additionalAddresses;
  private final DynamicPoolChanges dynamicPoolChanges;
  private final SharingGrace grace;
  private final ServiceChecks checks;
  private final StatusWrites writes;

  private final Map<ServiceKey, AllocatedAddresses> allocations = new HashMap<>();
  private final Set<IpAddress> adopted = new HashSet<>();
  private final Map<ServiceKey, Unassigned> unassigned = new HashMap<>();

  /**
   * Prepares a pass.
   *
   * @param settled the addresses of the Services that the pass leaves out; see {@link
   *     IncrementalAllocation}
   */
  AllocationPass(
      ClusterSnapshot snapshot,
      Configuration configuration,
      AllocationState previous,
      AllocationSettings settings,
      OptionalLong nanos,
      Map<IpAddress, ServiceKey> settled) {
    this.snapshot = snapshot;
    this.previous = previous;
    this.settings = settings;
    pools = new PoolIndex(configuration.pools(), snapshot.namespaceLabels());
    table =
        new AddressTable(
            settings.quarantined(),
            settled,
            new ServiceClaims(
                configuration.pools(),
                settings.claims(),
                new SubnetEdges(snapshot.nodes().values())));
    chooser =
        new AddressChooser(pools, snapshot, table, previous.allocations(), settings.namespace());
    events = new EventRecorder(previous.publishedEvents(), settings.node());
    foreignAddresses = new ForeignAddresses(settings, pools, chooser, table, events);
    additionalAddresses = new AdditionalAddresses(pools, chooser, events);
    dynamicPoolChanges = new DynamicPoolChanges(pools, previous, events);
    grace = new SharingGrace(previous, table, nanos);
    checks = new ServiceChecks(table, events, unassigned::put);
    writes = new StatusWrites(previous, settings, chooser.former(), dynamicPoolChanges, events);
  }

  /** Returns the Services that {@link #run} has needed but was not given. */
  Set<ServiceKey> disturbed() {
    return table.disturbed();
  }

  /** Decides the addresses of the given Services. The result describes only those. */
  AllocationResult run(Collection<Service> services) {
    List<ManagedService> managedServices = new ArrayList<>();
    List<Service> others = new ArrayList<>();
    for (Service service : services) {
      if (!service.loadBalancer()) {
        writes.clearFormerLoadBalancer(service);
      } else if (Allocation.isOurs(service, settings.loadBalancerClass())) {
        managedServices.add(dynamicPoolChanges.renumber(ManagedService.of(service, previous)));
      } else {
        others.add(service);
      }
    }
    managedServices.sort(ManagedService.ORDER);
    table.keepForLast(
        formerAddresses(managedServices), Node.addressesOf(snapshot.nodes().values()).keySet());
    decide(services, managedServices, others);
    managedServices.forEach(checks::warnOfOversizedFields);
    managedServices.forEach(
        managed -> writes.updateStatus(managed, allocations.get(managed.key())));
    AllocationState next =
        new AllocationState(
            allocations, writes.pending(), events.published(), foreignAddresses.announced());
    return new AllocationResult(
        next,
        writes.started(),
        events.events(),
        next.held(),
        adopted,
        unassigned,
        foreignAddresses.announced(),
        foreignAddresses.refusalReasons(),
        chooser.waitingForLeases(),
        table.awaitedAddresses(),
        events.warnings());
  }

  /** Returns the addresses that the Services without an address had before. */
  private static List<IpAddress> formerAddresses(List<ManagedService> services) {
    return services.stream()
        .filter(managed -> managed.current().isEmpty())
        .flatMap(managed -> LastAddresses.of(managed.service()).stream())
        .toList();
  }

  /**
   * Decides the addresses of all Services. An address goes to the first step that reserves it, so
   * the order of the steps defines the precedence: current addresses, addresses from other
   * controllers and {@code externalIPs}, a missing second IP family, addresses requested by name,
   * and finally any free address.
   */
  private void decide(
      Collection<Service> services, List<ManagedService> managedServices, List<Service> others) {
    List<ManagedService> keeping = new ArrayList<>();
    List<ManagedService> waiting = new ArrayList<>();
    adoptCurrentAddresses(managedServices, keeping, waiting);
    reserveForeignAddresses(services, others);
    keeping.forEach(this::undoDisplacement);
    keeping.forEach(this::addMissingFamily);
    waiting.sort(ManagedService.WAITING_ORDER);
    List<ManagedService> all = Stream.concat(keeping.stream(), waiting.stream()).toList();
    allocateRequested(waiting, all);
    allocateAutomatically(waiting, all);
  }

  /**
   * Reserves the current addresses of each Service that may keep them, and adds that Service to
   * {@code keeping}. Adds the Services that need new addresses to {@code waiting}.
   */
  private void adoptCurrentAddresses(
      List<ManagedService> services, List<ManagedService> keeping, List<ManagedService> waiting) {
    grace.recordEdits(services);
    List<Map.Entry<ManagedService, AllocatedAddresses>> deferred = new ArrayList<>();
    Consumer<ManagedService> adoptOrQueue =
        managed ->
            (adopt(withoutLostLease(additionalAddresses.withPrimaryAddresses(managed)))
                    ? keeping
                    : waiting)
                .add(managed);
    for (ManagedService managed : services) {
      if (managed.priority() == ManagedService.Priority.IN_FLIGHT) {
        keepInFlight(managed);
      } else if (checks.stack(managed).isPresent()) {
        checks.warnOfSurplusAddresses(managed);
        grace
            .defer(managed, before -> mayKeepAlone(managed, before))
            .ifPresentOrElse(
                kept -> deferred.add(Map.entry(managed, kept)), () -> adoptOrQueue.accept(managed));
      }
    }
    // Reserve additional addresses only after each Service's first ones, so that no Service loses
    // its only address to a Service that has several.
    keeping.forEach(this::keepAdditional);
    // Handle the Services whose sharing conflict is in its grace period last, so that their
    // conflicts cost no other Service an address.
    for (Map.Entry<ManagedService, AllocatedAddresses> entry : deferred) {
      if (grace.haveNoNewUser(entry.getValue().addresses())) {
        keepDeferred(entry.getKey(), entry.getValue());
      } else {
        adoptOrQueue.accept(entry.getKey());
      }
    }
    keeping.forEach(this::reportLost);
  }

  /**
   * Reserves the addresses that Herald has not allocated: those of other load-balancer classes, and
   * the {@code externalIPs} that Services want announced. The addresses of other classes' Services
   * without {@code herald.io/announce-foreign} are reserved first. Otherwise a Service could list
   * such an address in its {@code externalIPs} and make Herald announce it.
   */
  private void reserveForeignAddresses(Collection<Service> services, List<Service> others) {
    others.stream()
        .filter(service -> !Annotations.announcesForeign(service))
        .forEach(this::reserveForeign);
    foreignAddresses.reserve(services, allocations, previous.foreignAddresses());
    others.forEach(this::reserveForeign);
  }

  /**
   * Allocates the addresses that Services request by name. This precedes automatic allocation,
   * which could otherwise give such an address to a Service that accepts any.
   */
  private void allocateRequested(List<ManagedService> waiting, List<ManagedService> all) {
    waiting.stream().filter(ManagedService::isSpecific).forEach(this::allocate);
    all.stream()
        .filter(managed -> !managed.request().additional().isEmpty())
        .sorted(ManagedService.WAITING_ORDER)
        .forEach(managed -> addAdditional(managed, additionalAddresses::addRequested));
  }

  /**
   * Allocates free addresses to the Services that accept any. Services whose previous address is
   * available are served first, because another Service could take it from a nearly full pool.
   * Every Service gets its first address before any Service gets an additional one.
   */
  private void allocateAutomatically(List<ManagedService> waiting, List<ManagedService> all) {
    Map<Boolean, List<ManagedService>> returning =
        waiting.stream()
            .filter(managed -> !managed.isSpecific())
            .collect(
                Collectors.partitioningBy(
                    managed -> chooser.former().canGetBack(managed.service())));
    returning.get(true).forEach(this::allocate);
    returning.get(false).forEach(this::allocate);
    all.stream()
        .filter(managed -> Annotations.addresses(managed.service()).isPresent())
        .sorted(ManagedService.WAITING_ORDER)
        .forEach(managed -> addAdditional(managed, additionalAddresses::add));
  }

  private void keepAdditional(ManagedService managed) {
    AllocatedAddresses allocated = allocations.get(managed.key());
    // Return early unless the Service has addresses that are not reserved yet. Hardly any Service
    // does, since most have only one address per IP family.
    if (allocated == null || allocated.addresses().containsAll(managed.current())) {
      return;
    }
    List<IpAddress> all =
        additionalAddresses.retainedAddresses(managed, allocated.addresses(), allocated.pool());
    hold(managed, new Choice.Found(all, allocated.pool()));
    for (IpAddress address : managed.current()) {
      if (all.contains(address) && !allocated.addresses().contains(address)) {
        checks.warnOfOccupant(managed, address);
        if (managed.priority() == ManagedService.Priority.STATUS) {
          adopted.add(address);
        }
      }
    }
  }

  /**
   * Publishes an event for each address that a Service may no longer use, although it keeps other
   * addresses.
   */
  private void reportLost(ManagedService managed) {
    AllocatedAddresses allocated = allocations.get(managed.key());
    for (IpAddress address : managed.current()) {
      if (allocated != null
          && !allocated.addresses().contains(address)
          && chooser.checkAddresses(managed.service(), List.of(address))
              instanceof Choice.None none) {
        reportLoss(managed, none);
      }
    }
  }

  private void reportLoss(ManagedService managed, Choice.None none) {
    events.lost(managed.service(), Unassigned.of(managed.service(), none).reason());
    if ((none.cause() == Unassigned.Cause.OUTSIDE_POOLS
            || none.cause() == Unassigned.Cause.POOL_NOT_FOR_SERVICE)
        && !dynamicPoolChanges.concern(managed.service())) {
      List<IpAddress> had =
          managed.service().ingress().isEmpty() ? managed.current() : managed.service().ingress();
      events.warnings().displaced().put(managed.key(), had);
      had.forEach(table::keepForLast);
    }
  }

  /**
   * Gives a Service its own addresses back if the change of the pools that took them has been
   * undone.
   */
  private void undoDisplacement(ManagedService managed) {
    chooser
        .former()
        .undoDisplacement(
            managed.service(), managed.request(), allocations.get(managed.key()).addresses())
        .ifPresent(found -> hold(managed, found));
  }

  private void addAdditional(ManagedService managed, AdditionalAddresses.Search search) {
    keepAdditional(managed);
    AllocatedAddresses allocated = allocations.get(managed.key());
    if (allocated == null) {
      return;
    }
    List<IpAddress> all = new ArrayList<>(allocated.addresses());
    search.add(
        managed,
        allocated.addresses(),
        allocated.pool(),
        address -> {
          all.add(address);
          hold(managed, new Choice.Found(all, allocated.pool()));
          events.oneTime(
              managed.service(),
              EventReason.IP_ALLOCATED,
              "Assigned additional IP " + MetalLbFormat.quoted(address));
        });
  }

  private void keepInFlight(ManagedService managed) {
    Service service = managed.service();
    PendingWrite pending = writes.keepPending(managed.key());
    events.keepPublished(service);
    pending.pool().ifPresent(pool -> hold(managed, new Choice.Found(pending.ingress(), pool)));
  }

  /**
   * Lets a Service keep its addresses although an edit has made it conflict with the Services that
   * share them. Those may be about to get the same edit (see {@link SharingGrace}).
   */
  private void keepDeferred(ManagedService managed, AllocatedAddresses allocated) {
    Service service = managed.service();
    allocations.put(managed.key(), allocated);
    for (IpAddress address : allocated.addresses()) {
      table.reserve(address, managed.key(), SharingKey.of(service), service.usedPorts());
    }
    events.keepPublished(service);
  }

  private boolean mayKeepAlone(ManagedService managed, AllocatedAddresses allocated) {
    Request request = managed.request();
    return request.pool().map(allocated.pool()::equals).orElse(true)
        && allocated.addresses().containsAll(request.addresses())
        && chooser.mayKeepAlone(managed.service(), allocated.addresses(), allocated.pool());
  }

  /**
   * Returns the Service with only its IPv6 address if its IPv4 address is no longer in any pool, as
   * after the loss of a DHCP lease. A dual-stack Service would otherwise lose both addresses. This
   * applies only to pools that get their addresses from DHCP or an IPv6 prefix.
   */
  private ManagedService withoutLostLease(ManagedService managed) {
    if (!pools.hasDynamicPools()) {
      return managed;
    }
    List<IpAddress> kept =
        managed.current().stream().filter(address -> pools.covering(address).isPresent()).toList();
    return isIndependentIpv6(managed, kept) ? managed.withAddresses(kept) : managed;
  }

  private boolean isIndependentIpv6(ManagedService managed, List<IpAddress> addresses) {
    return pools.isIndependentIpv6(addresses, managed.service(), managed.request().pool());
  }

  /** Reserves the Service's current addresses if it may keep them, and returns whether it may. */
  private boolean adopt(ManagedService managed) {
    Service service = managed.service();
    List<IpAddress> current = managed.current();
    if (current.isEmpty() || !hasRightFamilies(managed)) {
      return false;
    }
    Choice choice = chooser.checkAddresses(service, current);
    if (choice instanceof Choice.None none) {
      reportLoss(managed, none);
      return false;
    }
    Choice.Found found = (Choice.Found) choice;
    Request request = managed.request();
    if (request.problem().isPresent()) {
      checks.reportInvalid(managed, request.problem().get());
    } else if (!meetsRequest(managed, found)) {
      return false;
    }
    hold(managed, found);
    current.forEach(address -> checks.warnOfOccupant(managed, address));
    if (managed.priority() == ManagedService.Priority.STATUS) {
      adopted.addAll(found.addresses());
    }
    return true;
  }

  private boolean meetsRequest(ManagedService managed, Choice.Found found) {
    Request request = managed.request();
    boolean rightPool = request.pool().map(found.pool()::equals).orElse(true);
    return rightPool
        && (request.addresses().isEmpty()
            || (isIndependentIpv6(managed, request.addresses())
                && found.addresses().containsAll(request.addresses()))
            || new HashSet<>(request.addresses()).equals(new HashSet<>(found.addresses())));
  }

  private boolean hasRightFamilies(ManagedService managed) {
    Service service = managed.service();
    Optional<IpStack> wanted = IpStack.of(service.clusterIps());
    Optional<IpStack> present = IpStack.of(managed.current());
    return present.equals(wanted)
        || isIndependentIpv6(managed, managed.current())
        || (wanted.equals(Optional.of(IpStack.DUAL))
            && service.ipFamilyPolicy() == IpFamilyPolicy.PREFER_DUAL_STACK);
  }

  /**
   * Reserves the addresses in the status of another controller's Service, since an address that is
   * used twice works for neither Service.
   */
  private void reserveForeign(Service service) {
    for (IpAddress address : service.ingress()) {
      if (!table.isUsed(address)) {
        table.reserve(address, service.key(), SharingKey.NONE, new UsedPorts(List.of(), true));
      }
    }
  }

  /**
   * Gives a dual-stack Service that has an address of only one IP family an address of the other
   * family, if its pool has one.
   */
  private void addMissingFamily(ManagedService managed) {
    Service service = managed.service();
    AllocatedAddresses allocated = allocations.get(managed.key());
    if (allocated == null
        || allocated.addresses().stream().map(IpAddress::family).distinct().count() != 1
        || !IpStack.of(service.clusterIps()).equals(Optional.of(IpStack.DUAL))
        || (managed.isSpecific() && !isIndependentIpv6(managed, managed.request().addresses()))
        || managed.request().problem().isPresent()) {
      return;
    }
    boolean required = service.ipFamilyPolicy() != IpFamilyPolicy.PREFER_DUAL_STACK;
    IpFamily missing = allocated.addresses().get(0).family().other();
    Choice choice = chooser.chooseAdditional(service, managed.request(), missing, allocated.pool());
    if (choice instanceof Choice.Found found) {
      IpAddress added = found.addresses().get(0);
      List<IpAddress> all = new ArrayList<>(allocated.addresses());
      // Choose the position of the added address in the status. A Service with RequireDualStack can
      // lack only its IPv4 address, which belongs first. With PreferDualStack, append the address,
      // so that the Service's first address stays the same.
      all.add(required ? 0 : all.size(), added);
      hold(managed, new Choice.Found(all, found.pool()));
      events.oneTime(
          service,
          EventReason.IP_ALLOCATED,
          "Assigned additional IP " + MetalLbFormat.quoted(added));
    } else if (required && choice instanceof Choice.None none) {
      Unassigned why = Unassigned.of(service, none);
      String lack = "the Service has no IPv4 address: ";
      if (none.waits()) {
        events.persistent(
            service, Event.Type.NORMAL, EventReason.ADDITIONAL_ASSIGN_FAILED, lack + why);
      } else {
        events.unmet(
            service, EventReason.ADDITIONAL_ASSIGN_FAILED, "", lack + why.reason(), why.fix());
      }
    } else if (choice instanceof Choice.None none) {
      events.persistent(
          service,
          Event.Type.NORMAL,
          EventReason.ADDITIONAL_ASSIGN_FAILED,
          "cannot assign additional IP in PreferDualStack: " + none.error());
    }
  }

  private void allocate(ManagedService managed) {
    Service service = managed.service();
    Optional<Choice.None> problem = managed.request().problem();
    if (problem.isPresent()) {
      unassigned.put(managed.key(), checks.reportInvalid(managed, problem.get()));
      return;
    }
    IpStack stack = IpStack.of(service.clusterIps()).orElseThrow();
    Choice choice =
        grace.delays(managed)
            ? new Choice.Later()
            : chooser.choose(service, managed.request(), stack);
    if (choice instanceof Choice.Found found) {
      hold(managed, found);
      events.oneTime(
          service,
          EventReason.IP_ALLOCATED,
          "Assigned IP "
              + MetalLbFormat.quoted(found.addresses())
              + (managed.isSpecific()
                  ? ""
                  : chooser.former().describeOrigin(service, found.addresses())));
      addMissingFamily(managed);
    } else if (choice instanceof Choice.None none) {
      Unassigned why = Unassigned.of(service, none);
      String message =
          "Failed to allocate IP for %s: %s".formatted(MetalLbFormat.quoted(managed.key()), why);
      if (none.waits()) {
        events.waiting(service, why);
      } else {
        events.warn(managed.service(), EventReason.ALLOCATION_FAILED, message);
      }
      unassigned.put(managed.key(), why);
    } else {
      // The decision is postponed. Keep the Service's earlier warnings on record, so that they are
      // not published again if they still apply afterwards.
      events.keepPublished(service);
    }
  }

  private void hold(ManagedService managed, Choice.Found found) {
    Service service = managed.service();
    AllocatedAddresses allocated =
        AllocatedAddresses.of(
            service, found.addresses(), found.pool(), chooser.former().isReturning(service));
    allocations.put(managed.key(), allocated);
    for (IpAddress address : found.addresses()) {
      table.reserve(address, managed.key(), allocated.sharing(), service.usedPorts());
    }
  }
}
