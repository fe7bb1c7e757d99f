package io.herald.allocator.allocation;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.api.Event;
import io.herald.model.api.StatusUpdate;
import io.herald.model.config.AddressPool;
import io.herald.model.config.BgpConfiguration;
import io.herald.model.config.Configuration;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.config.PendingConfiguration;
import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Exposure;
import io.herald.model.snapshot.Node;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceAnnotation;
import io.herald.model.snapshot.ServiceKey;
import io.herald.model.testing.ServiceBuilder;
import io.herald.placement.incremental.PassCheck;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The Services and the configuration as an API server holds them, and one allocator that works on
 * them. Writes appear at once in {@link #reconcile}; {@link #decide} leaves them to the caller.
 * Each pass is held against a full one.
 */
final class Apiserver {

  final Map<ServiceKey, Service> services = new HashMap<>();
  final Map<String, Map<String, String>> namespaces = new HashMap<>();
  Map<String, String> overBudget = Map.of();
  Map<String, Node> nodes = Map.of();
  Optional<Configuration> configuration = Optional.empty();
  List<ConfigurationProblem> problems = List.of();
  PendingConfiguration pending = PendingConfiguration.NONE;
  AllocationState state = AllocationState.EMPTY;
  AllocationSettings settings =
      new AllocationSettings(Optional.empty(), "n1", Map.of(), Optional.of("herald-system"));
  final List<Event> events = new ArrayList<>();
  Map<ServiceKey, List<IpAddress>> held = Map.of();
  Map<ServiceKey, List<IpAddress>> announced = Map.of();
  Set<IpAddress> adopted = Set.of();
  Map<ServiceKey, String> unassigned = Map.of();
  Map<String, Set<ServiceKey>> waitingForLeases = Map.of();
  Set<IpAddress> awaited = Set.of();
  Map<ServiceKey, Unassigned> reasons = Map.of();
  Map<ServiceKey, String> foreignRefused = Map.of();
  AllocationWarnings warnings = AllocationWarnings.NONE;

  /** The time of the passes. Without one, conflicts are resolved at once. */
  OptionalLong nanos = OptionalLong.empty();

  private final IncrementalAllocation allocation = new IncrementalAllocation(PassCheck.never());
  ClaimBook claims = new ClaimBook();
  ForeignBook foreign = new ForeignBook();
  Instant now = Instant.EPOCH;
  private long version = 1000;

  static Apiserver with(AddressPool... pools) {
    Apiserver server = new Apiserver();
    server.pools(pools);
    return server;
  }

  Apiserver pools(AddressPool... pools) {
    configuration =
        Optional.of(new Configuration(List.of(pools), List.of(), BgpConfiguration.NONE));
    return this;
  }

  /** Creates or changes a Service, with a new resource version. */
  Apiserver apply(ServiceBuilder... builders) {
    for (ServiceBuilder builder : builders) {
      Service service = builder.version(nextVersion()).build();
      services.put(service.key(), service);
    }
    return this;
  }

  /** Changes a Service's spec and keeps its status. */
  ServiceBuilder edit(String name) {
    return ServiceBuilder.from(get(name));
  }

  Apiserver delete(String name) {
    services.remove(get(name).key());
    return this;
  }

  Service get(String name) {
    Service service = services.get(ServiceBuilder.service(name).build().key());
    if (service == null) {
      throw new IllegalArgumentException("no Service " + name);
    }
    return service;
  }

  /** The addresses in the status, as text. */
  List<String> status(String name) {
    return get(name).ingress().stream().map(IpAddress::toString).toList();
  }

  /** The addresses to be announced for the Service, as text. */
  List<String> announced(String name) {
    return announced.getOrDefault(get(name).key(), List.of()).stream()
        .map(IpAddress::toString)
        .toList();
  }

  ClusterSnapshot snapshot() {
    return new ClusterSnapshot(
        services, Map.of(), nodes, namespaces, configuration, problems, pending, overBudget);
  }

  /** Runs one pass and leaves its writes in flight. */
  List<StatusUpdate> decide() {
    return decide(snapshot());
  }

  List<StatusUpdate> decide(ClusterSnapshot snapshot) {
    claims.beforePass(snapshot, state, now);
    AllocationSettings settings =
        this.settings.withClaims(claims.claims()).withForeign(foreign.holders(state));
    AllocationResult result = allocation.reconcile(snapshot, state, settings, nanos);
    AllocationResult full = Allocation.reconcile(snapshot, state, settings, nanos);
    assertThat(IncrementalAllocation.summary(result))
        .as("the small pass")
        .isEqualTo(IncrementalAllocation.summary(full));
    assertThat(result.addressesByService()).isEqualTo(full.addressesByService());
    claims.afterPass(result, now);
    foreign.afterPass(snapshot, result);
    awaited = result.awaitedAddresses();
    state = result.state();
    reasons = result.unassigned();
    foreignRefused = result.foreignRefused();
    warnings = result.warnings();
    events.addAll(result.events());
    held = result.addressesByService();
    announced = result.announced();
    waitingForLeases = result.waitingForLeases();
    adopted = result.adoptedAddresses();
    unassigned =
        result.unassigned().entrySet().stream()
            .collect(Collectors.toMap(Map.Entry::getKey, e -> e.getValue().error()));
    return result.writes();
  }

  /** Applies a write as the API server does; returns false on a conflict. */
  boolean write(StatusUpdate update) {
    Service present = services.get(update.service().key());
    if (present == null || !present.resourceVersion().equals(update.service().resourceVersion())) {
      return false;
    }
    ServiceBuilder changed = ServiceBuilder.from(present).version(nextVersion());
    changed.ingress(update.ingress().stream().map(IpAddress::toString).toArray(String[]::new));
    update
        .pool()
        .ifPresentOrElse(
            pool -> changed.annotation(ServiceAnnotation.ALLOCATED_FROM.key(), pool),
            () -> changed.withoutAnnotation(ServiceAnnotation.ALLOCATED_FROM.key()));
    update
        .lastAddresses()
        .ifPresent(text -> changed.annotation(ServiceAnnotation.LAST_ADDRESSES.key(), text));
    Service written = withoutForeign(changed.build());
    services.put(written.key(), written);
    return true;
  }

  private static Service withoutForeign(Service service) {
    return new Service(
        service.key(),
        service.uid(),
        service.resourceVersion(),
        service.created(),
        service.labels(),
        service.annotations(),
        service.loadBalancer(),
        service.loadBalancerClass(),
        service.loadBalancerIp(),
        service.localTrafficOnly(),
        service.healthCheckNodePort(),
        service.ipFamilyPolicy(),
        service.ipFamilies(),
        service.clusterIps(),
        service.ports(),
        service.selector(),
        service.ingress(),
        false,
        service.conditions(),
        service.prefersSameNode(),
        service.externalIps(),
        0,
        false,
        Exposure.NONE,
        Map.of(),
        service.omissions());
  }

  /** Runs one pass, applies its writes, and returns their number. */
  int reconcile() {
    List<StatusUpdate> writes = decide();
    writes.forEach(this::write);
    return writes.size();
  }

  /** Replaces the allocator with a new one that has no state but the stored foreign addresses. */
  Apiserver restart() {
    state = AllocationState.EMPTY;
    claims = new ClaimBook();
    var stored = foreign.record();
    foreign = new ForeignBook();
    foreign.adopt(stored, true);
    return this;
  }

  /**
   * Returns the reason and message of each event since the last call, without the suggested fix.
   */
  List<String> published() {
    List<String> published =
        events.stream().map(event -> event.reason() + ": " + withoutFix(event.message())).toList();
    events.clear();
    return published;
  }

  private static String withoutFix(String message) {
    int end = message.indexOf("; ");
    return end < 0 ? message : message.substring(0, end);
  }

  private String nextVersion() {
    return Long.toString(++version);
  }
}
