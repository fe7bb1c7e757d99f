package io.herald.allocator.allocation;

import static io.herald.model.testing.Pools.permissive;
import static io.herald.model.testing.Pools.pool;
import static io.herald.model.testing.ServiceBuilder.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;
import io.herald.model.snapshot.IpFamilyPolicy;
import io.herald.model.testing.ServiceBuilder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests several addresses of one family, requested with {@code herald.io/addresses}. */
class AdditionalAddressesTest {

  private final Apiserver api =
      Apiserver.with(permissive(pool("lan", "10.0.0.1-10.0.0.6", "fd00::1-fd00::6")));

  private static ServiceBuilder wanting(String name, Object number) {
    return service(name).annotation("herald.io/addresses", number.toString());
  }

  private static ServiceBuilder naming(String name, int number, String addresses) {
    return wanting(name, number).annotation("metallb.io/loadBalancerIPs", addresses);
  }

  private void settings(String... occupied) {
    Map<IpAddress, Occupant> quarantined = new HashMap<>();
    for (String address : occupied) {
      quarantined.put(IpAddress.parse(address), new Occupant(new MacAddress(1), Optional.empty()));
    }
    api.settings = new AllocationSettings(Optional.empty(), "n1", quarantined);
  }

  static List<Arguments> wishes() {
    return List.of(
        Arguments.of(wanting("s", 1), "10.0.0.1"),
        Arguments.of(wanting("s", 3), "10.0.0.1 10.0.0.2 10.0.0.3"),
        Arguments.of(wanting("s", " 2 "), "10.0.0.1 10.0.0.2"),
        Arguments.of(wanting("s", 2).ipv6(), "fd00::1 fd00::2"),
        Arguments.of(
            wanting("s", 2).dual(IpFamilyPolicy.REQUIRE_DUAL_STACK),
            "10.0.0.1 fd00::1 10.0.0.2 fd00::2"),
        Arguments.of(wanting("s", 2).loadBalancerIp("10.0.0.5"), "10.0.0.5 10.0.0.1"),
        Arguments.of(
            wanting("s", 2)
                .dual(IpFamilyPolicy.PREFER_DUAL_STACK)
                .annotation("metallb.io/loadBalancerIPs", "fd00::4,10.0.0.4"),
            "fd00::4 10.0.0.4 10.0.0.1 fd00::1"),
        Arguments.of(naming("s", 3, "10.0.0.6,10.0.0.4,10.0.0.5"), "10.0.0.6 10.0.0.4 10.0.0.5"),
        Arguments.of(naming("s", 3, "10.0.0.6,10.0.0.4"), "10.0.0.6 10.0.0.4 10.0.0.1"),
        Arguments.of(
            naming("s", 2, "10.0.0.6,10.0.0.4,fd00::3").dual(IpFamilyPolicy.REQUIRE_DUAL_STACK),
            "10.0.0.6 fd00::3 10.0.0.4 fd00::1"),
        Arguments.of(
            wanting("s", 2).annotation("metallb.io/address-pool", "other"), "10.1.0.1 10.1.0.2"));
  }

  @ParameterizedTest
  @MethodSource("wishes")
  void newService_getsThemAllWithOneWrite_andKeepsThem(ServiceBuilder service, String addresses) {
    api.pools(
        permissive(pool("lan", "10.0.0.1-10.0.0.6", "fd00::1-fd00::6")),
        permissive(pool("other", "10.1.0.1-10.1.0.2")));
    api.apply(service);
    assertThat(api.reconcile()).isEqualTo(1);
    assertThat(String.join(" ", api.status("s"))).isEqualTo(addresses);
    api.published();
    assertThat(api.reconcile()).isZero();
    assertThat(api.restart().reconcile()).isZero();
    assertThat(api.published()).isEmpty();
    assertThat(api.adopted).hasSize(addresses.split(" ").length);
  }

