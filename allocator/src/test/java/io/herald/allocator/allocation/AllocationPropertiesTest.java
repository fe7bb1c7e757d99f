package io.herald.allocator.allocation;

import static io.herald.model.testing.Pools.pool;
import static io.herald.model.testing.ServiceBuilder.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.allocator.allocation.AllocationState.WriteResult;
import io.herald.model.api.AddressClaim;
import io.herald.model.api.StatusResult;
import io.herald.model.api.StatusUpdate;
import io.herald.model.config.AddressPool;
import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.Annotations;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.IpFamilyPolicy;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceAnnotation;
import io.herald.model.snapshot.ServiceKey;
import io.herald.model.testing.Pools;
import io.herald.model.testing.ServiceBuilder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;

/** Tests the invariants that hold after every pass, regardless of history. */
@net.jqwik.api.Tag("slow")
class AllocationPropertiesTest {

  private static final List<AddressPool> POOLS =
      List.of(
          Pools.permissive(pool("a", "10.0.0.0-10.0.0.5", "fd0a::/125")),
          Pools.avoidingBuggy(pool("b", "10.0.1.250-10.0.2.3")),
          Pools.manual(pool("c", "10.0.3.0/30", "fd0c::/126")),
          Pools.reserved(pool("d", "10.0.4.0/30"), Pools.forNamespaces(1, "team")));

  /**
   * Simulates a long history in which Services are created, changed and deleted, the configuration
   * shrinks and grows, writes get lost or conflict, snapshots are stale, and the allocator
   * restarts.
   */
  @Property(tries = 200)
  void anyHistory_everyPass_keepsTheInvariants(@ForAll long seed) {
    Random random = new Random(seed);
    Apiserver api = Apiserver.with(POOLS.toArray(AddressPool[]::new));
    ClusterSnapshot stale = api.snapshot();
    for (int step = 0; step < 60; step++) {
      change(api, random);
      ClusterSnapshot seen = random.nextInt(5) == 0 ? stale : api.snapshot();
      List<StatusUpdate> writes = api.decide(seen);
      assertNothingSharedUnduly(api, seen);
      assertWithinPools(api, seen);
      assertWithinQuotas(api);
      stale = api.snapshot();
      for (StatusUpdate update : writes) {
        if (random.nextInt(6) == 0) {
          api.state =
              api.state.withWriteResults(
                  List.of(new WriteResult(update, new StatusResult.Failed("no answer"))));
        } else {
          api.write(update);
        }
      }
    }
    settle(api);
    api.events.clear();
    assertThat(api.decide()).isEmpty();
    assertThat(api.published()).as("said before").isEmpty();
    assertEverybodyIsAccountedFor(api);
    Map<ServiceKey, List<IpAddress>> held = api.held;
    assertThat(statuses(api)).isEqualTo(held);
    api.restart();
    assertThat(api.decide()).isEmpty();
    assertThat(api.held).isEqualTo(held);
  }

  /**
   * Changes only Services, so that nearly all passes are small ones, which {@link Apiserver} holds
   * against the full pass. Half of the Services are plain, because only those are ever left out.
   */
  @Property(tries = 50)
  void changingServices_smallPass_equalsTheFullPass(@ForAll long seed) {
    Random random = new Random(seed);
    Apiserver api = Apiserver.with(POOLS.toArray(AddressPool[]::new));
    for (int step = 0; step < 80; step++) {
      String name = (random.nextInt(4) == 0 ? "team/s" : "s") + random.nextInt(12);
      boolean exists = api.services.containsKey(service(name).build().key());
      String address = "10.0.0." + random.nextInt(6);
      switch (random.nextInt(exists ? 9 : 5)) {
        case 0, 1 -> api.apply(service(name).uid(name + step));
        case 2 -> api.apply(random(name, random));
        case 3 -> api.apply(service(name).noLoadBalancer().externalIps(address));
        case 4 ->
            api.apply(service(name).annotation(ServiceAnnotation.LAST_ADDRESSES.key(), address));
        case 5 -> api.apply(api.edit(name).ingress(address));
        case 6 -> api.apply(api.edit(name).sharing("k").ports(80 + random.nextInt(4)));
        default -> api.delete(name);
      }
      for (int passes = 1 + random.nextInt(3); passes > 0; passes--) {
        api.reconcile();
        assertNothingSharedUnduly(api, api.snapshot());
      }
    }
  }

