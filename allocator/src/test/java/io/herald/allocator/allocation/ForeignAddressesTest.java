package io.herald.allocator.allocation;

import static io.herald.model.testing.Pools.forNamespaces;
import static io.herald.model.testing.Pools.permissive;
import static io.herald.model.testing.Pools.pool;
import static io.herald.model.testing.Pools.reserved;
import static io.herald.model.testing.ServiceBuilder.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.snapshot.Service;
import io.herald.model.testing.ServiceBuilder;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests addresses that a Service got from another source and wants announced. */
class ForeignAddressesTest {

  private final Apiserver api = Apiserver.with(permissive(pool("lan", "10.0.0.1-10.0.0.4")));

  private static ServiceBuilder gateway(String name, String... addresses) {
    return service(name).loadBalancerClass("gateway.example/nginx").ingress(addresses);
  }

  private static ServiceBuilder clusterIp(String name) {
    return service(name).noLoadBalancer();
  }

  static List<Arguments> requests() {
    return List.of(
        Arguments.of(gateway("s", "10.0.0.1"), List.of()),
        Arguments.of(gateway("s", "10.0.0.1").announcingForeign(), List.of("10.0.0.1")),
        Arguments.of(
            gateway("s", "10.0.0.1").externalIps("10.0.0.2"), List.of("10.0.0.1", "10.0.0.2")),
        Arguments.of(clusterIp("s").externalIps("10.0.0.1"), List.of("10.0.0.1")),
        Arguments.of(
            clusterIp("s")
                .externalIps("10.0.0.1")
                .annotation("herald.io/announce-foreign", "false"),
            List.of()),
        Arguments.of(clusterIp("s").announcingForeign(), List.of()),
        // Envoy Gateway does this: one address comes from Herald and one from the Gateway.
        Arguments.of(service("s").externalIps("10.0.0.3"), List.of("10.0.0.1", "10.0.0.3")));
  }

  @ParameterizedTest
  @MethodSource("requests")
  void foreignAddresses_areAnnouncedOnlyOnRequest(ServiceBuilder service, List<String> announced) {
    List<String> before = service.build().ingress().stream().map(IpAddress::toString).toList();
    api.apply(service).reconcile();
    assertThat(api.announced("s")).isEqualTo(announced);
    if (!Allocation.isOurs(api.get("s"), api.settings.loadBalancerClass())) {
      assertThat(api.status("s")).as("is never written").isEqualTo(before);
    }
    api.published();
    assertThat(api.reconcile()).isZero();
    assertThat(api.restart().reconcile()).isZero();
    assertThat(api.announced("s")).isEqualTo(announced);
    assertThat(api.published()).isEmpty();
  }

  static List<Arguments> refusals() {
    return List.of(
        Arguments.of(
            clusterIp("s").externalIps("192.0.2.1"),
            "Herald does not announce 192.0.2.1: [\"192.0.2.1\"] is not allowed in config; add it"
                + " to an IPAddressPool"),
        Arguments.of(
            clusterIp("s").externalIps("10.9.0.1"),
            "Herald does not announce 10.9.0.1: pool other not compatible for ip assignment; its"
                + " spec.serviceAllocation does not allow this Service's namespace or labels; let"
                + " spec.serviceAllocation of that pool allow this Service"),
        Arguments.of(
            gateway("s", "10.0.0.1").announcingForeign(),
            "Herald does not announce 10.0.0.1: can't change sharing key for \"default/s\", address"
                + " also in use by default/holder; this Service has no annotation"
                + " metallb.io/allow-shared-ip; give both Services the same value, or ask for another address"
                + " than 10.0.0.1"),
        Arguments.of(
            clusterIp("s").externalIps("10.0.0.4"),
            "Herald does not announce 10.0.0.4: \"10.0.0.4\" is in use by another host on the"
                + " network with MAC 02:00:00:00:00:01; "
                + Occupant.PROBING
                + "; remove the address from that host, or give the Service another one"),
        Arguments.of(
            gateway("s", "10.0.0.2").annotation("herald.io/announce-foreign", "yes"),
            "metadata.annotations.herald.io/announce-foreign is \"yes\"; write \"true\", or remove"
                + " it"));
  }

  @ParameterizedTest
  @MethodSource("refusals")
  void forbiddenAddress_isRefusedWithTheFix(ServiceBuilder service, String message) {
    api.pools(
        permissive(pool("lan", "10.0.0.1-10.0.0.4")),
        reserved(pool("other", "10.9.0.1/32"), forNamespaces(1, "elsewhere")));
    api.settings =
        new AllocationSettings(
            Optional.empty(),
            "n1",
            Map.of(
                IpAddress.parse("10.0.0.4"),
                new Occupant(MacAddress.parse("02:00:00:00:00:01"), Optional.empty())));
    api.apply(service("holder").assigned("lan", "10.0.0.1"), service).reconcile();
    assertThat(api.announced("s")).isEmpty();
    assertThat(api.events)
        .extracting(event -> event.reason() + ": " + event.message())
        .containsExactly("ForeignAddressRefused: " + message);
    api.events.clear();
    api.reconcile();
    assertThat(api.events).as("said once").isEmpty();
  }

