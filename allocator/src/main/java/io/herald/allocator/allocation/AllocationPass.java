package io.herald.allocator.allocation;

import io.herald.allocator.allocation.Ledger.PublishedEvent;
import io.herald.model.api.Event;
import io.herald.model.api.StatusUpdate;
import io.herald.model.config.Configuration;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.IpFamilyPolicy;
import io.herald.model.snapshot.Labels;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceKey;
import io.herald.model.snapshot.ServicePort;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * One allocation pass: decides the addresses of all Services in a snapshot, and collects the
 * resulting status writes and events. {@link Allocation} describes the rules. An instance is used
 * once, by one thread.
 */
final class AllocationPass {

  private final ClusterSnapshot snapshot;
  private final Ledger ledger;
  private final AllocationSettings settings;
  private final PoolIndex pools;
  private final AddressTable table;
  private final AddressChooser chooser;
  private final EventRecorder events;
  private final ForeignAddresses foreignAddresses;
  private final AdditionalAddresses additionalAddresses;
  private final NetworkChanges networkChanges;
  private final SharingGrace grace;

  private final Map<ServiceKey, Holding> holdings = new HashMap<>();
  private final Map<ServiceKey, PendingWrite> decisions = new HashMap<>();
  private final Set<IpAddress> adopted = new HashSet<>();
  private final Map<ServiceKey, Unassigned> unassigned = new HashMap<>();
  private final List<StatusUpdate> writes = new ArrayList<>();

  AllocationPass(
      ClusterSnapshot snapshot,
      Configuration configuration,
      Ledger ledger,
      AllocationSettings settings,
      OptionalLong nanos) {
    this.snapshot = snapshot;
    this.ledger = ledger;
    this.settings = settings;
    pools = new PoolIndex(configuration.pools(), snapshot.namespaceLabels());
    table = new AddressTable(settings.quarantined());
    chooser = new AddressChooser(pools, snapshot, table);
    events = new EventRecorder(ledger.publishedEvents(), settings.node());
    foreignAddresses = new ForeignAddresses(settings, chooser, table, events);
    additionalAddresses = new AdditionalAddresses(settings.gate(), chooser, events);
    networkChanges = new NetworkChanges(pools, ledger, events);
    grace = new SharingGrace(ledger, table, nanos);
  }

  AllocationResult run() {
    List<Subject> managedServices = new ArrayList<>();
    List<Service> others = new ArrayList<>();
    for (Service service : snapshot.services().values()) {
      if (!service.loadBalancer()) {
        clearFormer(service);
      } else if (Allocation.isOurs(service, settings.loadBalancerClass())) {
        managedServices.add(networkChanges.renumber(Subject.of(service, ledger)));
      } else {
        others.add(service);
      }
    }
    managedServices.sort(Subject.ORDER);
    decide(managedServices, others);
    managedServices.forEach(this::warnOfUnread);
    managedServices.forEach(this::finish);
    Ledger next = new Ledger(holdings, decisions, events.published(), foreignAddresses.announced());
    return new AllocationResult(
        next,
        writes,
        events.events(),
        next.held(),
        adopted,
        unassigned,
        foreignAddresses.announced(),
        foreignAddresses.refusalReasons(),
        chooser.waitingForLeases(),
        table.awaitedAddresses(),
        events.remarks());
  }

  /**
   * Decides the addresses of all Services. An address goes to the first step that reserves it, so
   * the order of the steps defines the precedence: current addresses, addresses from other
   * controllers and {@code externalIPs}, a missing second IP family, addresses requested by name,
   * and finally any free address.
   */
  private void decide(List<Subject> managedServices, List<Service> others) {
    List<Subject> keeping = new ArrayList<>();
    List<Subject> waiting = new ArrayList<>();
    adoptCurrentAddresses(managedServices, keeping, waiting);
    reserveForeignAddresses(others);
    keeping.forEach(this::addMissingFamily);
    waiting.sort(Subject.WAITING_ORDER);
    List<Subject> all = Stream.concat(keeping.stream(), waiting.stream()).toList();
    allocateRequested(waiting, all);
    allocateAutomatically(waiting, all);
  }