  /**
   * The store of the claims is often unwritable, so a new allocator may read outdated ones, or
   * none.
   */
  @Property(tries = 50)
  void deletionsMistakesAndCrashes_noAddressIsHeldTwice_andNoClaimMakesAServiceWait(
      @ForAll long seed) {
    Random random = new Random(seed);
    Apiserver api = Apiserver.with(pool("p", "10.0.0.0-10.0.0.5"));
    Map<ServiceKey, AddressClaim> stored = Map.of();
    for (int step = 0; step < 60; step++) {
      String name = "s" + random.nextInt(9);
      int first = random.nextInt(4);
      switch (random.nextInt(7)) {
        case 0 -> api.pools(pool("p", "10.0.0.%d-10.0.0.%d".formatted(first, first + 5)));
        case 1 -> {
          api.decide().stream().filter(update -> random.nextBoolean()).forEach(api::write);
          api.restart().claims.adopt(stored, api.now);
        }
        case 2, 3 -> api.services.remove(service(name).build().key());
        default -> api.apply(service(name).uid(name + step));
      }
      api.now = api.now.plusSeconds(random.nextInt(200));

      api.reconcile();
      api.reconcile();

      assertThat(statuses(api).values().stream().flatMap(List::stream))
          .doesNotHaveDuplicates()
          .hasSize(Math.min(6, api.services.size()));
      stored = random.nextBoolean() ? api.claims.claims() : stored;
    }
  }

  /**
   * Tenants ask for as much as they can while a pool with a higher priority comes and goes. That
   * pool has room for all Services, and the other one ends with a broadcast address.
   */
  @Property(tries = 100)
  void greedyTenantsAndRestarts_keepQuotasPrioritiesAndTheBroadcastAddress(@ForAll long seed) {
    Random random = new Random(seed);
    AddressPool lan = pool("lan", "10.0.0.248/29");
    AddressPool better =
        Pools.reserved(pool("better", "10.1.0.1-10.1.0.20"), Pools.forNamespaces(1, "team"));
    Apiserver api = Apiserver.with(lan);
    int addsPoolAt = random.nextInt(80);
    for (int step = 0; step < 80; step++) {
      if (step == addsPoolAt) {
        api.pools(lan, better);
      }
      if (random.nextInt(8) == 0) {
        Map<ServiceKey, AddressClaim> stored = api.claims.claims();
        api.restart().claims.adopt(stored, api.now);
        api.reconcile();
      }
      String name = (random.nextBoolean() ? "team/s" : "s") + random.nextInt(8);
      if (api.services.remove(service(name).build().key()) != null) {
        settle(api);
        continue;
      }
      long usedInLan =
          statuses(api).values().stream().filter(all -> lan.contains(all.get(0))).count();
      ServiceBuilder created = service(name).uid(name + step);
      switch (random.nextInt(4)) {
        case 0 -> created.annotation("herald.io/addresses", "16");
        case 1 -> created.externalIps("10.0.0.250", "10.1.0.1");
        default -> created.created(step);
      }
      api.apply(created);
      settle(api);

      assertThat(api.announced.values()).allMatch(addresses -> addresses.size() == 1);
      if (step >= addsPoolAt && name.startsWith("team/")) {
        assertThat(api.status(name).get(0)).startsWith("10.1.0.");
      } else if (usedInLan < 8) {
        assertThat(api.status(name)).hasSize(1);
        boolean isRemembered = api.published().toString().contains("255\"], which was remembered");
        assertThat(api.status(name).contains("10.0.0.255") && usedInLan < 7 && !isRemembered)
            .isFalse();
      }
    }
  }

  /** Also shows that passes converge: decisions do not undo each other forever. */
  private static void settle(Apiserver api) {
    for (int i = 0; i < 6; i++) {
      api.reconcile();
    }
    assertThat(api.reconcile()).isZero();
  }

