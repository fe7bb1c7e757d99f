package io.herald.allocator.allocation;

import static io.herald.model.testing.Pools.avoidingBuggy;
import static io.herald.model.testing.Pools.pool;
import static io.herald.model.testing.ServiceBuilder.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.allocator.allocation.AllocationState.WriteResult;
import io.herald.model.api.Event;
import io.herald.model.api.StatusResult;
import io.herald.model.api.StatusUpdate;
import io.herald.model.config.AddressPool;
import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;
import io.herald.model.snapshot.IpFamilyPolicy;
import io.herald.model.snapshot.ServiceAnnotation;
import io.herald.model.testing.Pools;
import io.herald.model.testing.ServiceBuilder;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests Services that are restored without their status, while some addresses are taken. */
class RestoreTest {

  private static final String RECORD = ServiceAnnotation.LAST_ADDRESSES.key();

  private final Apiserver api =
      Apiserver.with(Pools.permissive(pool("lan", "10.0.0.1-10.0.0.20", "fd00::/64")));

  @ParameterizedTest(name = "{0} Services in each pass")
  @ValueSource(ints = {1, 2, 6})
  void sixServices_twoLoseAnAddress_onlyThoseChange(int batch) {
    api.apply(holder("10.0.0.1"), service("six").ipv6().assigned("lan", "fd00::3")).reconcile();
    for (int i = 1; i <= 6; i++) {
      api.apply(
          restored("s" + i, "10.0.0." + i + ",fd00::" + i).dual(IpFamilyPolicy.REQUIRE_DUAL_STACK));
      if (i % batch == 0) {
        api.reconcile();
      }
    }

    assertThat(api.restart().reconcile()).isZero();
    assertThat(api.status("s1")).containsExactly("10.0.0.20", "fd00::1");
    assertThat(api.status("s3")).containsExactly("10.0.0.3", "fd00::ffff:ffff:ffff:ffff");
    for (int i : List.of(2, 4, 5, 6)) {
      assertThat(api.status("s" + i)).containsExactly("10.0.0." + i, "fd00::" + i);
    }
    assertWarnings("10.0.0.1", "fd00::3");
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          one range              | 10.0.0.1-10.0.0.9                   | false | 10.0.0.9
          the last range         | 10.0.0.1-10.0.0.9 9.0.0.1-9.0.0.4   | false | 9.0.0.4
          no broadcast address   | 10.0.0.0/24                         | false | 10.0.0.254
          nor of a small subnet  | 10.0.0.0/25                         | false | 10.0.0.126
          avoidBuggyIPs          | 10.0.0.1-10.0.1.0                   | true  | 10.0.0.254
          unless it is the last  | 10.0.0.1/32 10.0.0.255/32           | false | 10.0.0.255
          the next pool, if full | 10.0.0.1/32 10.0.0.255/32           | true  | 10.1.0.9
          """)
  void addressIsTaken_serviceGetsTheLastOfItsPool(
      String what, String ranges, boolean avoidBuggy, String expected) {
    AddressPool lan = pool("lan", ranges.split(" "));
    api.pools(pool("first", "10.1.0.1-10.1.0.9"), avoidBuggy ? avoidingBuggy(lan) : lan);
    api.apply(holder("10.0.0.1"), restored("web", "10.0.0.1")).reconcile();

    assertThat(api.status("web")).as(what).containsExactly(expected);
    assertWarnings("10.0.0.1");
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a copy      | default/other=10.0.0.1 |          | 10.0.0.2 |
          a request   | default/web=10.0.0.1   | 10.0.0.5 | 10.0.0.5 |
          free        | default/web=10.0.0.9   |          | 10.0.0.9 |
          not in pool | default/web=10.9.0.1   |          | 10.0.0.2 | 10.9.0.1
          """)
  void serviceIsNotDisplaced_followsTheNormalRules(
      String what, String record, String requested, String expected, String lost) {
    ServiceBuilder web = service("web").annotation(RECORD, record);
    api.apply(holder("10.0.0.1"), requested == null ? web : web.loadBalancerIp(requested))
        .reconcile();

    assertThat(api.status("web")).as(what).containsExactly(expected);
    assertWarnings(Stream.ofNullable(lost).toArray(String[]::new));
  }

