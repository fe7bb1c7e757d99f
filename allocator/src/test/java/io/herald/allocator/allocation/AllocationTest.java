package io.herald.allocator.allocation;

import static io.herald.model.testing.Pools.avoidingBuggy;
import static io.herald.model.testing.Pools.forNamespaces;
import static io.herald.model.testing.Pools.forNamespacesWith;
import static io.herald.model.testing.Pools.forServicesWith;
import static io.herald.model.testing.Pools.manual;
import static io.herald.model.testing.Pools.pool;
import static io.herald.model.testing.Pools.reserved;
import static io.herald.model.testing.ServiceBuilder.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.api.Event;
import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;
import io.herald.model.snapshot.ServiceAnnotation;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests which address a Service gets, according to contract.md 2.2 and 2.3, and what is reported
 * about it.
 */
class AllocationTest {

  private static final String AUTOMATIC = "192.168.1.210-192.168.1.220";

  @Test
  void plainService_onePool_getsFirstAddress() {
    Apiserver api = Apiserver.with(pool("default", AUTOMATIC)).apply(service("nginx"));
    assertThat(api.reconcile()).isEqualTo(1);
    assertThat(api.status("nginx")).containsExactly("192.168.1.210");
    assertThat(api.get("nginx").annotations())
        .containsEntry("metallb.io/ip-allocated-from-pool", "default");
    Event event = api.events.get(0);
    assertThat(event.type()).isEqualTo(Event.Type.NORMAL);
    assertThat(event.component()).isEqualTo("herald-allocator");
    assertThat(event.node()).isEqualTo("n1");
    assertThat(event.regarding().toString()).isEqualTo("Service default/nginx");
    assertThat(api.published()).containsExactly("IPAllocated: Assigned IP [\"192.168.1.210\"]");
  }

  @Test
  void assignedService_reconciledAgain_nothingHappens() {
    Apiserver api = Apiserver.with(pool("default", AUTOMATIC)).apply(service("nginx"));
    api.reconcile();
    api.published();
    assertThat(api.reconcile()).isZero();
    assertThat(api.restart().reconcile()).isZero();
    assertThat(api.published()).isEmpty();
  }

  @Test
  void addressInAStatus_isAdoptedOnce_andANewlyAssignedOneIsNot() {
    Apiserver api =
        Apiserver.with(pool("default", AUTOMATIC))
            .apply(service("old").assigned("default", "192.168.1.215"), service("new"));
    api.reconcile();
    assertThat(api.adopted).containsExactly(IpAddress.parse("192.168.1.215"));
    api.reconcile();
    assertThat(api.adopted).isEmpty();
    api.restart().reconcile();
    assertThat(api.adopted).hasSize(2);
  }

  @Test
  void noConfiguration_services_areUntouched() {
    Apiserver api =
        new Apiserver()
            .apply(service("a"), service("b").assigned("gone", "1.2.3.4"))
            .apply(service("c").noLoadBalancer().ingress("1.2.3.5"));
    assertThat(api.reconcile()).isZero();
    assertThat(api.published()).isEmpty();
    assertThat(api.held).containsOnlyKeys(api.get("b").key());
  }

  @Test
  void unassigned_several_olderFirstThenByName() {
    Apiserver api =
        Apiserver.with(pool("p", "10.0.0.1-10.0.0.9"))
            .apply(
                service("young").created(9),
                service("z").created(5),
                service("b").created(7),
                service("a").created(7));
    api.reconcile();
    assertThat(api.status("z")).containsExactly("10.0.0.1");
    assertThat(api.status("a")).containsExactly("10.0.0.2");
    assertThat(api.status("b")).containsExactly("10.0.0.3");
    assertThat(api.status("young")).containsExactly("10.0.0.4");
  }