  private static Map<ServiceKey, List<IpAddress>> statuses(Apiserver api) {
    return api.services.values().stream()
        .filter(service -> !service.ingress().isEmpty())
        .collect(Collectors.toMap(Service::key, Service::ingress));
  }

  private static void change(Apiserver api, Random random) {
    List<String> names = List.of("s0", "s1", "s2", "s3", "s4", "s5", "team/t0", "team/t1", "s6");
    String name = names.get(random.nextInt(names.size()));
    boolean exists = api.services.containsKey(service(name).build().key());
    switch (random.nextInt(8)) {
      case 0 -> {
        if (exists) {
          api.delete(name);
        }
      }
      case 1 -> api.pools(somePools(random));
      case 2 -> api.restart();
      case 3 -> {
        if (exists) {
          api.apply(api.edit(name).noLoadBalancer());
        }
      }
      default -> {
        ServiceBuilder next = random(name, random);
        if (exists) {
          Service old = api.get(name);
          next.uid(old.uid())
              .ingress(old.ingress().stream().map(IpAddress::toString).toArray(String[]::new));
          Annotations.allocatedFrom(old)
              .ifPresent(pool -> next.annotation(ServiceAnnotation.ALLOCATED_FROM.key(), pool));
        }
        api.apply(next);
      }
    }
  }

  private static AddressPool[] somePools(Random random) {
    return POOLS.stream().filter(pool -> random.nextInt(4) > 0).toArray(AddressPool[]::new);
  }

  private static ServiceBuilder random(String name, Random random) {
    ServiceBuilder builder = service(name).created(random.nextInt(5)).uid(name + random.nextInt(3));
    switch (random.nextInt(5)) {
      case 0 -> builder.ipv6();
      case 1 -> builder.dual(IpFamilyPolicy.PREFER_DUAL_STACK);
      case 2 -> builder.dual(IpFamilyPolicy.REQUIRE_DUAL_STACK);
      default -> builder.clusterIps("10.96.0.1");
    }
    if (random.nextInt(3) == 0) {
      builder.sharing(random.nextBoolean() ? "k" : "l").ports(80 + random.nextInt(4));
    }
    if (random.nextInt(4) == 0) {
      builder.local();
    }
    if (random.nextInt(4) == 0) {
      builder.annotation("herald.io/addresses", List.of("1", "2", "3", "x").get(random.nextInt(4)));
    }
    switch (random.nextInt(8)) {
      case 0 -> builder.loadBalancerIp("10.0.0." + random.nextInt(8));
      case 1 -> builder.annotation("metallb.io/loadBalancerIPs", "10.0.3.1,fd0c::1");
      case 2 -> builder.annotation("metallb.io/address-pool", random.nextBoolean() ? "c" : "a");
      case 3 -> builder.annotation("metallb.io/loadBalancerIPs", "rubbish");
      default -> builder.selector(Map.of("app", "web"));
    }
    return builder;
  }

  /** Asserts that every managed Service has an address, or a reason why it has none. */
  private static void assertEverybodyIsAccountedFor(Apiserver api) {
    for (Service service : api.services.values()) {
      boolean pending = service.loadBalancer() && service.ingress().isEmpty();
      assertThat(api.unassigned.containsKey(service.key())).as("%s", service).isEqualTo(pending);
    }
  }

  private static void assertNothingSharedUnduly(Apiserver api, ClusterSnapshot seen) {
    Map<IpAddress, List<Service>> users = new HashMap<>();
    api.state
        .allocations()
        .forEach(
            (key, holding) -> {
              Service service = seen.services().get(key);
              assertThat(service).as("%s", key).isNotNull();
              for (IpAddress address : holding.addresses()) {
                List<Service> others = users.computeIfAbsent(address, unused -> new ArrayList<>());
                assertThat(others)
                    .as("%s is also used by %s", address, service)
                    .allMatch(other -> mayShare(service, other));
                others.add(service);
              }
            });
  }

