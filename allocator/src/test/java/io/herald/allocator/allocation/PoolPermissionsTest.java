package io.herald.allocator.allocation;

import static io.herald.model.testing.Pools.permissive;
import static io.herald.model.testing.Pools.pool;
import static io.herald.model.testing.ServiceBuilder.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.api.Event;
import io.herald.model.config.AddressPool;
import io.herald.model.config.PoolPermissions;
import io.herald.model.net.IpAddress;
import io.herald.model.testing.ServiceBuilder;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what a Service gets without its pool's permission, and what it keeps. */
class PoolPermissionsTest {
  private static final AddressPool LAN = pool("lan", "10.0.0.1-10.0.0.8");
  private static final String COUNT = "herald.io/addresses";
  private static final String LIST = "metallb.io/loadBalancerIPs";

  private final Apiserver api = Apiserver.with(LAN);

  private void settle() {
    api.reconcile();
    api.reconcile();
  }

  private static ServiceBuilder foreign(String name, String... addresses) {
    return service(name).noLoadBalancer().externalIps(addresses);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {COUNT + "| 3", LIST + "| 10.0.0.1,10.0.0.2,10.0.0.3"})
  void severalAddresses_needTheEditThatTheRefusalNames(String annotation, String value) {
    api.apply(service("team/web").annotation(annotation, value));
    settle();

    assertThat(api.status("team/web")).containsExactly("10.0.0.1");
    assertThat(api.events)
        .filteredOn(event -> event.type() == Event.Type.WARNING)
        .singleElement()
        .extracting(Event::message)
        .asString()
        .contains("add team to the annotation herald.io/allow-several-addresses of pool \"lan\"");

    api.pools(
        LAN.withPermissions(
            PoolPermissions.of(
                name -> name.equals("herald.io/allow-several-addresses") ? "team" : "")));
    settle();

    assertThat(api.status("team/web")).hasSize(3);
  }

  @ParameterizedTest
  @CsvSource({
    "true, 2",
    "' True ', 2",
    "'shop,team', 2",
    "'shop team', 2",
    "shop, 1",
    "false, 1",
    "'', 1"
  })
  void annotation_namesAllOrSomeNamespaces(String value, int addresses) {
    api.pools(LAN.withPermissions(PoolPermissions.of(name -> value)));
    api.apply(service("team/web").annotation(COUNT, "2"));
    settle();

    assertThat(api.status("team/web")).hasSize(addresses);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"10.0.0.5,10.0.0.1 | 10.0.0.1", "10.0.0.5 | 10.0.0.5"})
  void editedRequest_addsNoAddress_andKeepsAListedOne(String request, String expected) {
    api.apply(service("web").annotation(COUNT, "8"));
    settle();

    api.apply(api.edit("web").annotation(LIST, request));
    settle();

    assertThat(api.status("web")).containsExactly(expected);
  }

  @Test
  void severalAddressesInTheStatus_stayThroughRestarts_butDoNotGrow() {
    api.apply(
        service("web")
            .annotation(COUNT, "5")
            .annotation(LIST, "10.0.0.1,10.0.0.8")
            .assigned("lan", "10.0.0.1", "10.0.0.2", "10.0.0.3"));
    settle();
    api.restart();
    settle();

    assertThat(api.status("web")).containsExactly("10.0.0.1", "10.0.0.2", "10.0.0.3");
  }

  @Test
  void foreignAddress_needsTheEditThatTheRefusalNames() {
    api.apply(foreign("team/web", "10.0.0.1")).reconcile();

    assertThat(api.announced).isEmpty();
    assertThat(api.foreignRefused.values())
        .singleElement()
        .asString()
        .contains("add team to the annotation herald.io/allow-foreign-addresses of pool \"lan\"");

    api.pools(permissive(LAN)).reconcile();

    assertThat(api.announced("team/web")).containsExactly("10.0.0.1");
  }

  @ParameterizedTest
  @CsvSource({"false, 1", "true, 0"})
  void foreignAddressWithoutARecord_isKeptAtAnUpgrade_butNotAtAnInstallation(
      boolean isFirstAllocator, int kept) {
    api.foreign.adopt(Optional.empty(), isFirstAllocator);
    api.apply(foreign("old", "10.0.0.1")).reconcile();

    api.apply(foreign("old", "10.0.0.1", "10.0.0.2"), foreign("new", "10.0.0.3"));
    api.restart().reconcile();

    assertThat(api.announced("old")).hasSize(kept).isSubsetOf("10.0.0.1");
    assertThat(api.announced("new")).isEmpty();
  }

  @Test
  void keptForeignAddress_returnsAfterAMistakeInThePool_unlessAnotherServiceHasIt() {
    api.pools(permissive(LAN)).apply(foreign("web", "10.0.0.1", "10.0.0.2")).reconcile();
    api.pools(pool("lan", "10.0.1.1-10.0.1.8")).reconcile();
    api.apply(service("other").assigned("lan", "10.0.0.2"));

    api.pools(LAN).reconcile();
    api.delete("other").reconcile();

    assertThat(api.announced("web")).containsExactly("10.0.0.1");
  }

  @Test
  void foreignRequest_doesNotCaptureTheAddressOfAServiceThatIsCreatedAgain() {
    api.pools(permissive(LAN)).apply(service("db/pg").loadBalancerIp("10.0.0.1"));
    settle();
    api.apply(foreign("team/web", "10.0.0.1")).reconcile();

    api.delete("db/pg").reconcile();
    assertThat(api.foreignRefused.values())
        .singleElement()
        .asString()
        .contains("remembered for db/pg");
    api.apply(service("db/pg").uid("again").loadBalancerIp("10.0.0.1"));
    settle();

    assertThat(api.status("db/pg")).containsExactly("10.0.0.1");
    assertThat(api.announced("team/web")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"true, 0", "false, 24"})
  void rememberedAddress_becomesForeign_byAReservationOrAfterADay(boolean reserved, int hours) {
    api.apply(service("db/pg"));
    settle();
    api.delete("db/pg").reconcile();

    api.now = api.now.plus(Duration.ofHours(hours));
    api.pools(
        permissive(LAN)
            .withReservations(
                reserved ? Map.of(IpAddress.parse("10.0.0.1"), "team/web") : Map.of()));
    api.apply(foreign("team/web", "10.0.0.1")).reconcile();

    assertThat(api.announced("team/web")).containsExactly("10.0.0.1");
  }
}