  @Test
  void sharedAddressIsTaken_itsServicesShareTheNewOne_andLeaveOthersTheirPorts() {
    api.apply(holder("10.0.0.1"));
    api.apply(restored("a", "10.0.0.2").sharing("k").ports(443)).reconcile();
    api.apply(restored("b", "10.0.0.1").sharing("k").ports(80)).reconcile();
    api.apply(restored("c", "10.0.0.1").sharing("k").ports(81)).reconcile();
    api.apply(restored("d", "10.0.0.2").sharing("k").ports(80)).reconcile();

    assertThat(List.of("a", "b", "c", "d"))
        .map(api::status)
        .hasToString("[[10.0.0.2], [10.0.0.20], [10.0.0.20], [10.0.0.2]]");
    assertWarnings("10.0.0.1", "10.0.0.1");
  }

  @Test
  void oneOfSeveralAddressesIsTaken_onlyThatChanges() {
    ServiceBuilder web = restored("web", "10.0.0.1,10.0.0.2");
    api.apply(holder("10.0.0.1"), web.annotation(ServiceAnnotation.ADDRESSES.key(), "2"))
        .reconcile();

    assertThat(api.status("web")).containsExactly("10.0.0.2", "10.0.0.20");
    assertWarnings("10.0.0.1");
  }

  @Test
  void probesFindOtherHosts_restoredServiceMovesToTheEnd_andANewOneToTheNextAddress() {
    api.apply(restored("web", "10.0.0.1"), service("new")).reconcile();
    api.reconcile();
    quarantine("10.0.0.1", "10.0.0.2");
    assertThat(api.status("web")).containsExactly("10.0.0.20");
    quarantine("10.0.0.1", "10.0.0.2", "10.0.0.20");

    assertThat(api.status("web")).containsExactly("10.0.0.19");
    assertThat(api.status("new")).containsExactly("10.0.0.3");
    assertThat(
            api.events.removeIf(
                event -> event.message().contains("[\"10.0.0.3\"] in place of [\"10.0.0.2\"]")))
        .isTrue();
    assertWarnings("10.0.0.1", "10.0.0.20");
  }

  @Test
  void statusWritesFail_warningIsPublishedOnce() {
    api.apply(holder("10.0.0.1"), restored("web", "10.0.0.1"));
    for (int attempt = 0; attempt < 3; attempt++) {
      StatusUpdate update = api.decide().get(0);
      assertThat(api.decide()).as("while the write is under way").isEmpty();
      api.state =
          api.state.withWriteResults(
              List.of(new WriteResult(update, new StatusResult.Failed("no answer"))));
    }
    api.reconcile();
    api.reconcile();

    assertThat(api.status("web")).containsExactly("10.0.0.20");
    assertWarnings("10.0.0.1");
  }

  private static ServiceBuilder holder(String address) {
    return service("holder").assigned("lan", address);
  }

  private static ServiceBuilder restored(String name, String addresses) {
    return service(name).annotation(RECORD, "default/" + name + "=" + addresses);
  }

  private void quarantine(String... addresses) {
    Occupant host = new Occupant(new MacAddress(9), Optional.empty());
    var hosts = Stream.of(addresses).collect(Collectors.toMap(IpAddress::parse, any -> host));
    api.settings = new AllocationSettings(Optional.empty(), "n1", hosts, Optional.empty());
    api.reconcile();
  }

  /** Asserts that there is one warning for each of these previous addresses, and no other. */
  private void assertWarnings(String... lost) {
    assertThat(api.events)
        .filteredOn(event -> event.type() == Event.Type.WARNING)
        .map(
            event ->
                event.reason()
                    + " "
                    + event.message().replaceAll(".*previous IP \\[\"(.*)\"].*", "$1"))
        .containsExactlyInAnyOrderElementsOf(
            Stream.of(lost).map(address -> "AddressRenumbered " + address).toList());
  }
}