  @Test
  void poolExhausted_service_failsOnceAndGetsTheFreedAddress() {
    Apiserver api =
        Apiserver.with(pool("p", "10.0.0.1/32")).apply(service("a"), service("b").created(1));
    api.reconcile();
    assertThat(api.published())
        .containsExactly(
            "IPAllocated: Assigned IP [\"10.0.0.1\"]",
            "AllocationFailed: Failed to allocate IP for \"default/b\": no available IPs");
    api.reconcile();
    assertThat(api.published()).isEmpty();
    assertThat(api.unassigned).containsEntry(api.get("b").key(), "no available IPs");
    api.delete("a").reconcile();
    assertThat(api.status("b")).containsExactly("10.0.0.1");
    assertThat(api.published()).containsExactly("IPAllocated: Assigned IP [\"10.0.0.1\"]");
    assertThat(api.unassigned).isEmpty();
  }

  @Test
  void failure_recursAfterRecovery_isReportedAgain() {
    Apiserver api = Apiserver.with(pool("p", "10.0.0.1/32")).apply(service("a"), service("b"));
    api.reconcile();
    api.delete("a").reconcile();
    api.published();
    api.pools(pool("q", "10.1.0.1/32"));
    api.apply(service("c").assigned("q", "10.1.0.1"));
    api.reconcile();
    assertThat(api.published())
        .containsExactly(
            "ClearAssignment: current IP for \"default/b\" not allowed by config, will attempt for"
                + " new IP assignment: [\"10.0.0.1\"] is not allowed in config",
            "AllocationFailed: Failed to allocate IP for \"default/b\": no available IPs");
    assertThat(api.status("b")).isEmpty();
    assertThat(api.get("b").annotations()).containsOnlyKeys("allocator.herald.io/last-addresses");
  }

  @Test
  void pools_listedInAnyOrder_areTriedByName() {
    Apiserver api =
        Apiserver.with(pool("b", "10.0.2.1/32"), pool("a", "10.0.1.1/32"))
            .apply(service("s"), service("t").created(1));
    api.reconcile();
    assertThat(api.status("s")).containsExactly("10.0.1.1");
    assertThat(api.status("t")).containsExactly("10.0.2.1");
  }

  @Test
  void manualPool_notRequested_isNotUsed() {
    Apiserver api =
        Apiserver.with(manual(pool("p", "10.0.0.0/24")))
            .apply(
                service("any"),
                service("ip").loadBalancerIp("10.0.0.7"),
                service("pool").annotation("metallb.io/address-pool", "p"));
    api.reconcile();
    assertThat(api.status("any")).isEmpty();
    assertThat(api.status("ip")).containsExactly("10.0.0.7");
    assertThat(api.status("pool")).containsExactly("10.0.0.0");
  }

  @Test
  void rangesOfPool_inListedOrder_areUsedUp() {
    Apiserver api =
        Apiserver.with(pool("p", "10.0.9.1/32", "10.0.0.1-10.0.0.2"))
            .apply(service("a"), service("b"), service("c"));
    api.reconcile();
    assertThat(api.status("a")).containsExactly("10.0.9.1");
    assertThat(api.status("b")).containsExactly("10.0.0.1");
    assertThat(api.status("c")).containsExactly("10.0.0.2");
  }

  @Test
  void subnetAddresses_byDefault_areAssigned() {
    Apiserver api =
        Apiserver.with(pool("p", "10.0.0.0/31", "1000::/64"))
            .apply(service("v4"), service("v6").ipv6());
    api.reconcile();
    assertThat(api.status("v4")).containsExactly("10.0.0.0");
    assertThat(api.status("v6")).containsExactly("1000::");
  }

  @Test
  void avoidBuggyIps_ipv4EndingIn0Or255_areSkippedRefusedAndRevoked() {
    Apiserver api =
        Apiserver.with(avoidingBuggy(pool("p", "10.0.0.255-10.0.1.1", "1000::/120")))
            .apply(
                service("a"),
                service("asks").loadBalancerIp("10.0.1.0"),
                service("had").assigned("p", "10.0.0.255"),
                service("v6").ipv6());
    api.reconcile();
    assertThat(api.status("a")).containsExactly("10.0.1.1");
    assertThat(api.status("asks")).isEmpty();
    assertThat(api.status("had")).isEmpty();
    assertThat(api.status("v6")).containsExactly("1000::");
    assertThat(api.published())
        .contains(
            "AllocationFailed: Failed to allocate IP for \"default/asks\": [\"10.0.1.0\"] is not"
                + " allowed in config");
  }