  /**
   * Reserves the current addresses of each Service that may keep them, and adds that Service to
   * {@code keeping}. Adds the Services that need new addresses to {@code waiting}.
   */
  private void adoptCurrentAddresses(
      List<Subject> services, List<Subject> keeping, List<Subject> waiting) {
    grace.recordEdits(services);
    List<Map.Entry<Subject, Holding>> deferred = new ArrayList<>();
    Consumer<Subject> judge =
        subject ->
            (adopt(withoutLostLease(additionalAddresses.first(subject))) ? keeping : waiting)
                .add(subject);
    for (Subject subject : services) {
      if (subject.priority() == Subject.Priority.IN_FLIGHT) {
        keepInFlight(subject);
      } else if (stack(subject).isPresent()) {
        warnOfStatus(subject);
        grace
            .defer(subject, before -> mayKeepAlone(subject, before))
            .ifPresentOrElse(
                kept -> deferred.add(Map.entry(subject, kept)), () -> judge.accept(subject));
      }
    }
    // Reserve additional addresses only after each Service's first ones, so that no Service loses
    // its only address to a Service that has several.
    keeping.forEach(this::keepAdditional);
    // Handle the Services whose sharing conflict is in its grace period last, so that their
    // conflicts cost no other Service an address.
    for (Map.Entry<Subject, Holding> entry : deferred) {
      if (grace.haveNoNewUser(entry.getValue().addresses())) {
        keepDeferred(entry.getKey(), entry.getValue());
      } else {
        judge.accept(entry.getKey());
      }
    }
    keeping.forEach(this::reportLost);
  }

  /**
   * Reserves the addresses that Herald has not allocated: those of other load-balancer classes, and
   * the {@code externalIPs} that Services want announced. Other classes' Services without {@code
   * herald.io/announce-foreign} come first, so that no other Service can make Herald announce their
   * addresses.
   */
  private void reserveForeignAddresses(List<Service> others) {
    others.stream()
        .filter(service -> !Annotations.announcesForeign(service))
        .forEach(this::reserveForeign);
    foreignAddresses.reserve(snapshot.services().values(), holdings, ledger.foreignAddresses());
    others.forEach(this::reserveForeign);
  }

  /**
   * Allocates the addresses that Services request by name. This precedes automatic allocation,
   * which could otherwise give such an address to a Service that accepts any.
   */
  private void allocateRequested(List<Subject> waiting, List<Subject> all) {
    waiting.stream().filter(Subject::isSpecific).forEach(this::allocate);
    all.stream()
        .filter(subject -> !subject.request().additional().isEmpty())
        .sorted(Subject.WAITING_ORDER)
        .forEach(subject -> addAdditional(subject, additionalAddresses::addRequested));
  }

  /**
   * Allocates free addresses to the Services that accept any. Every Service gets its first address
   * before any Service gets an additional one.
   */
  private void allocateAutomatically(List<Subject> waiting, List<Subject> all) {
    waiting.stream().filter(subject -> !subject.isSpecific()).forEach(this::allocate);
    all.stream()
        .filter(subject -> Annotations.addresses(subject.service()).isPresent())
        .sorted(Subject.WAITING_ORDER)
        .forEach(subject -> addAdditional(subject, additionalAddresses::add));
  }

  private void keepAdditional(Subject subject) {
    Holding holding = holdings.get(subject.key());
    // Return early unless the Service has addresses that are not reserved yet. Hardly any Service
    // does, since most have only one address per IP family.
    if (holding == null || holding.addresses().containsAll(subject.current())) {
      return;
    }
    List<IpAddress> all =
        additionalAddresses.retainedAddresses(subject, holding.addresses(), holding.pool());
    hold(subject, new Choice.Found(all, holding.pool()));
    for (IpAddress address : subject.current()) {
      if (all.contains(address) && !holding.addresses().contains(address)) {
        warnOfOccupant(subject, address);
        if (subject.priority() == Subject.Priority.STATUS) {
          adopted.add(address);
        }
      }
    }
  }

