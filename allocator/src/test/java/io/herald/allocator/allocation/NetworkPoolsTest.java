package io.herald.allocator.allocation;

import static io.herald.model.testing.ServiceBuilder.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.dynamicpools.prefix.ObservedPrefix;
import io.herald.dynamicpools.tracking.PoolDemand;
import io.herald.dynamicpools.tracking.PoolFacts;
import io.herald.dynamicpools.tracking.PoolReport;
import io.herald.dynamicpools.tracking.PoolTracker;
import io.herald.model.api.Event;
import io.herald.model.config.AddressPool;
import io.herald.model.config.DhcpLease;
import io.herald.model.config.NetworkState;
import io.herald.model.config.PoolNetwork;
import io.herald.model.json.Json;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpRange;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.plan.MemberId;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.IpFamilyPolicy;
import io.herald.model.snapshot.Node;
import io.herald.model.snapshot.ServiceAnnotation;
import io.herald.model.state.NetworkStateJson;
import io.herald.model.testing.Pools;
import io.herald.model.testing.ServiceBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Allocation from pools that follow the network. The tests play the speakers' part. */
class NetworkPoolsTest {
  private static final MemberId SHARD = new MemberId("10.0.0.11:7946#1");

  private static final Node NODE =
      new Node("n1", Map.of(), false, false, Set.of(IpAddress.parse("10.0.0.11")));
  private static final PoolNetwork NETWORK =
      new PoolNetwork(
          Optional.of(new PoolNetwork.Dhcp(Optional.empty(), 2, "", Duration.ofMinutes(10))),
          Optional.of(
              new PoolNetwork.Prefix(
                  List.of(IpRange.parse("::10-::1f")), PoolNetwork.Prefix.GLOBAL, "")),
          NetworkState.NONE);
  private static final AddressPool LAN =
      Pools.permissive(Pools.pool("lan")).with(List.of(), NETWORK);

  private final Apiserver api = Apiserver.with(LAN);
  private final List<DhcpLease> granted = new ArrayList<>();
  private PoolTracker tracker = new PoolTracker();
  private List<ObservedPrefix> seen = List.of();
  private Set<IpAddress> occupied = Set.of();
  private Cidr nodeAddress = Cidr.parse("10.0.0.11/24");
  private Instant time = Instant.EPOCH;

  @Test
  void eachService_getsOnlyItsOwnLease() {
    apply(service("a"), service("b"));
    grant(1, "10.0.0.101");

    assertThat(api.status("a")).isEmpty();
    assertThat(api.unassigned.values()).containsExactly("pool \"lan\" waits for a DHCP lease");
    assertThat(api.status("b")).containsExactly("10.0.0.101");
    assertThat(api.events).noneMatch(event -> event.type() == Event.Type.WARNING);
  }

  @Test
  void servicesBeyondTheLimit_getNoLease_butUseTheNextPool() {
    apply(service("a"), service("b"), service("c"));
    assertThat(leases()).hasSize(2);
    assertThat(api.events).anyMatch(event -> event.message().contains("raise spec.dhcp.maxLeases"));

    api.pools(LAN, Pools.pool("spare", "10.0.0.200/30"));
    apply();
    assertThat(api.status("a")).isEmpty();
    assertThat(api.status("c")).containsExactly("10.0.0.200");
    assertThat(tracker.demand().dhcp().get(0).excluded())
        .containsExactly(IpRange.parse("10.0.0.11/32"), IpRange.parse("10.0.0.200/30"));
  }

  @Test
  void sharedLease_outlivesItsFirstService_andIsReleasedAfterTheLast() {
    apply(service("a").sharing("key").ports(80), service("b").sharing("key").ports(81));
    grant(0, "10.0.0.100");
    assertThat(leases()).hasSize(1);
    api.delete("a");
    passMinutes(60);
    assertThat(api.status("b")).containsExactly("10.0.0.100");

    api.delete("b");
    passMinutes(9);
    assertThat(leases()).hasSize(1);
    passMinutes(1);
    assertThat(leases()).isEmpty();

    // A dead speaker's report of the released lease must not count.
    apply(service("a").sharing("key"));
    assertThat(api.status("a")).isEmpty();
    assertThat(leases().get(0).mac()).isEqualTo(granted.get(0).mac());
  }