  @Test
  void refusal_namesTheFixAfterTheTextThatAlertsMatch() {
    Apiserver api =
        Apiserver.with(pool("p", "10.0.0.1-10.0.0.1"))
            .apply(
                service("first").loadBalancerIp("10.0.0.1"),
                service("taken").loadBalancerIp("10.0.0.1"),
                service("outside").loadBalancerIp("9.9.9.9"),
                service("lost").annotation("metallb.io/address-pool", "q"));
    api.reconcile();
    assertThat(api.events.stream().map(Event::message))
        .contains(
            "Failed to allocate IP for \"default/outside\": [\"9.9.9.9\"] is not allowed in config;"
                + " add it to a pool, or ask for an address of a pool in spec.loadBalancerIP or"
                + " metallb.io/loadBalancerIPs",
            "Failed to allocate IP for \"default/lost\": unknown pool \"q\"; correct the annotation"
                + " metallb.io/address-pool, or create the pool in the namespace herald-system; pools in other"
                + " namespaces are ignored",
            "Failed to allocate IP for \"default/taken\": can't change sharing key for"
                + " \"default/taken\", address also in use by default/first; this Service has no"
                + " annotation metallb.io/allow-shared-ip; give both Services the same value, or ask for"
                + " another address than 10.0.0.1");
  }

  @ParameterizedTest
  @CsvSource({
    "0.0.0.0, stands for",
    "127.0.0.1, loopback",
    "224.0.0.5, multicast",
    "255.255.255.255, broadcast",
    "::, stands for",
    "::1, loopback",
    "ff02::1, multicast",
    "fe80::1, link-local"
  })
  void requestedAddress_invalidForAnyHost_advisesRemovingTheField(String address, String why) {
    Apiserver api =
        Apiserver.with(pool("p", "10.0.0.0/24"))
            .apply(
                service("field").loadBalancerIp(address),
                service("old").annotation("metallb.universe.tf/loadBalancerIPs", address),
                service("has").assigned("p", "10.0.0.9").loadBalancerIp(address));
    api.reconcile();

    assertThat(api.status("field")).isEmpty();
    assertThat(api.status("has")).containsExactly("10.0.0.9");
    assertThat(api.events)
        .extracting(Event::message)
        .allSatisfy(message -> assertThat(message).contains("\"" + address + "\"", why))
        .anySatisfy(
            message ->
                assertThat(message)
                    .contains("; remove spec.loadBalancerIP, and the Service gets an address"))
        .anySatisfy(
            message ->
                assertThat(message)
                    .contains("; remove the annotation metallb.universe.tf/loadBalancerIPs, and"));
  }

  @Test
  void requestedAddress_fieldAndAnnotations_areHonored() {
    Apiserver api =
        Apiserver.with(pool("p", "10.0.0.0/24"))
            .apply(
                service("field").loadBalancerIp("10.0.0.5"),
                service("new").annotation("metallb.io/loadBalancerIPs", "10.0.0.6"),
                service("old").annotation("metallb.universe.tf/loadBalancerIPs", " 10.0.0.7 "),
                service("both")
                    .annotation("metallb.io/loadBalancerIPs", "10.0.0.8")
                    .annotation("metallb.universe.tf/loadBalancerIPs", "10.0.0.9"),
                service("emptied")
                    .annotation("metallb.io/loadBalancerIPs", "")
                    .annotation("metallb.universe.tf/loadBalancerIPs", "10.0.0.9"));
    api.reconcile();
    assertThat(api.status("field")).containsExactly("10.0.0.5");
    assertThat(api.status("new")).containsExactly("10.0.0.6");
    assertThat(api.status("old")).containsExactly("10.0.0.7");
    assertThat(api.status("both")).containsExactly("10.0.0.8");
    assertThat(api.status("emptied")).containsExactly("10.0.0.0");
  }