  /**
   * Publishes an event for each address that a Service may no longer use, although it keeps other
   * addresses.
   */
  private void reportLost(Subject subject) {
    Holding holding = holdings.get(subject.key());
    for (IpAddress address : subject.current()) {
      if (holding != null
          && !holding.addresses().contains(address)
          && chooser.checkAddresses(subject.service(), List.of(address))
              instanceof Choice.None none) {
        reportLoss(subject, none);
      }
    }
  }

  private void reportLoss(Subject subject, Choice.None none) {
    events.lost(subject.service(), Unassigned.of(subject.service(), none).reason());
  }

  private void addAdditional(Subject subject, AdditionalAddresses.Search search) {
    keepAdditional(subject);
    Holding holding = holdings.get(subject.key());
    if (holding == null) {
      return;
    }
    List<IpAddress> all = new ArrayList<>(holding.addresses());
    search.add(
        subject,
        holding.addresses(),
        holding.pool(),
        address -> {
          all.add(address);
          hold(subject, new Choice.Found(all, holding.pool()));
          events.oneTime(
              subject.service(), "IPAllocated", "Assigned additional IP " + Texts.quoted(address));
        });
  }

  /**
   * Removes the addresses from the status of a Service that is no longer of type LoadBalancer, if
   * Herald may have allocated them.
   */
  private void clearFormer(Service service) {
    boolean wasOurs = Annotations.allocatedFrom(service).isPresent();
    boolean mayBeOurs = settings.loadBalancerClass().isEmpty();
    if (wasOurs || (mayBeOurs && !service.ingress().isEmpty())) {
      write(service, List.of(), Optional.empty());
    }
  }

  /**
   * Publishes a warning if the Service has more labels or ports than Herald reads. The Service
   * keeps its addresses.
   */
  private void warnOfUnread(Subject subject) {
    Service service = subject.service();
    if (Labels.areUnread(service.labels())) {
      warn(
          subject,
          "ServiceNotRead",
          ("metadata.labels has more than %d labels or %d characters, too many to read: the Service"
                  + " keeps the address that it has, but gets no new one from a pool with serviceSelectors;"
                  + " remove some labels")
              .formatted(Labels.MAX_LABELS, Labels.MAX_CHARACTERS));
    }
    if (service.ports().contains(ServicePort.UNREAD)) {
      warn(
          subject,
          "ServiceNotRead",
          ("spec.ports has more than %d ports, too many to compare: the Service keeps the address"
                  + " that it has, but no further Service can share it; use fewer ports")
              .formatted(ServicePort.MAX_PORTS));
    }
  }

  private void keepInFlight(Subject subject) {
    Service service = subject.service();
    PendingWrite decision = ledger.decisions().get(subject.key());
    decisions.put(subject.key(), decision);
    events.unchanged(service);
    decision.pool().ifPresent(pool -> hold(subject, new Choice.Found(decision.ingress(), pool)));
  }

  /**
   * Lets a Service keep its addresses although an edit has made it conflict with the Services that
   * share them. Those may be about to get the same edit (see {@link SharingGrace}).
   */
  private void keepDeferred(Subject subject, Holding holding) {
    Service service = subject.service();
    holdings.put(subject.key(), holding);
    for (IpAddress address : holding.addresses()) {
      table.reserve(address, subject.key(), SharingKey.of(service), service.ports());
    }
    events.unchanged(service);
  }

  private boolean mayKeepAlone(Subject subject, Holding holding) {
    Request request = subject.request();
    return request.pool().map(holding.pool()::equals).orElse(true)
        && holding.addresses().containsAll(request.addresses())
        && chooser.mayKeepAlone(subject.service(), holding.addresses(), holding.pool());
  }