  /** The older Service gets the address, regardless of which is listed first. */
  @ParameterizedTest
  @CsvSource({"1, 2, a", "2, 1, b"})
  void twoServicesWithOneAddress_olderOneGetsIt(long a, long b, String winner) {
    api.apply(
            clusterIp("a").created(a).externalIps("10.0.0.1"),
            clusterIp("b").created(b).externalIps("10.0.0.1"))
        .reconcile();
    assertThat(api.announced).containsOnlyKeys(api.get(winner).key());
  }

  @Test
  void twoServicesWithOneAddressAndOneKey_shareIt() {
    api.apply(
            clusterIp("a").externalIps("10.0.0.1").sharing("k").ports(80),
            clusterIp("b").externalIps("10.0.0.1").sharing("k").ports(443))
        .reconcile();
    assertThat(api.announced).containsOnlyKeys(api.get("a").key(), api.get("b").key());
  }

  @Test
  void announcedOrNot_addressOfAnotherClass_isNeverAssigned() {
    api.apply(
            gateway("refused", "10.0.0.1", "10.9.0.1").announcingForeign(),
            gateway("silent", "10.0.0.2"),
            clusterIp("external").externalIps("10.0.0.3"),
            service("new"))
        .reconcile();
    assertThat(api.status("new")).containsExactly("10.0.0.4");
  }

  /** This is how users of externalIPs migrate to a load balancer without an outage. */
  @Test
  void externalIpThatTheServiceLaterRequests_staysAnnouncedThroughout() {
    api.apply(clusterIp("s").externalIps("10.0.0.3")).reconcile();
    api.apply(service("s").externalIps("10.0.0.3").loadBalancerIp("10.0.0.3"));
    var writes = api.decide();
    assertThat(api.announced("s")).containsExactly("10.0.0.3");
    assertThat(writes).hasSize(1);
    api.decide();
    assertThat(api.announced("s")).as("under way").containsExactly("10.0.0.3");
    api.write(writes.get(0));
    api.apply(api.edit("s").externalIps().withoutAnnotation("herald.io/announce-foreign"));
    assertThat(api.reconcile()).isZero();
    assertThat(api.announced("s")).containsExactly("10.0.0.3");
  }

  @Test
  void olderServiceThatNamesTheAddressLater_doesNotTakeIt_evenInANewTerm() {
    api.apply(
            clusterIp("old").created(1).ports(80),
            clusterIp("new").created(2).ports(443).externalIps("10.0.0.1"))
        .reconcile();
    api.apply(api.edit("old").externalIps("10.0.0.1")).reconcile();
    assertThat(api.announced).containsOnlyKeys(api.get("new").key());

    var planned =
        new Assignment(
            IpAddress.parse("10.0.0.1"),
            new TreeSet<>(api.announced.keySet()),
            List.of(),
            1,
            false);
    api.state =
        AllocationState.fromPlan(Plan.of(new PlanVersion(1, 1), List.of(planned), List.of()));
    api.reconcile();
    assertThat(api.announced).containsOnlyKeys(api.get("new").key());
  }

  /** Placement lets only the node that has the address announce it. */
  @Test
  void mainAddressOfANode_isAnnounced() {
    api.settings =
        new AllocationSettings(
            Optional.empty(),
            "n1",
            Map.of(IpAddress.parse("10.0.0.4"), new Occupant(Optional.empty(), Optional.of("n2"))));
    api.apply(clusterIp("s").externalIps("10.0.0.4")).reconcile();
    assertThat(api.announced("s")).containsExactly("10.0.0.4");
  }

  @Test
  void addressOfAnotherClass_cannotBeTakenAsAnExternalIp() {
    api.apply(gateway("owner", "10.0.0.1"), clusterIp("s").externalIps("10.0.0.1", "192.0.2.1"))
        .reconcile();

    assertThat(api.announced).isEmpty();
    assertThat(api.foreignRefused.get(api.get("s").key()))
        .contains("not announce 10.0.0.1", "not announce 192.0.2.1");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void externalIpsBeyondTheLimit_areReported(int excess) {
    String[] addresses =
        IntStream.rangeClosed(1, Service.MAX_EXTERNAL_IPS + excess)
            .mapToObj(i -> "10.0.0." + i)
            .toArray(String[]::new);

    api.pools(permissive(pool("lan", "10.0.0.0/24")))
        .apply(clusterIp("s").externalIps(addresses))
        .reconcile();

    assertThat(api.announced("s")).hasSize(Service.MAX_EXTERNAL_IPS);
    assertThat(api.foreignRefused).hasSize(excess);
  }
}
