package io.herald.allocator.allocation;

import static io.herald.model.testing.Pools.pool;
import static io.herald.model.testing.Pools.reserved;
import static io.herald.model.testing.ServiceBuilder.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.config.AddressPool;
import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.IpFamilyPolicy;
import io.herald.model.snapshot.Node;
import io.herald.model.snapshot.ServiceAnnotation;
import io.herald.model.testing.Pools;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which free address a Service gets, if it had one before or a node has one of the pool. */
class PreviousAddressTest {

  private static final String RECORD = ServiceAnnotation.LAST_ADDRESSES.key();
  private static final AddressPool LAN = pool("lan", "10.0.0.1-10.0.0.4");

  /**
   * The Service "dns" has 10.0.0.2 and "web" has 10.0.0.3, because an earlier Service was deleted a
   * day ago.
   */
  private final Apiserver api =
      Apiserver.with(LAN)
          .apply(service("trial").created(1), service("dns").created(2), service("web").created(3));

  PreviousAddressTest() {
    api.reconcile();
    api.delete("trial").reconcile();
    api.now = api.now.plus(Duration.ofDays(1));
  }

  private void losePool() {
    api.pools().reconcile();
    api.reconcile();
    assertThat(api.status("dns")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void poolReturns_everyServiceGetsItsAddressBack(boolean restart) {
    losePool();

    assertThat((restart ? api.restart() : api).pools(LAN).reconcile()).as("writes").isEqualTo(2);
    assertThat(api.status("dns")).containsExactly("10.0.0.2");
    assertThat(api.status("web")).containsExactly("10.0.0.3");
  }

  @Test
  void serviceFromBeforeTheRecordExisted_getsNoWrite_butItsAddressBack() {
    api.apply(api.edit("dns").withoutAnnotation(RECORD));
    assertThat(api.restart().reconcile()).isZero();

    losePool();
    api.pools(LAN).reconcile();
    assertThat(api.status("dns")).containsExactly("10.0.0.2");
  }

  @Test
  void serviceIsRestoredWithoutItsStatus_getsItsAddressBack() {
    String record = api.get("web").annotations().get(RECORD);
    api.delete("web")
        .restart()
        .apply(service("web").uid("restored").annotation(RECORD, record))
        .reconcile();

    assertThat(api.status("web")).containsExactly("10.0.0.3");
  }

  @Test
  void olderNewcomers_takeOnlyWhatNobodyHad() {
    losePool();
    api.apply(service("a").created(0), service("b").created(0), service("c").created(0))
        .pools(LAN)
        .reconcile();

    assertThat(List.of("a", "b", "c", "dns", "web"))
        .map(api::status)
        .hasToString("[[10.0.0.1], [10.0.0.4], [], [10.0.0.2], [10.0.0.3]]");
  }

  @Test
  void addressOfAServiceThatStillWaits_isGivenOutLast() {
    api.apply(api.edit("dns").annotation(ServiceAnnotation.ADDRESS_POOL.key(), "misspelled"))
        .reconcile();
    api.apply(service("a").created(4), service("b").created(5), service("c").created(6))
        .reconcile();

    assertThat(List.of("a", "b", "c"))
        .map(api::status)
        .hasToString("[[10.0.0.1], [10.0.0.4], [10.0.0.2]]");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          default/dns=10.0.0.4   | 10.0.0.1
          default/copy=10.0.0.2  | 10.0.0.4
          default/copy=10.9.0.1  | 10.0.0.1
          default/copy=192.0.2.1 | 10.0.0.1
          default/copy=,x,=      | 10.0.0.1
          default/copy=10.0.0.4  | 10.0.0.4
          """)
  void copiedOrForgedRecord_takesNoUsedAddress_andOpensNoPool(String record, String expected) {
    AddressPool reserved = Pools.manual(pool("reserved", "10.9.0.1-10.9.0.2"));
    api.pools(LAN, reserved)
        .apply(service("copy").created(0).annotation(RECORD, record))
        .reconcile();

    assertThat(api.status("copy")).containsExactly(expected);
    assertThat(api.status("dns")).containsExactly("10.0.0.2");
  }

  @Test
  void newServiceForgesTheRecordOfAWaitingOne_getsAnotherAddress() {
    losePool();
    api.apply(service("thief").created(9).annotation(RECORD, "default/thief=10.0.0.2"))
        .pools(LAN)
        .reconcile();

    assertThat(api.status("dns")).containsExactly("10.0.0.2");
    assertThat(api.status("thief")).containsExactly("10.0.0.4");
  }

  @Test
  void dualStackService_getsBothBack_evenFromAPoolThatIsTriedLater() {
    api.pools(pool("a", "10.1.0.0/30", "fd00:1::/126"), pool("z", "10.2.0.0/30", "fd00:2::/126"))
        .apply(
            service("dual")
                .dual(IpFamilyPolicy.REQUIRE_DUAL_STACK)
                .annotation(RECORD, "default/dual=10.2.0.2,fd00:2::3"))
        .reconcile();

    assertThat(api.status("dual")).containsExactly("10.2.0.2", "fd00:2::3");
  }

  @Test
  void addressOfTheOnlyNode_isGivenOutLast() {
    Apiserver single = Apiserver.with(pool("lan", "10.0.0.1-10.0.0.2"));
    single.nodes =
        Map.of("n1", new Node("n1", Map.of(), false, false, Set.of(IpAddress.parse("10.0.0.1"))));
    single.apply(service("a").created(1), service("b").created(2)).reconcile();

    assertThat(List.of("a", "b")).map(single::status).hasToString("[[10.0.0.2], [10.0.0.1]]");
  }

  @Test
  void poolIsFilledByServicesThatDidNotAskForIt_theyAreNamed() {
    api.apply(service("a"), service("b")).reconcile();
    api.apply(service("late").annotation(ServiceAnnotation.ADDRESS_POOL.key(), "lan")).reconcile();

    assertThat(api.events.get(api.events.size() - 1).message())
        .contains(
            "no available IPs in pool",
            "such as default/a, default/b, default/dns",
            "spec.autoAssign: false");
  }
}