  /**
   * Returns the IP families of the Service's cluster IPs, for which it needs addresses. If the
   * cluster IPs are missing or unsuitable, records why the Service gets no address and returns
   * empty.
   */
  private Optional<Stack> stack(Subject subject) {
    Service service = subject.service();
    List<IpAddress> clusterIps = service.clusterIps();
    if (clusterIps.isEmpty()) {
      unassigned.put(
          subject.key(),
          new Unassigned(
              Unassigned.Cause.IMPOSSIBLE_REQUEST,
              "spec.clusterIP",
              "the Service has no cluster IP",
              "create the Service again without spec.clusterIP, so that the cluster assigns one"));
      return Optional.empty();
    }
    if (service.ipFamilyPolicy() == IpFamilyPolicy.REQUIRE_DUAL_STACK && clusterIps.size() < 2) {
      refuse(
          subject,
          "not enough clusterips",
          new Unassigned(
              Unassigned.Cause.WRONG_FAMILY,
              "spec.ipFamilyPolicy",
              "Service requires dual stack but not enough clusterips " + Texts.plain(clusterIps),
              "set spec.ipFamilyPolicy to PreferDualStack, or give the cluster addresses of both families"));
      return Optional.empty();
    }
    Optional<Stack> stack = Stack.of(clusterIps);
    if (stack.isEmpty()) {
      String error =
          "Failed to retrieve ClusterIPs IPFamily for %s: %s"
              .formatted(Texts.quoted(clusterIps), Stack.problem(clusterIps));
      refuse(
          subject,
          "noclusterIPsIPFamily",
          new Unassigned(
              Unassigned.Cause.IMPOSSIBLE_REQUEST,
              "spec.clusterIPs",
              error,
              "create the Service again with at most one address of each family in spec.clusterIPs"));
    }
    return stack;
  }

  /**
   * Records why a Service gets no address, and publishes a warning event. The event has exactly
   * MetalLB's error text, because users' alerts match on it.
   */
  private void refuse(Subject subject, String reason, Unassigned why) {
    warn(subject, reason, why.error());
    unassigned.put(subject.key(), why);
  }

  /**
   * Returns the Service with only its IPv6 address if its IPv4 address is no longer in any pool, as
   * after the loss of a DHCP lease. A dual-stack Service would otherwise lose both addresses. This
   * applies only to pools that get their addresses from DHCP or an IPv6 prefix.
   */
  private Subject withoutLostLease(Subject subject) {
    if (!pools.followNetwork()) {
      return subject;
    }
    List<IpAddress> kept =
        subject.current().stream().filter(address -> pools.covering(address).isPresent()).toList();
    return isIndependentIpv6(subject, kept) ? subject.withAddresses(kept) : subject;
  }

  private boolean isIndependentIpv6(Subject subject, List<IpAddress> addresses) {
    return pools.isIndependentIpv6(addresses, subject.service(), subject.request().pool());
  }

  /** Reserves the Service's current addresses if it may keep them, and returns whether it may. */
  private boolean adopt(Subject subject) {
    Service service = subject.service();
    List<IpAddress> current = subject.current();
    if (current.isEmpty() || !hasRightFamilies(subject)) {
      return false;
    }
    Choice choice = chooser.checkAddresses(service, current);
    if (choice instanceof Choice.None none) {
      reportLoss(subject, none);
      return false;
    }
    Choice.Found found = (Choice.Found) choice;
    Request request = subject.request();
    if (request.problem().isPresent()) {
      reportInvalid(subject, request.problem().get());
    } else if (!meets(subject, found)) {
      return false;
    }
    hold(subject, found);
    current.forEach(address -> warnOfOccupant(subject, address));
    if (subject.priority() == Subject.Priority.STATUS) {
      adopted.addAll(found.addresses());
    }
    return true;
  }

  /** Publishes a warning if an address that the Service keeps is also on an interface of a node. */
  private void warnOfOccupant(Subject subject, IpAddress address) {
    Optional<Occupant> occupant = table.occupant(address);
    if (occupant.isEmpty()) {
      return;
    }
    String occupied = table.occupied(address).orElseThrow();
    if (occupant.get().secondaryAddress()) {
      warn(
          subject,
          "AddressConflict",
          occupied
              + " as well: some program has put it on an interface; the Service keeps it; remove it from that interface or from the pool");
    } else {
      warn(
          subject,
          "NodeAddressInUse",
          occupied
              + " as its own address; the Service keeps it, but no other node can take it"
              + " over; for failover, give the Service an address that no node has");
    }
  }