  /**
   * A Service keeps its addresses when it requests more, and loses the last ones when it requests
   * fewer.
   */
  @ParameterizedTest
  @CsvSource({
    "3, 10.0.0.4 10.0.0.1 10.0.0.2",
    "2, 10.0.0.4 10.0.0.1",
    "1, 10.0.0.4",
    "'', 10.0.0.4",
    "nonsense, 10.0.0.4 10.0.0.1",
    "17, 10.0.0.4 10.0.0.1",
    "0, 10.0.0.4 10.0.0.1"
  })
  void numberChanged_firstAddressesStay(String number, String addresses) {
    for (boolean restarts : List.of(false, true)) {
      api.apply(wanting("s", 2).assigned("lan", "10.0.0.4")).reconcile();
      assertThat(api.status("s")).containsExactly("10.0.0.4", "10.0.0.1");
      api.apply(api.edit("s").annotation("herald.io/addresses", number));
      if (restarts) {
        api.restart();
      }
      api.reconcile();
      assertThat(String.join(" ", api.status("s"))).isEqualTo(addresses);
      assertThat(api.reconcile()).isZero();
    }
  }

  @Test
  void releasedAddresses_areAssignedToOtherServices() {
    api.apply(wanting("s", 6), service("t").created(1)).reconcile();
    assertThat(api.status("t")).as("the only one comes before the sixth").hasSize(1);
    assertThat(api.status("s")).hasSize(5);
    api.apply(api.edit("s").withoutAnnotation("herald.io/addresses"), service("u")).reconcile();
    api.reconcile();
    assertThat(api.status("s")).containsExactly("10.0.0.1");
    assertThat(api.status("u")).hasSize(1);
  }

  static List<Arguments> messages() {
    String field = "metadata.annotations.herald.io/addresses ";
    return List.of(
        Arguments.of(
            wanting("s", 9),
            field
                + "asks for 9 addresses, and the Service has 6 of IPv4; add addresses to pool"
                + " \"lan\", or ask for fewer"),
        Arguments.of(
            wanting("s", "two"),
            field + "is \"two\"; write how many addresses the Service is to have, 1 to 16"));
  }

