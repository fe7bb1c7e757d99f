package io.herald.placement.owners;

import static io.herald.model.testing.ServiceBuilder.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.nodes.HeartbeatStatus;
import io.herald.model.nodes.NodeStatus;
import io.herald.model.nodes.NodeView;
import io.herald.model.snapshot.Endpoints;
import io.herald.model.snapshot.ServiceKey;
import io.herald.placement.history.BriefSilences;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Node "a" owns the address of a Service with the policy Local, which has pods on "a" and "b". */
class ToleratedOwnerTest {

  private static final String VIP = "192.168.1.210";
  private static final ServiceKey KEY = service("s").build().key();

  private final Site site =
      Site.with("a", "b", "c").service(service("s").local().ingress(VIP), VIP);
  private final BriefSilences silences = new BriefSilences();
  private final Map<String, NodeView.Entry> entries = new HashMap<>();

  @BeforeEach
  void placeOnA() {
    site.servingOn("s", "a").place();
  }

  /**
   * Each step has a time in seconds, the nodes that the allocator finds silent, the state of the
   * pod on "a", and the owner.
   */
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "a brief silence,              c, 9::ready:a 10:a:unready:a 14::unready:a 18::unready:a 18::ready:a",
    "the pod stays unready,        c, 9::ready:a 10:a:unready:a 11::unready:a 16::unready:b",
    "there was no silence,         c, 9::ready:a 10::unready:b",
    "another node is silent,       c, 9::ready:a 10:b:unready:b",
    "the pod is gone,              c, 9::ready:a 10:a:unready:a 11:a:gone:b",
    "the silences do not end,      c, 9::ready:a 10:a:unready:a 24:a:unready:a 25:a:unready:b",
    "the pod is ready in between,  c, 9::ready:a 10:a:unready:a 20::ready:a 21:a:unready:a 35:a:unready:a",
    "the allocator is new,         c, 10:a:unready:a 14::unready:a",
    "the allocator was cut off,    a, 9::ready:a 10:bc:ready:a 12::unready:a 17::unready:b",
    "it has lost only one node,    a, 9::ready:a 10:c:ready:a 12::unready:b",
  })
  void ownerWhosePodIsNotReady_keepsTheAddress_onlyAroundASilence(
      String what, String allocator, String steps) {
    play(allocator, steps);
  }

  @Test
  void ownerWhosePodIsNotReady_losesTheAddressAtOnce_ifItsConnectionsSurvive() {
    site.ring("a", "b").ring("b", "a");

    play("c", "9::ready:a 10:a:ready:a 11::ready:a 12::unready:b");
  }

  @Test
  void silentOwner_keepsItsStandby_whoseTakeoverStands() {
    play("c", "9::ready:a 10:a:unready:a");
    assertThat(site.candidates(VIP)).containsExactly("a", "b");

    site.claim(VIP, "b", 2);
    play("c", "15:a:unready:b 16:a:unready:b");
    assertThat(site.candidates(VIP)).containsExactly("b");
  }

  @Test
  void podThatLacksAPort_keepsItsAddress_butAttractsNoNewOne() {
    site.servingOn("s", "a", "b").terminatingOn("s", "a");
    site.endpoints.computeIfPresent(KEY, (key, all) -> all.tolerating(Set.of("a")));
    site.service(service("s").local(), VIP, "192.168.1.211", "192.168.1.212").place();

    assertThat(site.owners().values()).containsExactly("a", "b", "b");
  }

  private void play(String allocator, String steps) {
    for (String step : steps.split(" ", -1)) {
      String[] parts = step.split(":", -1);
      long now = Duration.ofSeconds(Long.parseLong(parts[0])).toNanos();
      for (String node : site.nodes.keySet()) {
        NodeStatus status = parts[1].contains(node) ? NodeStatus.NODE_DOWN : NodeStatus.UP;
        entries.putIfAbsent(node, entry(NodeStatus.UP, 0));
        entries.compute(node, (same, old) -> old.status() == status ? old : entry(status, now));
      }
      entries.remove(allocator);
      NodeView view = new NodeView(entries, entries.keySet(), Map.of());

      site.endpoints.put(KEY, endpoints(parts[2]));
      site.endpoints.putAll(
          silences.addTo(site.snapshot(), site.plan, view, allocator, now).endpoints());

      assertThat(site.place().owner(VIP)).as(step).isEqualTo(parts[3]);
    }
  }

  private static NodeView.Entry entry(NodeStatus status, long since) {
    return new NodeView.Entry(status, since, HeartbeatStatus.UNKNOWN, false, false, "");
  }

  private static Endpoints endpoints(String podOnA) {
    var ready = new TreeSet<>(podOnA.equals("ready") ? Set.of("a", "b") : Set.of("b"));
    Set<String> unready = podOnA.equals("unready") ? Set.of("a") : Set.of();
    return new Endpoints(
        true,
        ready,
        ready,
        Map.of(),
        List.of(),
        List.of(),
        Optional.empty(),
        List.of(),
        false,
        unready,
        Set.of());
  }
}