  private boolean meets(Subject subject, Choice.Found found) {
    Request request = subject.request();
    boolean rightPool = request.pool().map(found.pool()::equals).orElse(true);
    return rightPool
        && (request.addresses().isEmpty()
            || (isIndependentIpv6(subject, request.addresses())
                && found.addresses().containsAll(request.addresses()))
            || new HashSet<>(request.addresses()).equals(new HashSet<>(found.addresses())));
  }

  /**
   * Publishes MetalLB's warning if a Service's status has several addresses of one IP family,
   * although the Service does not request them with {@code herald.io/addresses}.
   */
  private void warnOfStatus(Subject subject) {
    List<IpAddress> current = subject.current();
    if (subject.priority() == Subject.Priority.STATUS
        && Annotations.addresses(subject.service()).isEmpty()
        && Stack.of(current).isEmpty()) {
      warn(
          subject,
          "nolbIPsIPFamily",
          "Failed to retrieve LBIPs IPFamily for %s: %s"
              .formatted(Texts.quoted(current), Stack.problem(current)));
    }
  }

  private boolean hasRightFamilies(Subject subject) {
    Service service = subject.service();
    Optional<Stack> wanted = Stack.of(service.clusterIps());
    Optional<Stack> present = Stack.of(subject.current());
    return present.equals(wanted)
        || isIndependentIpv6(subject, subject.current())
        || (wanted.equals(Optional.of(Stack.DUAL))
            && service.ipFamilyPolicy() == IpFamilyPolicy.PREFER_DUAL_STACK);
  }

  /**
   * Reserves the addresses in the status of another controller's Service, since an address that is
   * used twice works for neither Service.
   */
  private void reserveForeign(Service service) {
    for (IpAddress address : service.ingress()) {
      if (!table.isUsed(address)) {
        table.reserve(address, service.key(), SharingKey.NONE, List.of());
      }
    }
  }

  /**
   * Gives a dual-stack Service that has an address of only one IP family an address of the other
   * family, if its pool has one.
   */
  private void addMissingFamily(Subject subject) {
    Service service = subject.service();
    Holding holding = holdings.get(subject.key());
    if (holding == null
        || holding.addresses().stream().map(IpAddress::family).distinct().count() != 1
        || !Stack.of(service.clusterIps()).equals(Optional.of(Stack.DUAL))
        || (subject.isSpecific() && !isIndependentIpv6(subject, subject.request().addresses()))
        || subject.request().problem().isPresent()) {
      return;
    }
    boolean required = service.ipFamilyPolicy() != IpFamilyPolicy.PREFER_DUAL_STACK;
    IpFamily missing = holding.addresses().get(0).family().other();
    Choice choice = chooser.chooseAdditional(service, subject.request(), missing, holding.pool());
    if (choice instanceof Choice.Found found) {
      IpAddress added = found.addresses().get(0);
      List<IpAddress> all = new ArrayList<>(holding.addresses());
      // With RequireDualStack, only the IPv4 address can be missing, and it belongs first in the
      // status. With PreferDualStack, append the new address, so that the first one stays first.
      all.add(required ? 0 : all.size(), added);
      hold(subject, new Choice.Found(all, found.pool()));
      events.oneTime(service, "IPAllocated", "Assigned additional IP " + Texts.quoted(added));
    } else if (required && choice instanceof Choice.None none) {
      Unassigned why = Unassigned.of(service, none);
      String lack = "the Service has no IPv4 address: ";
      if (none.waits()) {
        events.persistent(service, Event.Type.NORMAL, "AdditionalAssignFailed", lack + why);
      } else {
        events.unmet(service, "AdditionalAssignFailed", "", lack + why.reason(), why.fix());
      }
    } else if (choice instanceof Choice.None none) {
      events.persistent(
          service,
          Event.Type.NORMAL,
          "AdditionalAssignFailed",
          "cannot assign additional IP in PreferDualStack: " + none.error());
    }
  }