  @Test
  void requestedAddress_twoServices_olderKeepsAndOtherFailsUntilItIsFree() {
    Apiserver api =
        Apiserver.with(pool("p", "10.0.0.0/24"))
            .apply(
                service("second").created(2).loadBalancerIp("10.0.0.5"),
                service("first").created(1).loadBalancerIp("10.0.0.5"));
    api.reconcile();
    assertThat(api.status("first")).containsExactly("10.0.0.5");
    assertThat(api.status("second")).isEmpty();
    assertThat(api.published())
        .containsExactly(
            "IPAllocated: Assigned IP [\"10.0.0.5\"]",
            "AllocationFailed: Failed to allocate IP for \"default/second\": can't change sharing"
                + " key for \"default/second\", address also in use by default/first");
    api.apply(service("third").created(0).loadBalancerIp("10.0.0.5")).reconcile();
    assertThat(api.status("first")).containsExactly("10.0.0.5");
    api.delete("first").delete("third").reconcile();
    assertThat(api.status("second")).containsExactly("10.0.0.5");
  }

  @Test
  void requestedAddress_sameBatchAsOlderServiceWithoutRequest_isNotGivenToThatService() {
    Apiserver api =
        Apiserver.with(pool("p", "10.0.0.0/24"))
            .apply(service("old").created(1), service("new").created(2).loadBalancerIp("10.0.0.0"));
    api.reconcile();
    assertThat(api.status("new")).containsExactly("10.0.0.0");
    assertThat(api.status("old")).containsExactly("10.0.0.1");
  }

  @Test
  void requestedAddress_impossible_reportsWhy() {
    Apiserver api =
        Apiserver.with(
                pool("p", "10.0.0.0/24"),
                pool("q", "10.1.0.0/24", "fd00:1::/64"),
                reserved(pool("r", "10.2.0.0/24"), forNamespaces(0, "other")))
            .apply(
                service("outside").loadBalancerIp("9.9.9.9"),
                service("family").loadBalancerIp("fd00:1::1"),
                service("pool")
                    .loadBalancerIp("10.0.0.1")
                    .annotation("metallb.io/address-pool", "q"),
                service("namespace").loadBalancerIp("10.2.0.1"),
                service("text").loadBalancerIp("10.0.0"),
                service("list").annotation("metallb.io/loadBalancerIPs", "10.0.0.1,x"),
                service("two")
                    .annotation("metallb.io/loadBalancerIPs", "10.0.0.1")
                    .loadBalancerIp("10.0.0.2"));
    api.reconcile();
    assertThat(api.published())
        .containsExactlyInAnyOrder(
            "AllocationFailed: Failed to allocate IP for \"default/outside\": [\"9.9.9.9\"] is not"
                + " allowed in config",
            "AllocationFailed: Failed to allocate IP for \"default/family\": requested loadBalancer"
                + " IP(s) [\"fd00:1::1\"] does not match the ipFamily of the service",
            "AllocationFailed: Failed to allocate IP for \"default/pool\": requested loadBalancer"
                + " IP(s) [\"10.0.0.1\"] is not compatible with requested address pool q",
            "AllocationFailed: Failed to allocate IP for \"default/namespace\": pool r not"
                + " compatible for ip assignment",
            "LoadBalancerFailed: invalid requested loadbalancer IPs: invalid spec.loadBalancerIP"
                + " \"10.0.0\"",
            "LoadBalancerFailed: invalid requested loadbalancer IPs: invalid"
                + " metallb.io/loadBalancerIPs: \"10.0.0.1,x\"",
            "LoadBalancerFailed: invalid requested loadbalancer IPs: service can not have both"
                + " metallb.io/loadBalancerIPs and svc.Spec.LoadBalancerIP");
    assertThat(api.held).isEmpty();
  }

  @Test
  void requestedPool_unknownExhaustedOrClosed_reportsWhy() {
    Apiserver api =
        Apiserver.with(
                pool("empty", "10.0.0.1/32"),
                reserved(pool("r", "10.2.0.0/24"), forNamespaces(0, "other")))
            .apply(
                service("first"),
                service("unknown").annotation("metallb.io/address-pool", "nope"),
                service("full").created(1).annotation("metallb.io/address-pool", "empty"),
                service("v6").ipv6().annotation("metallb.universe.tf/address-pool", "empty"),
                service("closed").annotation("metallb.io/address-pool", "r"));
    api.reconcile();
    assertThat(api.unassigned.values())
        .containsExactlyInAnyOrder(
            "unknown pool \"nope\"",
            "no available IPs in pool \"empty\" for ipv4 IPFamily",
            "no available IPs in pool \"empty\" for ipv6 IPFamily",
            "pool r not compatible for ip assignment");
  }

