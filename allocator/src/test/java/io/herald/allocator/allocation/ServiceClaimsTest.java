package io.herald.allocator.allocation;

import static io.herald.model.testing.Pools.pool;
import static io.herald.model.testing.ServiceBuilder.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.api.Event;
import io.herald.model.config.AddressPool;
import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.ServiceKey;
import io.herald.model.testing.Pools;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests how an address remembers its Service: after a deletion, after a mistake in a pool, and by a
 * reservation.
 */
class ServiceClaimsTest {
  private static final AddressPool LAN = pool("lan", "10.0.0.1-10.0.0.4");
  private static final String REQUEST = "metallb.io/loadBalancerIPs";

  private final Apiserver api =
      Apiserver.with(LAN)
          .apply(service("a").created(1), service("b").created(2), service("c").created(3));

  ServiceClaimsTest() {
    settle();
    api.events.clear();
  }

  private void settle() {
    IntStream.range(0, 3).forEach(pass -> api.reconcile());
  }

  private List<String> warnings() {
    return api.events.stream()
        .filter(event -> event.type() == Event.Type.WARNING)
        .map(Event::message)
        .toList();
  }

  private static AddressPool reserving(AddressPool pool, String address, String service) {
    return pool.withReservations(Map.of(IpAddress.parse(address), service));
  }

  @ParameterizedTest
  @CsvSource({"23, 10.0.0.4, 10.0.0.1", "24, 10.0.0.1, 10.0.0.4"})
  void deletedService_getsItsAddressBack_forADay(int hours, String other, String again) {
    api.delete("a").reconcile();
    api.now = api.now.plus(Duration.ofHours(hours));

    api.apply(service("team/other")).reconcile();
    api.apply(service("a").uid("again"));
    settle();

    assertThat(api.status("team/other")).containsExactly(other);
    assertThat(api.status("a")).containsExactly(again);
    assertThat(api.claims.claims()).isEmpty();
  }

  @Test
  void deletionAndCreationInOneSnapshot_eachServiceHasItsOwnAddress() {
    api.apply(service("b").uid("again").created(9), service("other").created(5)).reconcile();

    assertThat(api.status("b")).containsExactly("10.0.0.2");
    assertThat(api.status("other")).containsExactly("10.0.0.4");
  }

  @Test
  void rememberedAddress_goesToAnother_onRequestOrIfNothingElseIsFree() {
    api.delete("a").delete("b").apply(service("d")).reconcile();

    api.apply(service("asks").annotation(REQUEST, "10.0.0.2"), service("any")).reconcile();

    assertThat(api.status("asks")).containsExactly("10.0.0.2");
    assertThat(api.status("any")).containsExactly("10.0.0.1");
  }

  /** The second and third mistakes leave the new addresses valid after the correction. */
  @ParameterizedTest
  @CsvSource({
    "10.0.9.1-10.0.9.4, 9, true",
    "10.0.0.3-10.0.0.9, 9, true",
    "10.0.0.3-10.0.0.4, 9, true",
    "10.0.0.3-10.0.0.4, 10, false"
  })
  void mistakeInAPool_isUndone_withinTenMinutes(String mistake, int minutes, boolean undone) {
    api.delete("a").reconcile();
    api.pools(pool("lan", mistake));
    settle();
    assertThat(warnings()).anyMatch(message -> message.contains("in place of [\"10.0.0.2\"]"));

    api.now = api.now.plus(Duration.ofMinutes(minutes));
    api.pools(LAN);
    settle();

    assertThat(api.status("b")).containsExactly(undone ? "10.0.0.2" : "10.0.0.4");
    assertThat(api.status("c")).containsExactly("10.0.0.3");
    assertThat(api.claims.claims()).containsOnlyKeys(ServiceKey.parse("default/a"));
  }

  @Test
  void secondMistake_originalAddressesStillReturn() {
    for (String range : List.of("10.0.8.1-10.0.8.4", "10.0.9.1-10.0.9.4")) {
      api.pools(pool("lan", range));
      settle();
    }

    api.pools(LAN).apply(service("new").created(0));
    settle();

    assertThat(List.of("a", "b", "c", "new"))
        .flatMap(api::status)
        .containsExactly("10.0.0.1", "10.0.0.2", "10.0.0.3", "10.0.0.4");
  }

  @Test
  void reservedAddress_goesOnlyToItsService() {
    api.pools(reserving(LAN, "10.0.0.4", "shop/web"));
    api.apply(
        service("any"),
        service("asks").annotation(REQUEST, "10.0.0.4"),
        service("external").noLoadBalancer().externalIps("10.0.0.4"));
    settle();

    assertThat(api.reasons.get(api.get("any").key()).toString())
        .contains("reserved for other Services");
    assertThat(api.unassigned)
        .containsEntry(api.get("asks").key(), "\"10.0.0.4\" is reserved for shop/web");
    assertThat(api.announced("external")).isEmpty();

    api.apply(service("shop/web").created(9)).reconcile();
    assertThat(api.status("shop/web")).containsExactly("10.0.0.4");
  }

  @Test
  void reservation_needsNoAutoAssign_andComesBeforeOtherPools() {
    api.pools(LAN, reserving(Pools.manual(pool("vip", "10.0.1.0/30")), "10.0.1.2", "shop/web"));

    api.apply(service("shop/web")).reconcile();

    assertThat(api.status("shop/web")).containsExactly("10.0.1.2");
  }

  @Test
  void reservation_takesNoAddressFromARunningService() {
    api.pools(reserving(LAN, "10.0.0.1", "default/b"));

    assertThat(api.reconcile()).isZero();
    assertThat(api.restart().reconcile()).isZero();
  }

  @Test
  void twoRequestedAddressesOfOneFamily_areBothServed_untilTheOldOneIsRemoved() {
    api.pools(Pools.permissive(LAN));
    api.apply(api.edit("a").annotation(REQUEST, "10.0.0.1,10.0.0.4"));
    settle();
    assertThat(api.status("a")).containsExactly("10.0.0.1", "10.0.0.4");
    assertThat(api.restart().reconcile()).isZero();

    api.apply(api.edit("a").annotation(REQUEST, "10.0.0.4"));
    settle();

    assertThat(api.status("a")).containsExactly("10.0.0.4");
    assertThat(warnings()).isEmpty();
  }

  @Test
  void oneNamespaceDeletesManyServices_claimsStayBounded_andOthersKeepTheirs() {
    api.delete("a").pools(LAN, pool("large", "10.1.0.0/16")).reconcile();
    for (int round = 0; round < 6; round++) {
      api.now = api.now.plusSeconds(1);
      List<String> names =
          IntStream.range(500 * round, 500 * round + 500).mapToObj(i -> "churn/s" + i).toList();
      names.forEach(name -> api.apply(service(name)));
      api.reconcile();
      names.forEach(api::delete);
      api.reconcile();
    }

    assertThat(api.claims.claims())
        .hasSize(ClaimBook.MAX_PER_NAMESPACE + 1)
        .containsKeys(ServiceKey.parse("default/a"), ServiceKey.parse("churn/s2999"));
  }
}
