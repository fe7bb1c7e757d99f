package io.herald.allocator.allocation;

import static io.herald.model.testing.Pools.avoidingBuggy;
import static io.herald.model.testing.Pools.forNamespaces;
import static io.herald.model.testing.Pools.manual;
import static io.herald.model.testing.Pools.pool;
import static io.herald.model.testing.Pools.reserved;
import static io.herald.model.testing.ServiceBuilder.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.api.Event;
import io.herald.model.config.AddressPool;
import io.herald.model.config.BgpConfiguration;
import io.herald.model.config.Configuration;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.config.PendingConfiguration;
import io.herald.model.meta.ObjectRef;
import io.herald.model.snapshot.IpFamilyPolicy;
import io.herald.model.testing.ServiceBuilder;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests Services that need an address while a configuration other than the active one is pending.
 */
class PendingConfigurationTest {

  private static PendingConfiguration soon(AddressPool... pools) {
    return new PendingConfiguration(
        Optional.of(new Configuration(List.of(pools), List.of(), BgpConfiguration.NONE)),
        true,
        List.of());
  }

  /**
   * The active configuration has the pool {@code p} with 10.0.0.1 to 10.0.0.9; each case lists the
   * address that the Service gets.
   */
  static Stream<Arguments> changes() {
    ServiceBuilder any = service("new");
    return Stream.of(
        Arguments.of(
            "the end stays", any, "10.0.0.5", new AddressPool[] {pool("p", "10.0.0.5/32")}),
        Arguments.of(
            "the range moves on",
            any,
            "10.0.0.8",
            new AddressPool[] {pool("p", "10.0.0.8-10.0.0.20")}),
        Arguments.of(
            "another pool takes a part over",
            any,
            "10.0.0.3",
            new AddressPool[] {pool("a", "10.0.0.3-10.0.0.4"), pool("b", "10.1.0.0/24")}),
        Arguments.of("nothing stays", any, "", new AddressPool[] {pool("p", "10.1.0.0/24")}),
        Arguments.of("every pool is deleted", any, "", new AddressPool[0]),
        Arguments.of(
            "it assigns by itself no more",
            any,
            "",
            new AddressPool[] {manual(pool("p", "10.0.0.1-10.0.0.9"))}),
        Arguments.of(
            "it is for others",
            any,
            "",
            new AddressPool[] {reserved(pool("p", "10.0.0.1-10.0.0.9"), forNamespaces(1, "x"))}),
        Arguments.of(
            "it avoids what some clients dislike",
            any,
            "10.0.0.1",
            new AddressPool[] {avoidingBuggy(pool("p", "10.0.0.0-10.0.0.9"))}),
        Arguments.of(
            "the pool asked for stays",
            service("new").annotation("metallb.io/address-pool", "p"),
            "10.0.0.2",
            new AddressPool[] {pool("a", "10.0.0.1/32"), pool("p", "10.0.0.2-10.0.0.9")}),
        Arguments.of(
            "the pool asked for is renamed",
            service("new").annotation("metallb.io/address-pool", "p"),
            "",
            new AddressPool[] {pool("q", "10.0.0.1-10.0.0.9")}),
        Arguments.of(
            "the address asked for stays",
            service("new").loadBalancerIp("10.0.0.7"),
            "10.0.0.7",
            new AddressPool[] {pool("p", "10.0.0.7/32")}),
        Arguments.of(
            "the address asked for goes",
            service("new").loadBalancerIp("10.0.0.7"),
            "",
            new AddressPool[] {pool("p", "10.0.0.1/32")}),
        Arguments.of(
            "the address asked for is reserved for others",
            service("new").loadBalancerIp("10.0.0.7"),
            "",
            new AddressPool[] {reserved(pool("p", "10.0.0.7/32"), forNamespaces(1, "x"))}),
        Arguments.of(
            "the address asked for leaves the pool asked for",
            service("new").loadBalancerIp("10.0.0.7").annotation("metallb.io/address-pool", "p"),
            "",
            new AddressPool[] {pool("q", "10.0.0.7/32")}),
        Arguments.of(
            "the address asked for comes",
            service("new").loadBalancerIp("10.0.0.20"),
            "",
            new AddressPool[] {pool("p", "10.0.0.1-10.0.0.20")}));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("changes")
  void newService_getsAnAddressThatBothConfigurationsAllow_orWaitsSilently(
      String change, ServiceBuilder service, String address, AddressPool[] next) {
    Apiserver api = Apiserver.with(pool("p", "10.0.0.1-10.0.0.9")).apply(service);
    api.pending = soon(next);
    api.reconcile();

    List<String> given = api.status("new");
    assertThat(given).isEqualTo(address.isEmpty() ? List.of() : List.of(address));
    assertThat(api.published()).allMatch(said -> said.startsWith("IPAllocated"));

    api.pools(next).pending = PendingConfiguration.NONE;
    api.reconcile();
    if (!given.isEmpty()) {
      assertThat(api.status("new")).isEqualTo(given);
    }
    assertThat(api.published()).noneMatch(said -> said.startsWith("ClearAssignment"));
  }

  @Test
  void assignedAddress_aboutToLeaveThePool_isKeptUntilThen() {
    Apiserver api =
        Apiserver.with(pool("p", "10.0.0.0/24")).apply(service("old").assigned("p", "10.0.0.9"));
    api.pending = soon(pool("p", "10.1.0.0/24"));

    assertThat(api.reconcile()).isZero();
    assertThat(api.status("old")).containsExactly("10.0.0.9");
  }

  @Test
  void bothFamilies_areAssignedOnlyIfEachConfigurationHasThemInOnePool() {
    Apiserver api =
        Apiserver.with(pool("p", "10.0.0.0/24", "fd00::/120"))
            .apply(service("new").dual(IpFamilyPolicy.REQUIRE_DUAL_STACK));
    api.pending = soon(pool("a", "10.0.0.0/24"), pool("b", "fd00::/120"));
    api.reconcile();
    assertThat(api.status("new")).isEmpty();

    api.pending = soon(pool("a", "10.0.0.4/30", "fd00::7/128"));
    api.reconcile();
    assertThat(api.status("new")).containsExactly("10.0.0.4", "fd00::7");
  }

  // ---- refused configurations

  private static final ConfigurationProblem OVERLAP =
      new ConfigurationProblem(
          new ObjectRef("metallb.io/v1beta1", "IPAddressPool", "herald-system", "lab", ""),
          "spec.addresses[0]",
          "10.1.0.0-10.1.0.9 overlaps another",
          "leave the shared addresses in one of them");

  private static Apiserver refusing(ServiceBuilder service) {
    Apiserver api = Apiserver.with(pool("p", "10.0.0.1/32")).apply(service);
    api.problems = List.of(OVERLAP);
    api.pending =
        new PendingConfiguration(
            Optional.empty(),
            false,
            List.of(pool("lab", "10.1.0.0/29"), pool("dmz", "10.2.0.0/29")));
    api.reconcile();
    return api;
  }

  @ParameterizedTest
  @MethodSource
  void poolOfARefusedConfiguration_isNamedWithTheReason(
      ServiceBuilder service, String error, String pool) {
    Apiserver api = refusing(service);

    assertThat(api.events)
        .singleElement()
        .extracting(Event::message)
        .isEqualTo(
            "Failed to allocate IP for \"default/new\": "
                + error
                + "; pool \""
                + pool
                + "\" is in a configuration that was refused: IPAddressPool herald-system/lab:"
                + " spec.addresses[0]: 10.1.0.0-10.1.0.9 overlaps another; leave the shared"
                + " addresses in one of them");
  }

  static Stream<Arguments> poolOfARefusedConfiguration_isNamedWithTheReason() {
    return Stream.of(
        Arguments.of(
            service("new").annotation("metallb.io/address-pool", "dmz"),
            "unknown pool \"dmz\"",
            "dmz"),
        Arguments.of(
            service("new").loadBalancerIp("10.1.0.3"),
            "[\"10.1.0.3\"] is not allowed in config",
            "lab"));
  }

  @Test
  void noAddressAvailable_withARefusedConfiguration_mentionsThatConfiguration() {
    Apiserver api = refusing(service("new").annotation("metallb.io/address-pool", "q"));

    assertThat(api.events)
        .singleElement()
        .extracting(Event::message)
        .asString()
        .contains("unknown pool \"q\"; ", "wrong with the newest configuration: IPAddressPool");
  }

  @Test
  void configurationRemoved_newServiceWaitsAndIsNotified_othersKeepTheirAddresses() {
    Apiserver api =
        Apiserver.with(pool("p", "10.0.0.0/24"))
            .apply(service("old").assigned("p", "10.0.0.9"), service("new"));
    api.pending =
        new PendingConfiguration(
            Optional.of(new Configuration(List.of(), List.of(), BgpConfiguration.NONE)),
            false,
            List.of());
    api.reconcile();

    assertThat(api.status("old")).containsExactly("10.0.0.9");
    assertThat(api.status("new")).isEmpty();
    assertThat(api.published())
        .containsExactly(
            "AllocationFailed: Failed to allocate IP for \"default/new\": no available IPs");
  }

  @ParameterizedTest
  @CsvSource({
    "10.0.0.0/29, default, 10.0.0.3",
    "10.0.0.0/29, other, ''",
    "10.0.0.4/30, default, ''"
  })
  void addressInRefusedPools_isAssignedOnlyIfTheyOverlapThere_andBothAllowTheService(
      String secondRange, String secondNamespace, String address) {
    Apiserver api =
        Apiserver.with(pool("p", "10.0.0.0/24")).apply(service("new").loadBalancerIp("10.0.0.3"));
    api.pending =
        new PendingConfiguration(
            soon().successor(),
            false,
            List.of(
                pool("p", "10.0.0.0/24"),
                reserved(pool("q", secondRange), forNamespaces(1, secondNamespace))));

    api.reconcile();

    assertThat(String.join(" ", api.status("new"))).isEqualTo(address);
    assertThat(api.unassigned.isEmpty()).isNotEqualTo(address.isEmpty());
  }

  @Test
  void severalProblems_theServiceLearnsOfTheErrorInItsOwnPool() {
    Apiserver api = refusing(service("new").annotation("metallb.io/address-pool", "dmz"));
    var pool = new ObjectRef("metallb.io/v1beta1", "IPAddressPool", "herald-system", "dmz", "");
    var peer = new ObjectRef("metallb.io/v1beta2", "BGPPeer", "herald-system", "dmz", "");
    api.problems =
        List.of(
            OVERLAP,
            ConfigurationProblem.warning(pool, "spec", "is unusual", "check it"),
            new ConfigurationProblem(peer, "spec", "is empty", "name a router"),
            new ConfigurationProblem(pool, "spec", "is empty", "list addresses"));

    api.reconcile();

    assertThat(api.reasons.values()).extracting(Unassigned::fix).containsExactly("list addresses");
  }

  @ParameterizedTest
  @CsvSource({"false, false, 10.0.0.0", "true, false, 10.0.0.1", "false, true, 10.0.0.1"})
  void buggyAddress_isAvoidedIfEitherConfigurationAvoidsIt(
      boolean active, boolean next, String address) {
    AddressPool plain = pool("p", "10.0.0.0/24");
    Apiserver api = Apiserver.with(active ? avoidingBuggy(plain) : plain).apply(service("new"));
    api.pending = soon(next ? avoidingBuggy(plain) : plain);

    api.reconcile();

    assertThat(api.status("new")).containsExactly(address);
  }
}