  @Test
  void serviceAllocation_priorities_lowestFirstAndZeroLast() {
    Apiserver api =
        Apiserver.with(
                pool("any", "10.9.0.1/32"),
                reserved(pool("a-last", "10.0.0.1/32"), forNamespaces(0, "default")),
                reserved(pool("b-second", "10.0.0.2/32"), forServicesWith(20, "tier", "gold")),
                reserved(pool("c-first", "10.0.0.3/32"), forNamespaces(10, "default")),
                manual(reserved(pool("d-never", "10.0.0.4/32"), forNamespaces(1, "default"))),
                reserved(pool("e-other", "10.0.0.5/32"), forNamespaces(1, "other")))
            .apply(gold("s1"), gold("s2"), gold("s3"), gold("s4"), gold("s5"));
    api.reconcile();
    assertThat(api.status("s1")).containsExactly("10.0.0.3");
    assertThat(api.status("s2")).containsExactly("10.0.0.2");
    assertThat(api.status("s3")).containsExactly("10.0.0.1");
    assertThat(api.status("s4")).containsExactly("10.9.0.1");
    assertThat(api.status("s5")).isEmpty();
  }

  private static io.herald.model.testing.ServiceBuilder gold(String name) {
    return service(name).labels(Map.of("tier", "gold"));
  }

  @Test
  void serviceAllocation_namespaceAndServiceSelector_mustBothMatch() {
    var rule =
        new io.herald.model.config.ServiceAllocation(
            1,
            Set.of("team"),
            List.of(io.herald.model.testing.Pools.selector("kind", "prod")),
            List.of(io.herald.model.testing.Pools.selector("tier", "gold")));
    Apiserver api = Apiserver.with(reserved(pool("p", "10.0.0.0/24"), rule));
    api.namespaces.put("shop", Map.of("kind", "prod"));
    api.namespaces.put("team", Map.of());
    api.namespaces.put("dev", Map.of("kind", "dev"));
    api.apply(gold("team/a"), gold("shop/b"), gold("dev/c"), service("shop/d"));
    api.reconcile();
    assertThat(api.held.keySet()).extracting(Object::toString).contains("team/a", "shop/b");
    assertThat(api.held).hasSize(2);
  }

  @Test
  void namespaceSelector_matchingNoNamespace_closesThePool() {
    Apiserver api =
        Apiserver.with(reserved(pool("p", "10.0.0.0/24"), forNamespacesWith(1, "team", "none")))
            .apply(service("auto"), service("asks").loadBalancerIp("10.0.0.1"));
    api.namespaces.put("default", Map.of("team", "blue"));
    api.reconcile();
    assertThat(api.held).isEmpty();
    assertThat(api.unassigned.values())
        .containsExactlyInAnyOrder("no available IPs", "pool p not compatible for ip assignment");
  }

  @Test
  void betterPool_appearing_movesNothing() {
    Apiserver api = Apiserver.with(pool("z", "10.0.0.0/24")).apply(service("s"));
    api.reconcile();
    api.pools(
        pool("z", "10.0.0.0/24"), reserved(pool("a", "10.1.0.0/24"), forNamespaces(1, "default")));
    assertThat(api.reconcile()).isZero();
  }

  @Test
  void otherLoadBalancerClass_service_isUntouchedAndItsAddressAvoided() {
    Apiserver api =
        Apiserver.with(pool("p", "10.0.0.0/24"))
            .apply(
                service("foreign").loadBalancerClass("other").ingress("10.0.0.0"),
                service("ours").created(-1));
    api.reconcile();
    assertThat(api.status("foreign")).containsExactly("10.0.0.0");
    assertThat(api.get("foreign").annotations()).isEmpty();
    assertThat(api.status("ours")).containsExactly("10.0.0.1");
    assertThat(api.held).hasSize(1);
  }

