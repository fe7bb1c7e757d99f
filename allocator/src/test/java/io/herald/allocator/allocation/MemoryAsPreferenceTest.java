package io.herald.allocator.allocation;

import static io.herald.model.testing.Pools.forNamespaces;
import static io.herald.model.testing.Pools.pool;
import static io.herald.model.testing.Pools.reserved;
import static io.herald.model.testing.ServiceBuilder.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.config.AddressPool;
import io.herald.model.net.Cidr;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.snapshot.Node;
import io.herald.model.snapshot.ServiceAnnotation;
import io.herald.model.testing.ServiceBuilder;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that remembered addresses yield to the pools' priorities, and to a subnet's edges. */
class MemoryAsPreferenceTest {
  private static final AddressPool LAN = pool("lan", "10.0.0.1-10.0.0.4");
  private static final AddressPool TEAM =
      reserved(pool("team", "10.1.0.1/32"), forNamespaces(1, "team"));

  private final Apiserver api = Apiserver.with(LAN);

  private String create(ServiceBuilder service) {
    api.events.clear();
    api.apply(service).reconcile();
    api.reconcile();
    return api.status(service.build().key().toString()).get(0);
  }

  private void nodeIn(String subnet) {
    var link = new Link("eth0", 2, new MacAddress(1), true, true, List.of(Cidr.parse(subnet)));
    api.nodes =
        Map.of(
            "n1",
            new Node(
                "n1",
                Map.of(),
                false,
                false,
                Set.of(),
                false,
                false,
                Optional.empty(),
                List.of(link),
                Optional.empty(),
                Optional.empty(),
                false));
  }

  @Test
  void poolWithAHigherPriority_winsOverTheMemory() {
    create(service("team/web"));
    api.pools(LAN, TEAM).delete("team/web").reconcile();

    assertThat(create(service("team/web").uid("again"))).isEqualTo("10.1.0.1");
    assertThat(api.published())
        .contains("IPAllocated: Assigned IP [\"10.1.0.1\"]")
        .anyMatch(event -> event.endsWith("in a pool that now ranks lower"));
  }

  @Test
  void poolOfEqualRank_yieldsToTheMemory_andTheEventSaysSo() {
    create(service("web"));
    api.pools(LAN, pool("earlier", "10.2.0.1/32")).delete("web").reconcile();

    assertThat(create(service("web").uid("again"))).isEqualTo("10.0.0.1");
    assertThat(api.published())
        .singleElement()
        .asString()
        .startsWith("IPAllocated")
        .contains("remembered");
  }

  @Test
  void servicesInTwoPools_areCreatedAgainInAnotherOrder_doNotSwap() {
    api.pools(LAN, TEAM);
    create(service("team/first"));
    create(service("team/second"));
    api.delete("team/first").delete("team/second").reconcile();

    assertThat(create(service("team/second").uid("again"))).isEqualTo("10.0.0.1");
    assertThat(create(service("team/first").uid("again"))).isEqualTo("10.1.0.1");
  }

  @Test
  void restoredService_keepsItsAddress_whateverThePriorities() {
    create(service("team/web"));
    String record = ServiceAnnotation.LAST_ADDRESSES.of(api.get("team/web")).orElseThrow();
    api.pools(LAN, TEAM).delete("team/web").reconcile();

    assertThat(
            create(
                service("team/web")
                    .uid("restored")
                    .annotation(ServiceAnnotation.LAST_ADDRESSES.key(), record)))
        .isEqualTo("10.0.0.1");
  }

  @ParameterizedTest
  @CsvSource({
    "192.168.1.248/29, 192.168.1.2/24, 192.168.1.255",
    "192.168.1.120/29, 172.16.0.2/24, 192.168.1.127",
    "192.168.1.124-192.168.1.131, 192.168.1.2/25, 192.168.1.127",
    "192.168.1.124-192.168.1.131, 192.168.1.200/25, 192.168.1.128"
  })
  void servicesComeAndGo_noneGetsAnEdge_untilThePoolIsFull(
      String range, String subnet, String edge) {
    nodeIn(subnet);
    api.pools(pool("lan", range));
    for (int i = 0; i < 10; i++) {
      assertThat(create(service("passing" + i))).isNotEqualTo(edge);
      api.delete("passing" + i).reconcile();
    }
    for (int i = 0; i < 7; i++) {
      assertThat(create(service("staying" + i))).isNotEqualTo(edge);
    }

    assertThat(create(service("last"))).isEqualTo(edge);
  }

  @Test
  void endOfAPoolInsideASubnet_isGivenOutBeforeARememberedAddress() {
    nodeIn("10.0.0.100/24");
    api.pools(pool("lan", "10.0.0.6-10.0.0.7"));
    create(service("gone"));
    api.delete("gone").reconcile();

    assertThat(create(service("web"))).isEqualTo("10.0.0.7");
  }

  @Test
  void serviceOnTheBroadcastAddress_isCreatedAgain_getsRidOfIt() {
    nodeIn("192.168.1.2/24");
    api.pools(pool("lan", "192.168.1.248/29"));
    create(service("web").assigned("lan", "192.168.1.255"));
    api.delete("web").reconcile();

    assertThat(create(service("web").uid("again"))).isEqualTo("192.168.1.248");
  }
}