  /**
   * The sharing rule as users know it: the same key, no port twice, and the same pods if traffic is
   * node-local.
   */
  private static boolean mayShare(Service one, Service other) {
    String key = one.annotations().getOrDefault("metallb.io/allow-shared-ip", "");
    boolean samePods =
        one.localTrafficOnly()
            ? other.localTrafficOnly()
                && !one.selector().isEmpty()
                && one.selector().equals(other.selector())
            : !other.localTrafficOnly();
    return !key.isEmpty()
        && key.equals(other.annotations().get("metallb.io/allow-shared-ip"))
        && samePods
        && Collections.disjoint(one.ports(), other.ports());
  }

  /** Asserts that only the pool that permits it gives a Service several addresses of one family. */
  private static void assertWithinQuotas(Apiserver api) {
    assertThat(api.state.allocations().values())
        .filteredOn(holding -> !holding.pool().equals("a"))
        .allSatisfy(
            holding ->
                assertThat(holding.addresses()).map(IpAddress::family).doesNotHaveDuplicates());
  }

  private static void assertWithinPools(Apiserver api, ClusterSnapshot seen) {
    Map<String, AddressPool> pools =
        seen.configuration().orElseThrow().pools().stream()
            .collect(Collectors.toMap(AddressPool::name, pool -> pool));
    api.state
        .allocations()
        .forEach(
            (service, holding) -> {
              PendingWrite decision = api.state.pendingWrites().get(service);
              Service present = seen.services().get(service);
              boolean inFlight = decision != null && decision.isInFlight(present);
              AddressPool pool = pools.get(holding.pool());
              if (pool == null) {
                // The pool was removed while the write was in flight; the next pass handles it.
                assertThat(inFlight).isTrue();
                return;
              }
              for (IpAddress address : holding.addresses()) {
                assertThat(pool.ranges()).anyMatch(range -> range.contains(address));
                assertThat(pool.avoidBuggyIps() && address.toString().matches(".*\\.(0|255)"))
                    .as("%s of pool %s", address, pool.name())
                    .isFalse();
              }
              assertThat(pool.name().equals("d") && !service.namespace().equals("team"))
                  .as("%s in the pool of another namespace", service)
                  .isFalse();
            });
  }

  @Property(tries = 60)
  void orderOfArrivalInOneBatch_any_givesTheSameResult(@ForAll long seed) {
    Random random = new Random(seed);
    List<Service> services = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      services.add(random((i % 3 == 0 ? "team/s" : "s") + i, random).build());
    }
    AllocationResult first = reconcile(services);
    Collections.shuffle(services, random);
    AllocationResult second = reconcile(services);
    assertThat(second.addressesByService()).isEqualTo(first.addressesByService());
    assertThat(second.writes()).isEqualTo(first.writes());
    assertThat(second.events()).isEqualTo(first.events());
  }

  private static AllocationResult reconcile(List<Service> services) {
    Apiserver api = Apiserver.with(POOLS.toArray(AddressPool[]::new));
    Map<ServiceKey, Service> byKey = new LinkedHashMap<>();
    services.forEach(service -> byKey.put(service.key(), service));
    api.services.putAll(byKey);
    return Allocation.reconcile(api.snapshot(), AllocationState.EMPTY, api.settings);
  }

  @Property(tries = 40)
  void restart_anyMixOfAssignedAndPending_adoptsEveryAssignedAddress(
      @ForAll @IntRange(max = 60) int assigned, @ForAll @IntRange(max = 60) int pending) {
    Apiserver api = Apiserver.with(pool("p", "10.0.0.0/26"));
    for (int i = 0; i < assigned; i++) {
      api.apply(service("a" + i).created(1000).assigned("p", "10.0.0." + i));
    }
    for (int i = 0; i < pending; i++) {
      api.apply(service("b" + i).created(1));
    }
    Map<ServiceKey, List<IpAddress>> before = statuses(api);
    api.reconcile();
    assertThat(statuses(api)).containsAllEntriesOf(before);
    assertThat(api.held).hasSize(Math.min(64, assigned + pending));
  }
}