  @Test
  void loadBalancerClassConfigured_onlyExactMatch_isServed() {
    Apiserver api =
        Apiserver.with(pool("p", "10.0.0.0/24"))
            .apply(
                service("plain").ingress("10.0.0.9"),
                service("ours").loadBalancerClass("herald"),
                service("other").loadBalancerClass("x"),
                service("clusterip").noLoadBalancer().ingress("10.0.0.8"));
    api.settings = new AllocationSettings(Optional.of("herald"), "n1", Map.of());
    assertThat(api.reconcile()).isEqualTo(1);
    assertThat(api.status("ours")).containsExactly("10.0.0.0");
    assertThat(api.status("plain")).containsExactly("10.0.0.9");
    assertThat(api.status("clusterip")).containsExactly("10.0.0.8");
  }

  @Test
  void quarantinedAddress_isNotAssigned_butAServiceWithANodesAddressKeepsIt() {
    Apiserver api =
        Apiserver.with(pool("p", "10.0.0.0/30"))
            .apply(
                service("auto"),
                service("asks").loadBalancerIp("10.0.0.0"),
                service("had").assigned("p", "10.0.0.1"));
    api.settings =
        new AllocationSettings(
            Optional.empty(),
            "n1",
            Map.of(
                IpAddress.parse("10.0.0.0"),
                new Occupant(new MacAddress(1), Optional.empty()),
                IpAddress.parse("10.0.0.1"),
                new Occupant(new MacAddress(2), Optional.of("n2"))));
    api.reconcile();
    assertThat(api.status("auto")).containsExactly("10.0.0.2");
    assertThat(api.status("had")).containsExactly("10.0.0.1");
    assertThat(api.status("asks")).isEmpty();
    assertThat(api.published())
        .contains(
            "NodeAddressInUse: \"10.0.0.1\" is in use by node \"n2\" with MAC 00:00:00:00:00:02 as its own address");
    assertThat(api.restart().reconcile()).isZero();
  }

  /** Programs such as keepalived put an address that they find in a status on an interface. */
  @Test
  void addressThatAProgramPutOnANode_holderKeepsItAndNoOtherServiceGetsIt() {
    Apiserver api =
        Apiserver.with(pool("p", "10.0.0.0/30"))
            .apply(
                service("had").assigned("p", "10.0.0.0"),
                service("auto").created(1),
                service("asks").loadBalancerIp("10.0.0.1"));
    Occupant program = new Occupant(Optional.empty(), Optional.of("n2"), true);
    api.settings =
        new AllocationSettings(
            Optional.empty(),
            "n1",
            Map.of(
                IpAddress.parse("10.0.0.0"), program,
                IpAddress.parse("10.0.0.1"), program));
    api.reconcile();
    assertThat(api.status("had")).containsExactly("10.0.0.0");
    assertThat(api.status("auto")).containsExactly("10.0.0.2");
    assertThat(api.status("asks")).isEmpty();
    assertThat(api.published())
        .contains(
            "AddressConflict: \"10.0.0.0\" is in use by node \"n2\" as well: some program has put"
                + " it on an interface");

    api.settings = new AllocationSettings(Optional.empty(), "n1", Map.of());
    api.reconcile();
    assertThat(api.status("asks")).containsExactly("10.0.0.1");
    assertThat(api.status("had")).containsExactly("10.0.0.0");
  }

  @Test
  void exhaustedPool_withAQuarantinedAddress_namesItsHolder() {
    Apiserver api = Apiserver.with(pool("p", "10.0.0.1/32")).apply(service("web"));
    api.settings =
        new AllocationSettings(
            Optional.empty(),
            "n1",
            Map.of(IpAddress.parse("10.0.0.1"), new Occupant(new MacAddress(1), Optional.empty())));
    api.reconcile();

    assertThat(api.events)
        .singleElement()
        .satisfies(
            event ->
                assertThat(event.message())
                    .contains("no available IPs")
                    .endsWith(
                        "; \"10.0.0.1\" is in use by another host on the network with MAC"
                            + " 00:00:00:00:00:01; "
                            + Occupant.PROBING));
  }