  @Test
  void leaseOfADeletedService_isKeptForIt() {
    apply(service("a"));
    grant(0, "10.0.0.100");
    api.delete("a");
    apply(
        service("any"),
        service("asks").loadBalancerIp("10.0.0.100"),
        service("foreign").noLoadBalancer().externalIps("10.0.0.100").announcingForeign());
    assertThat(api.announced).isEmpty();

    apply(service("a"));
    assertThat(api.status("a")).containsExactly("10.0.0.100");
  }

  @ParameterizedTest
  @CsvSource({"10.0.0.100, 1", "10.0.0.77, 1", "10.0.0.101, 0"})
  void restoredService_getsItsOwnLease_andAWarningIfThatDiffers(String old, int warnings) {
    apply(service("a"));
    grant(0, "10.0.0.100");
    apply(service("b").annotation(ServiceAnnotation.LAST_ADDRESSES.key(), "default/b=" + old));
    grant(1, "10.0.0.101");

    assertThat(api.status("b")).containsExactly("10.0.0.101");
    assertThat(api.events)
        .filteredOn(event -> event.type() == Event.Type.WARNING)
        .hasSize(warnings)
        .allMatch(event -> event.message().contains(old));
  }

  @Test
  void severalAddresses_haveALeaseEach() {
    apply(service("a").annotation(ServiceAnnotation.ADDRESSES.key(), "2"));
    grant(0, "10.0.0.100");
    grant(1, "10.0.0.101");

    assertThat(api.status("a")).containsExactly("10.0.0.100", "10.0.0.101");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void restartWithALateOrLostPoolStatus_changesNothing(boolean late) {
    advertise("2001:db8:b::/64");
    apply(service("a").dual(IpFamilyPolicy.REQUIRE_DUAL_STACK));
    var outdated = new NetworkState(Optional.empty(), leases(), Cidr.tryParse("2001:db8:a::/64"));
    grant(0, "10.0.0.100");
    api.published();

    api.restart().pools(LAN.with(List.of(), late ? NETWORK.withState(outdated) : NETWORK));
    tracker = new PoolTracker();
    granted.clear();
    seen = List.of();
    apply();

    assertThat(api.status("a")).containsExactly("10.0.0.100", "2001:db8:b::10");
    assertThat(api.published()).isEmpty();
    assertThat(leases()).extracting(DhcpLease::mac).containsExactly(outdated.leases().get(0).mac());
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "same cluster, one, '', '', true",
    "another cluster, two, '', '', false",
    "rebuilt with the same clusterId, two, home, home, true",
    "clone with another clusterId, one, home, office, false"
  })
  void leaseIdentity_dependsOnTheCluster(
      String what, String secondUid, String firstId, String secondId, boolean same) {
    MacAddress first = macInCluster("one", firstId);
    MacAddress second = macInCluster(secondUid, secondId);

    assertThat(first.equals(second)).as("%s: %s and %s", what, first, second).isEqualTo(same);
  }

  private MacAddress macInCluster(String uid, String clusterId) {
    var dhcp = new PoolNetwork.Dhcp(Optional.empty(), 2, clusterId, Duration.ofMinutes(10));
    var network = new PoolNetwork(Optional.of(dhcp), Optional.empty(), NetworkState.NONE);
    api.restart().pools(LAN.with(List.of(), network));
    tracker = new PoolTracker();
    apply(service("kubernetes").noLoadBalancer().uid(uid), service("a"));
    return leases().get(0).mac();
  }

  @Test
  void allocatorRegainsTheLease_adoptsWhatAnotherHasAssigned() {
    apply();
    PoolTracker first = tracker;
    first.update(
        api.snapshot(),
        new PoolFacts(List.of(), List.of(), Set.of(), pool -> List.of(), time),
        false);
    tracker = new PoolTracker();
    apply(service("a"));
    grant(0, "10.0.0.100");

    tracker = first;
    granted.clear();
    apply();

    assertThat(api.status("a")).containsExactly("10.0.0.100");
    assertThat(leases())
        .extracting(DhcpLease::address)
        .containsExactly(IpAddress.tryParse("10.0.0.100"));
  }

