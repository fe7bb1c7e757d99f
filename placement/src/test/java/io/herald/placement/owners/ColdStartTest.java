package io.herald.placement.owners;

import static io.herald.model.testing.ServiceBuilder.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.snapshot.Exposure;
import io.herald.model.snapshot.ServiceAnnotation;
import io.herald.model.snapshot.ServicePort;
import io.herald.model.testing.ServiceBuilder;
import io.herald.placement.plan.Planner;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The speaker of node a starts first, and gets all addresses. The others follow. */
class ColdStartTest {
  private static final List<String> NODES = List.of("a", "b", "c", "d");

  private final Site site = Site.with(NODES.toArray(String[]::new));
  private Planner planner = site.planner(true);
  private long seconds;

  private Map<String, Long> loadAfter(long wait) {
    seconds += wait;
    site.placedEarly.clear();
    site.placedEarly.addAll(site.place(planner, seconds).input().placedEarly());
    return site.load();
  }

  private void startFirst() {
    site.dies("b").dies("c").dies("d");
    loadAfter(0);
  }

  private void start(String... nodes) {
    Stream.of(nodes).forEach(node -> site.node(node).ring(node, NODES.toArray(String[]::new)));
  }

  @Test
  void addresses_areSpreadWhenTheLastSpeakerHasJoined_andOnlyOnce() {
    site.services(8);
    startFirst();
    start("b", "c");
    assertThat(loadAfter(5)).isEqualTo(Map.of("a", 8L));
    start("d");
    assertThat(loadAfter(5)).isEqualTo(Map.of("a", 2L, "b", 2L, "c", 2L, "d", 2L));

    site.dies("c").dies("d");
    assertThat(loadAfter(1)).containsOnlyKeys("a", "b");
    var owners = site.owners();
    start("c", "d");
    loadAfter(1);
    site.placedEarly.forEach(owners::remove);
    assertThat(site.owners()).as("an address that has moved stays").containsAllEntriesOf(owners);
  }

  @Test
  void nodeWithoutASpeaker_delaysTheSpreadingByAMinute() {
    site.services(6);
    startFirst();
    start("b", "c");
    loadAfter(5);
    assertThat(loadAfter(59)).isEqualTo(Map.of("a", 6L));
    assertThat(loadAfter(1)).isEqualTo(Map.of("a", 2L, "b", 2L, "c", 2L));
  }

  @Test
  void nodeThatVerifiesItsPathFirst_getsOnlyItsShare_andALateOneGetsNothing() {
    site.services(8);
    startFirst();
    start("b");
    site.node("c").node("d");
    assertThat(loadAfter(5)).isEqualTo(Map.of("a", 6L, "b", 2L));
    loadAfter(1);
    start("c", "d");
    assertThat(loadAfter(120)).isEqualTo(Map.of("a", 6L, "b", 2L));
  }

  @ParameterizedTest
  @ValueSource(strings = {"UDP", "affinity", "preferred node"})
  void addressWhoseClientsWouldNoticeOrWhoseNodeWasChosen_stays(String kind) {
    for (int i = 0; i < 4; i++) {
      ServiceBuilder service = service("s" + i);
      var udp = new Exposure(Map.of(1L, new ServicePort("UDP", 7777)), false, List.of());
      site.service(
          switch (kind) {
            case "UDP" -> service.exposure(udp);
            case "affinity" -> service.clientAffinity();
            default -> service.annotation(ServiceAnnotation.PREFERRED_NODE.key(), "a");
          },
          "192.168.1." + i);
    }
    startFirst();
    start("b", "c", "d");
    assertThat(loadAfter(5)).isEqualTo(Map.of("a", 4L));
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "another allocator takes over, false, false",
    "all speakers restart on running nodes, true, true"
  })
  void withoutNewPlacementsInAColdStart_nothingMoves(
      String what, boolean coldStart, boolean inherited) {
    site.services(4);
    if (inherited) {
      startFirst();
    }
    planner = site.planner(coldStart);
    startFirst();
    start("b", "c", "d");
    assertThat(loadAfter(5)).as(what).isEqualTo(Map.of("a", 4L));
  }

  @Test
  void serversThatBootSlowly_areAwaited_butADeadOneOnlyForTenMinutes() {
    site.expected.addAll(NODES);
    site.services(6);
    startFirst();
    loadAfter(70);
    loadAfter(200);
    start("b", "c");
    loadAfter(1);

    assertThat(loadAfter(599)).isEqualTo(Map.of("a", 6L));
    assertThat(loadAfter(1)).isEqualTo(Map.of("a", 2L, "b", 2L, "c", 2L));
  }
}