  @ParameterizedTest
  @MethodSource("messages")
  void unsatisfiedRequest_isReportedOnceWithTheFix(ServiceBuilder service, String why) {
    api.apply(service).reconcile();
    assertThat(api.status("s")).isNotEmpty();
    assertThat(api.events)
        .filteredOn(event -> !event.reason().equals("IPAllocated"))
        .extracting(event -> event.reason() + ": " + event.message())
        .containsExactly("AdditionalAssignFailed: " + why);
    api.events.clear();
    api.reconcile();
    assertThat(api.events).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "10.0.0.1, 10.0.0.2 10.0.0.3 10.0.0.4",
    "10.0.0.2, 10.0.0.1 10.0.0.3 10.0.0.4",
    "10.0.0.5, 10.0.0.1 10.0.0.2 10.0.0.3"
  })
  void oneIsLost_theOthersStay(String lost, String addresses) {
    api.apply(wanting("s", 3)).reconcile();
    api.published();
    settings(lost);
    api.reconcile();
    assertThat(String.join(" ", api.status("s"))).isEqualTo(addresses);
    assertThat(api.published())
        .filteredOn(said -> said.startsWith("ClearAssignment"))
        .hasSize(lost.equals("10.0.0.5") ? 0 : 1)
        .allMatch(said -> said.contains("\"" + lost + "\" is in use by another host"));
  }

  @Test
  void anotherAddressRequested_isAddedBeforeTheExistingOnes() {
    api.apply(wanting("s", 3)).reconcile();
    api.apply(api.edit("s").loadBalancerIp("10.0.0.3"));
    assertThat(api.reconcile()).as("it has that").isZero();
    api.apply(api.edit("s").loadBalancerIp("10.0.0.6")).reconcile();
    assertThat(api.status("s")).containsExactly("10.0.0.6", "10.0.0.1", "10.0.0.2");
  }

  @Test
  void anotherAddressRequested_theOldOneIsKeptToo() {
    api.apply(wanting("s", 1).assigned("lan", "10.0.0.5")).reconcile();
    api.apply(api.edit("s").loadBalancerIp("10.0.0.6").annotation("herald.io/addresses", "2"));
    api.reconcile();
    assertThat(api.status("s")).containsExactly("10.0.0.6", "10.0.0.5");
  }

  @Test
  void sharedAddresses_areAllShared() {
    api.apply(wanting("a", 2).sharing("k").ports(80), wanting("b", 2).sharing("k").ports(443))
        .reconcile();
    api.apply(wanting("c", 2).sharing("k").ports(443)).reconcile();
    assertThat(api.status("a")).containsExactly("10.0.0.1", "10.0.0.2");
    assertThat(api.status("b")).containsExactly("10.0.0.1", "10.0.0.2");
    assertThat(api.status("c")).containsExactly("10.0.0.3", "10.0.0.4");
  }

  /** Two statuses can name one address after Services are restored from a backup. */
  @Test
  void twoStatusesNameOneAddress_serviceWithNoOtherAddressKeepsIt() {
    api.apply(
            wanting("s", 2).assigned("lan", "10.0.0.1", "10.0.0.2"),
            service("t").created(9).assigned("lan", "10.0.0.2"))
        .reconcile();
    assertThat(api.status("t")).containsExactly("10.0.0.2");
    assertThat(api.status("s")).containsExactly("10.0.0.1", "10.0.0.3");
  }

  @Test
  void namedAddresses_havePriorityOverAnOlderServiceThatAcceptsAny() {
    api.apply(service("any"), naming("s", 2, "10.0.0.2,10.0.0.1").created(9)).reconcile();
    assertThat(api.status("s")).containsExactly("10.0.0.2", "10.0.0.1");
    assertThat(api.status("any")).containsExactly("10.0.0.3");
  }

  @Test
  void addressesNamedLater_replaceOnlyThoseThatAreNotNamed() {
    api.apply(wanting("s", 3)).reconcile();
    api.apply(api.edit("s").annotation("metallb.io/loadBalancerIPs", "10.0.0.3,10.0.0.1,10.0.0.2"));
    assertThat(api.reconcile()).as("it has these").isZero();

    api.apply(api.edit("s").annotation("metallb.io/loadBalancerIPs", "10.0.0.1,10.0.0.6,10.0.0.3"))
        .reconcile();
    assertThat(api.status("s")).containsExactly("10.0.0.1", "10.0.0.3", "10.0.0.6");
    assertThat(api.restart().reconcile()).isZero();
  }

  @ParameterizedTest
  @CsvSource({
    "10.0.0.5, also in use by default/holder",
    "10.1.0.1, is not in pool",
    "10.9.9.9, is not allowed in config"
  })
  void namedAddressThatCannotBeAssigned_isReportedAndNotReplaced(String address, String why) {
    api.pools(permissive(pool("lan", "10.0.0.1-10.0.0.6")), pool("other", "10.1.0.1-10.1.0.2"));
    api.apply(
            service("holder").assigned("lan", "10.0.0.5"),
            naming("s", 3, "10.0.0.1," + address + ",10.0.0.3"))
        .reconcile();
    api.reconcile();

    assertThat(api.status("s")).containsExactly("10.0.0.1", "10.0.0.3");
    assertThat(api.published())
        .filteredOn(said -> said.startsWith("AdditionalAssignFailed"))
        .singleElement()
        .asString()
        .contains(address, why);
  }

  @Test
  void moreNamedThanWanted_isReportedAndTakesNothing() {
    api.apply(wanting("s", 2)).reconcile();
    api.apply(api.edit("s").annotation("metallb.io/loadBalancerIPs", "10.0.0.4,10.0.0.5,10.0.0.6"))
        .reconcile();

    assertThat(api.status("s")).containsExactly("10.0.0.1", "10.0.0.2");
    assertThat(api.published()).anyMatch(said -> said.contains("names 3 addresses of one family"));
  }

  @ParameterizedTest
  @CsvSource({
    "10.0.0.2 10.0.0.3, 10.0.0.3, 10.0.0.3",
    "10.0.0.2 10.0.0.3, '', 10.0.0.2",
    "10.9.0.1 10.0.0.3, '', 10.0.0.3",
    "fd00::2 10.0.0.3 10.0.0.4, '', 10.0.0.3"
  })
  void numberRemoved_theRequestedAddressStays_orElseTheFirstUsableOne(
      String status, String requested, String kept) {
    api.pools(permissive(pool("lan", "10.0.0.1-10.0.0.6", "fd00::1-fd00::6")));

    api.apply(service("s").loadBalancerIp(requested).assigned("lan", status.split(" ")))
        .reconcile();

    assertThat(api.status("s")).containsExactly(kept);
    assertThat(api.published()).noneMatch(event -> event.startsWith("IPAllocated"));
  }

  @Test
  void largestNumber_isGranted_withAnEventForEachAddress() {
    api.pools(permissive(pool("lan", "10.0.0.0/24"))).apply(wanting("s", 16)).reconcile();

    assertThat(api.status("s")).hasSize(16);
    assertThat(api.published()).hasSize(16).allMatch(event -> event.startsWith("IPAllocated"));
  }
}