  @Test
  void renumbering_keepsTheSuffixAndTheOtherFamily() {
    advertise("2001:db8:a::/64");
    apply(
        service("first").ipv6(),
        service("pinned").ipv6().loadBalancerIp("::1a"),
        service("both").dual(IpFamilyPolicy.REQUIRE_DUAL_STACK));
    grant(0, "10.0.0.100");
    api.delete("first").published();

    advertise("2001:db8:b::/64");
    assertThat(api.status("both")).containsExactly("10.0.0.100", "2001:db8:b::11");
    assertThat(api.status("pinned")).containsExactly("2001:db8:b::1a");
    grant(0, "10.0.0.53");
    assertThat(api.status("both")).containsExactly("10.0.0.53", "2001:db8:b::11");
    assertThat(api.published()).hasSize(3).allMatch(event -> event.startsWith("AddressRenumbered"));
  }

  @Test
  void preferDualStack_doesNotWaitForTheSecondFamily() {
    apply(service("a").dual(IpFamilyPolicy.PREFER_DUAL_STACK));
    grant(0, "10.0.0.100");
    assertThat(api.status("a")).containsExactly("10.0.0.100");

    advertise("2001:db8:a::/64");
    assertThat(api.status("a")).containsExactly("10.0.0.100", "2001:db8:a::10");
  }

  @Test
  void expiredLease_staysUntilAnotherHostHasItsAddress() {
    apply(service("a"));
    grant(0, "10.0.0.100");
    var address = IpAddress.parse("10.0.0.100");
    assertThat(tracker.isExpired(address, time)).isFalse();
    passMinutes(60);
    assertThat(tracker.isExpired(address, time)).isTrue();
    assertThat(api.status("a")).containsExactly("10.0.0.100");

    occupied = Set.of(address);
    apply();
    assertThat(api.status("a")).isEmpty();
    grant(0, "10.0.0.101");
    assertThat(api.status("a")).containsExactly("10.0.0.101");
  }

  @ParameterizedTest
  @CsvSource({
    "10.0.0.11/32, 10.0.0.0/24",
    "10.9.0.11/24, 10.0.0.0/24",
    "10.0.0.11/22, 10.0.0.0/22"
  })
  void speakerWithAnotherSubnet_invalidatesNoLease(String address, String subnet) {
    apply(service("a"));
    grant(0, "10.0.0.100");
    nodeAddress = Cidr.parse(address);
    apply();

    assertThat(api.status("a")).containsExactly("10.0.0.100");
    assertThat(tracker.demand().dhcp().get(0).subnet()).hasToString(subnet);
  }

  @Test
  void fixedRangeInThePrefix_isLeftOut() {
    api.pools(LAN, Pools.manual(Pools.pool("spare", "2001:db8:a::10/127")));
    advertise("2001:db8:a::/64");
    apply(service("a").ipv6());

    assertThat(api.status("a")).containsExactly("2001:db8:a::12");
  }

  @Test
  void fixedPools_askNothingOfTheSpeakers() {
    api.pools(Pools.pool("spare", "10.0.0.200/30"));
    apply(service("a"));

    assertThat(tracker.demand()).isEqualTo(PoolDemand.NONE);
  }

  @ParameterizedTest(name = "after {0} minutes")
  @ValueSource(ints = {1, 60})
  void sharingServices_returnInTheOtherOrder_underTheSameMacAddress(int minutes) {
    apply(service("dns").sharing("key").ports(53));
    grant(0, "10.0.0.53");
    api.delete("dns");
    passMinutes(minutes);

    apply(service("admin").sharing("key").ports(80), service("dns").sharing("key").ports(53));

    assertThat(leases())
        .extracting(lease -> lease.mac().toString())
        .containsExactly("92:94:b0:35:6a:3a");
    grant(0, "10.0.0.53");
    assertThat(List.of(api.status("admin"), api.status("dns"))).containsOnly(List.of("10.0.0.53"));
  }