  /**
   * Publishes a warning that the Service's request for addresses is invalid, and returns the
   * reason. A Service that has an address keeps it.
   */
  private Unassigned reportInvalid(Subject subject, Choice.None problem) {
    Unassigned why = Unassigned.of(subject.service(), problem);
    warn(subject, "LoadBalancerFailed", why.toString());
    return why;
  }

  private void allocate(Subject subject) {
    Service service = subject.service();
    Optional<Choice.None> problem = subject.request().problem();
    if (problem.isPresent()) {
      unassigned.put(subject.key(), reportInvalid(subject, problem.get()));
      return;
    }
    Stack stack = Stack.of(service.clusterIps()).orElseThrow();
    Choice choice =
        grace.delays(subject)
            ? new Choice.Later()
            : chooser.choose(service, subject.request(), stack);
    if (choice instanceof Choice.Found found) {
      hold(subject, found);
      events.oneTime(service, "IPAllocated", "Assigned IP " + Texts.quoted(found.addresses()));
      addMissingFamily(subject);
    } else if (choice instanceof Choice.None none) {
      Unassigned why = Unassigned.of(service, none);
      String message =
          "Failed to allocate IP for %s: %s".formatted(Texts.quoted(subject.key()), why);
      if (none.waits()) {
        events.waiting(service, why);
      } else {
        warn(subject, "AllocationFailed", message);
      }
      unassigned.put(subject.key(), why);
    } else {
      // The decision is postponed. Keep the Service's earlier warnings on record, so that they are
      // not published again if they still apply afterwards.
      events.unchanged(service);
    }
  }

  private void hold(Subject subject, Choice.Found found) {
    Service service = subject.service();
    Holding holding = Holding.of(service, found.addresses(), found.pool());
    holdings.put(subject.key(), holding);
    for (IpAddress address : found.addresses()) {
      table.reserve(address, subject.key(), holding.sharing(), service.ports());
    }
  }

  /**
   * Adds a status write to the result if the Service's status differs from the addresses that this
   * allocation pass has decided on, and publishes the events that depend on that outcome.
   */
  private void finish(Subject subject) {
    Holding holding = holdings.get(subject.key());
    // Write nothing while an earlier write is under way, or while the Service's sharing conflict is
    // in its grace period. In the latter case, a pending write would give the conflicting Service
    // the highest priority for its addresses in the next allocation pass.
    if (subject.priority() == Subject.Priority.IN_FLIGHT
        || (holding != null && holding.deferredAt().isPresent())) {
      return;
    }
    Service service = subject.service();
    boolean written =
        holding == null
            ? write(service, List.of(), Optional.empty())
            : write(service, holding.addresses(), Optional.of(holding.pool()));
    warnOfDeprecated(service, written);
    if (holding != null) {
      networkChanges.report(service, holding);
    }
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
    PendingWrite pending = ledger.decisions().get(service.key());
    if (pending != null && pending.isInFlight(service)) {
      decisions.put(service.key(), pending);
      return false;
    }
    decisions.put(service.key(), intended);
    writes.add(update);
    return true;
  }

  /** Warns about deprecated annotations when the status is first written, as MetalLB does. */
  private void warnOfDeprecated(Service service, boolean written) {
    for (String key : service.annotations().keySet()) {
      if (Annotations.isDeprecated(key)) {
        String message = "Service uses deprecated annotation " + key;
        if (written
            || events.wasPublished(service, new PublishedEvent("deprecatedAnnotation", message))) {
          events.persistent(service, Event.Type.WARNING, "deprecatedAnnotation", message);
        }
      }
    }
  }

  private void warn(Subject subject, String reason, String message) {
    events.persistent(subject.service(), Event.Type.WARNING, reason, message);
  }
}