  @Test
  void deprecatedAnnotation_withTheFirstWrite_isReportedOnce() {
    Apiserver api =
        Apiserver.with(pool("p", "10.0.0.0/24"))
            .apply(
                service("new").annotation("metallb.universe.tf/address-pool", "p"),
                service("settled")
                    .assigned("p", "10.0.0.9")
                    .annotation("metallb.universe.tf/address-pool", "p"));
    api.reconcile();
    assertThat(api.published())
        .containsExactly(
            "IPAllocated: Assigned IP [\"10.0.0.0\"]",
            "deprecatedAnnotation: Service uses deprecated annotation"
                + " metallb.universe.tf/address-pool");
    api.reconcile();
    assertThat(api.published()).isEmpty();
  }

  @Test
  void foreignIngress_assignedService_isDroppedByOneWrite() {
    Apiserver api =
        Apiserver.with(pool("p", "10.0.0.0/24"))
            .apply(service("s").assigned("p", "10.0.0.3").foreignIngress());
    assertThat(api.reconcile()).isEqualTo(1);
    assertThat(api.status("s")).containsExactly("10.0.0.3");
    assertThat(api.published()).isEmpty();
    assertThat(api.reconcile()).isZero();
  }

  @Test
  void addressOfOlderRelease_withoutPoolAnnotation_keepsItAndGetsTheAnnotation() {
    Apiserver api =
        Apiserver.with(pool("p", "10.0.0.0/24")).apply(service("s").ingress("10.0.0.3"));
    assertThat(api.reconcile()).isEqualTo(1);
    assertThat(api.status("s")).containsExactly("10.0.0.3");
    assertThat(api.get("s").annotations())
        .containsEntry(ServiceAnnotation.ALLOCATED_FROM.key(), "p");
    assertThat(api.published()).isEmpty();
  }

  @Test
  void noPoolLeft_services_areClearedAndThatIsReported() {
    Apiserver api = Apiserver.with(pool("p", "10.0.0.0/24")).apply(service("s"));
    api.reconcile();
    api.published();
    api.pools().reconcile();
    assertThat(api.status("s")).isEmpty();
    assertThat(api.published()).hasSize(2).last().asString().endsWith("no available IPs");
  }

  @Test
  void serviceWithoutClusterIp_withAddress_isClearedSilently() {
    Apiserver api =
        Apiserver.with(pool("p", "10.0.0.0/24"))
            .apply(service("s").clusterIps().assigned("p", "10.0.0.1"));
    assertThat(api.reconcile()).isEqualTo(1);
    assertThat(api.status("s")).isEmpty();
    assertThat(api.published()).isEmpty();
  }

  @Test
  void hugePools_ofEitherFamily_costNothing() {
    Apiserver api =
        Apiserver.with(pool("all4", "0.0.0.0/0"), pool("all6", "::/0"))
            .apply(service("v4"), service("v6").ipv6(), service("w6").ipv6());
    api.reconcile();
    assertThat(api.status("v4")).containsExactly("0.0.0.0");
    assertThat(api.status("v6")).containsExactly("::");
    assertThat(api.status("w6")).containsExactly("::1");
  }

  @Test
  void addressOfAnotherHost_isAwaited_onlyOnRequestOrIfThePoolIsFull() {
    IpAddress taken = IpAddress.parse("10.0.0.1");
    Apiserver api = Apiserver.with(pool("p", "10.0.0.1-10.0.0.2")).apply(service("first"));
    api.settings =
        new AllocationSettings(
            Optional.empty(),
            "n1",
            Map.of(taken, new Occupant(new MacAddress(1), Optional.empty())));
    api.reconcile();
    assertThat(api.awaited).isEmpty();

    api.apply(service("second")).reconcile();
    assertThat(api.awaited).containsExactly(taken);

    api.delete("second")
        .delete("first")
        .apply(service("asks").loadBalancerIp("10.0.0.1"))
        .reconcile();
    assertThat(api.awaited).containsExactly(taken);
  }
}