  @Test
  void sharedLeaseOfTheLastRelease_keepsTheMacAddressOfItsFirstService() {
    String status =
        """
        {"subnet": "10.0.0.0/24", "leases": [{"service": "default/web", "mac": "5a:ed:16:c6:1d:13", "revision": 7, "node": "n1",
         "address": "10.0.0.53", "server": "10.0.0.1", "serverMAC": "02:00:00:00:00:01", "expires": "1970-01-02T00:00:00Z", "seconds": 86400}]}
        """;
    api.pools(LAN.with(List.of(), NETWORK.withState(NetworkStateJson.read(Json.parse(status)))));

    apply(service("web").sharing("key"));

    assertThat(api.status("web")).containsExactly("10.0.0.53");
    assertThat(leases())
        .extracting(lease -> lease.mac().toString())
        .containsExactly("5a:ed:16:c6:1d:13");
  }

  @ParameterizedTest
  @EnumSource(names = {"REQUIRE_DUAL_STACK", "PREFER_DUAL_STACK"})
  void lostLease_leavesTheIpv6Address(IpFamilyPolicy policy) {
    advertise("2001:db8:a::/64");
    apply(service("first").ipv6());
    apply(service("a").dual(policy));
    grant(0, "10.0.0.100");
    api.delete("first");

    occupied = Set.of(IpAddress.parse("10.0.0.100"));
    apply();
    assertThat(api.status("a")).containsExactly("2001:db8:a::11");

    grant(0, "10.0.0.101");
    assertThat(api.status("a")).containsExactlyInAnyOrder("10.0.0.101", "2001:db8:a::11");
  }

  @Test
  void dualStackService_canAskForItsSuffixAlone() {
    apply(service("a").dual(IpFamilyPolicy.REQUIRE_DUAL_STACK).loadBalancerIp("::1a"));
    advertise("2001:db8:a::/64");
    grant(0, "10.0.0.100");

    assertThat(api.status("a")).containsExactly("10.0.0.100", "2001:db8:a::1a");
    assertThat(api.events).noneMatch(event -> event.type() == Event.Type.WARNING);
  }

  private List<DhcpLease> leases() {
    return tracker.demand().dhcp().get(0).leases();
  }

  private void grant(int lease, String address) {
    var grant =
        new DhcpLease.Grant(
            IpAddress.parse("10.0.0.1"), MacAddress.ZERO, time.plusSeconds(120), 120);
    granted.add(leases().get(lease).granted(IpAddress.parse(address), grant, "n1"));
    apply();
  }

  private void advertise(String prefix) {
    seen = List.of(new ObservedPrefix(Cidr.parse(prefix), MacAddress.ZERO, 0, true, true));
    apply();
  }

  private void passMinutes(int minutes) {
    apply();
    time = time.plus(Duration.ofMinutes(minutes));
    apply();
  }

  /** Applies Services, and runs enough passes for everything to settle. */
  private void apply(ServiceBuilder... services) {
    api.apply(services);
    var link = new Link("eth0", 1, MacAddress.ZERO, true, true, List.of(nodeAddress));
    var speaker = new SpeakerReport("n1", SHARD, List.of(link), false);
    for (int pass = 0; pass < 3; pass++) {
      ClusterSnapshot snapshot = api.snapshot().withNodes(Map.of("n1", NODE));
      var report = new PoolReport(SHARD, List.of(), granted, Map.of("", seen));
      tracker.update(
          snapshot,
          new PoolFacts(
              List.of(speaker),
              List.of(report),
              occupied,
              pool -> Allocation.holders(snapshot, pool, Optional.empty()),
              time),
          true);
      api.decide(tracker.resolve(snapshot)).forEach(api::write);
      tracker.adjustLeases(
          api.waitingForLeases,
          () -> api.announced.values().stream().flatMap(List::stream).collect(Collectors.toSet()),
          time,
          time.toEpochMilli() * 1_000_000);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "::11"})
  void ipv6Service_beforeAPrefixIsKnown_isToldToWait(String requested) {
    apply(service("a").ipv6().loadBalancerIp(requested));

    assertThat(api.published())
        .singleElement()
        .asString()
        .contains("WaitingForNetwork", "waits for a router to advertise an IPv6 prefix");
  }

  @Test
  void servicesThatShareAKey_allLearnWhatTheyWaitFor() {
    apply(service("a").sharing("key").ports(80), service("b").sharing("key").ports(81));

    assertThat(api.reasons.values())
        .hasSize(2)
        .allMatch(why -> why.fix().contains("a DHCP server with free addresses"));
  }
}
