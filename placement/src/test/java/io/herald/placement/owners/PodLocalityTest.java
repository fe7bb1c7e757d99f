package io.herald.placement.owners;

import static io.herald.model.testing.ServiceBuilder.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.PlannedSessions;
import io.herald.model.snapshot.Node;
import io.herald.model.testing.ServiceBuilder;
import io.herald.placement.plan.Planner;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the placement of an address whose Service has {@code trafficDistribution: PreferSameNode}.
 */
class PodLocalityTest {

  private static final String VIP = "192.168.1.210";

  private static ServiceBuilder near(String name) {
    return service(name).preferringSameNode();
  }

  private static String[] words(String text) {
    return Arrays.stream(text.split(" ", -1))
        .filter(word -> !word.isEmpty())
        .toArray(String[]::new);
  }

  /** The nodes are a, b and c; the first pod is ready on a. */
  @ParameterizedTest(name = "{4}: ready on [{0}], terminating on [{1}], steady on [{2}]: {3}")
  @CsvSource({
    "'a b c', '',  'b c', a, a pod is where the address is",
    "'b',     '',  '',    a, the pod may restart here",
    "'b',     '',  'b',   b, the last pod here has gone",
    "'b c',   '',  'c',   c, only one of two is there to stay",
    "'b',     'a', 'b',   a, the pod here has connections until it ends",
    "'b',     'c', 'b c', b, the pod on c is ending",
    "'',      'b', 'b',   a, no pod is ready",
    "'x',     '',  '',    a, pods are where no speaker is",
  })
  void podsComeAndGo_addressFollowsStablePods(
      String ready, String terminating, String steady, String owner, String why) {
    Site site = Site.with("a", "b", "c").service(near("s"), VIP).servingOn("s", "a").place();
    assertThat(site.owner(VIP)).isEqualTo("a");

    site.servingOn("s", words((ready + " " + terminating).trim()))
        .terminatingOn("s", words(terminating))
        .steadyOn(VIP, words(steady))
        .place();

    assertThat(site.owner(VIP)).as(why).isEqualTo(owner);
    assertThat(site.candidates(VIP)).as("others can answer as well").hasSize(3);
    assertThat(site.place().owner(VIP)).isEqualTo(owner);
  }

  @ParameterizedTest(name = "{0}, {1} against it: {2}")
  @CsvSource({
    "near,  nothing,                   a",
    "near,  exclude label,             b",
    "near,  leaving,                   b",
    "near,  the operator names another, b",
    "near,  advertisements prefer another, a",
    "local, advertisements prefer another, a",
    "plain, advertisements prefer another, b",
  })
  void podLocality_isWeakerThanOtherPlacementCriteria(String kind, String against, String owner) {
    Site site = Site.with("a", "b").label("b", "fast");
    ServiceBuilder wish =
        switch (kind) {
          case "near" -> near("s");
          case "local" -> service("s").local().preferringSameNode();
          default -> service("s");
        };
    switch (against) {
      case "exclude label" -> site.label("a", Node.EXCLUDE_LABEL);
      case "leaving" -> site.leavingNode("a");
      case "the operator names another" -> wish.annotation("herald.io/preferred-node", "b");
      case "advertisements prefer another" -> site.advertise(Site.preferring("all", 9, "fast"));
      default -> assertThat(against).isEqualTo("nothing");
    }
    site.service(wish, VIP).servingOn("s", "a").place();
    assertThat(site.owner(VIP)).isEqualTo(owner);
  }

  /**
   * Each entry has a time in seconds, the nodes with a ready pod from then on, and the owner of the
   * address.
   */
  @ParameterizedTest(name = "{0}: {1}")
  @CsvSource({
    "a pod restarts,              0:a:a 1:a+b:a 5:b:a 14:a+b:a 15:b:a 24:b:a 25:b:b",
    "it is back after the move,   0:a:a 1:a+b:a 5:b:a 15:b:b 20:a+b:b 60:a+b:b",
    "all pods are replaced,       0:a:a 2:a+b:a 4:b:a 5:b+c:a 7:c:a 14:c:a 15:c:c",
    "pods take turns,             0:a:a 5:b:a 14:c:a 23:b:a 32:c:a",
    "no pod is left for a moment, 0:a:a 5::nobody 6:b:b",
  })
  void overTime_onlyAChangeThatLastsTenSeconds_movesTheAddress(String what, String seconds) {
    Site site = Site.with("a", "b", "c").service(near("s"), VIP);
    Planner planner = site.planner(false);
    for (String second : words(seconds)) {
      String[] parts = second.split(":", -1);
      site.servingOn("s", words(parts[1].replace('+', ' ')));
      site.place(planner, Long.parseLong(parts[0]));

      assertThat(planner.plan().assignment(IpAddress.parse(VIP)).flatMap(Assignment::owner))
          .as("%s, after %s s", what, parts[0])
          .map(Candidate::node)
          .isEqualTo(Optional.of(parts[2]).filter(node -> !node.equals("nobody")));
    }
  }

  @Test
  void standbys_thoseWithAReadyPod_comeFirst_atOnce() {
    Site site = Site.with("a", "b", "c", "d").service(near("s"), VIP).servingOn("s", "a").place();
    for (String second : List.of("b", "c", "d", "b")) {
      site.servingOn("s", "a", second).place();
      assertThat(site.candidates(VIP)).startsWith("a", second).hasSize(4);
      assertThat(site.assignment(VIP).epoch()).as("the owner stays").isEqualTo(1);
    }
  }

  @Test
  void sharedAddress_isWhereMostOfItsServicesHaveAPod_andServesThemAll() {
    Site site =
        Site.with("a", "b", "c")
            .service(near("s").sharing("k"), VIP)
            .service(near("t").sharing("k").ports(81), VIP)
            .service(service("plain").sharing("k").ports(82), VIP)
            .servingOn("s", "a", "b")
            .servingOn("t", "b", "c")
            .servingOn("plain", "c")
            .place();
    assertThat(site.owner(VIP)).isEqualTo("b");
    assertThat(site.services(VIP)).containsExactly("plain", "s", "t");

    site.servingOn("s", "a").servingOn("t", "c").steadyOn(VIP, "a", "c").place();
    String owner = site.owner(VIP);
    assertThat(owner).isIn("a", "c");
    assertThat(site.place().owner(VIP)).as("the other has no more of them").isEqualTo(owner);
    assertThat(site.refusals(VIP)).isEmpty();
  }

  @Test
  void move_andTheWaitBeforeIt_areBothExplained() {
    Site site = Site.with("a", "b").service(near("s"), VIP).servingOn("s", "a").place();
    site.servingOn("s", "b").place();
    assertThat(site.explanation(VIP)).isEqualTo("stays on a while pods come and go");
    assertThat(site.result.nodesWithLocalPods())
        .isEqualTo(Map.of(IpAddress.parse(VIP), Set.of("b")));

    site.steadyOn(VIP, "b").place();
    assertThat(site.explanation(VIP))
        .isEqualTo(
            "b took over from a, which has no ready pod, while trafficDistribution prefers a node with one");
    assertThat(site.result.nodesWithLocalPods()).isEmpty();
  }

  /** Kubernetes reports the pods of a dead node as ready for 50 s. */
  @Test
  void nodeWithTheOnlyPodDies_nodeThatTookOverKeepsTheAddress() {
    Site site = Site.with("a", "b", "c").service(near("s"), VIP).servingOn("s", "a").place();
    String standby = site.candidates(VIP).get(1);

    site.claim(VIP, standby, 2).place();
    assertThat(site.owner(VIP)).isEqualTo(standby);
    assertThat(site.assignment(VIP).epoch()).isEqualTo(2);

    site.unreachableSpeaker("a").steadyOn(VIP, "a").place();
    assertThat(site.owner(VIP)).isEqualTo(standby);
    assertThat(site.result.nodesWithLocalPods()).isEqualTo(Map.of(IpAddress.parse(VIP), Set.of()));

    site.dies("a").place();
    assertThat(site.assignment(VIP).epoch()).isEqualTo(2);
  }

  @Test
  void ownerUnreachable_keepsTheAddress() {
    Site site = Site.with("a", "b").service(near("s"), VIP).servingOn("s", "a").place();
    site.unreachableSpeaker("a").servingOn("s", "b").steadyOn(VIP, "b").place();
    assertThat(site.owner(VIP)).isEqualTo("a");
  }

  @Test
  void otherServices_planIsUnchanged_whereverPodsMove() {
    Site site = Site.with("a", "b", "c", "d").services(60);
    for (int i = 0; i < 30; i += 2) {
      site.service(near("s%03d".formatted(i)), "192.168.1." + i);
    }
    site.place();
    List<Assignment> before = others(site);
    for (String node : List.of("a", "b", "c", "d")) {
      for (int i = 0; i < 60; i++) {
        site.servingOn("s%03d".formatted(i), node).steadyOn("192.168.1." + i, node);
      }
      site.place();
      assertThat(site.load().get(node)).isGreaterThan(15L);
      assertThat(others(site)).isEqualTo(before);
    }
  }

  /** Leaves out the sessions, which say whether the owner has all pods. */
  private static List<Assignment> others(Site site) {
    return site.plan.assignments().values().stream()
        .map(assignment -> assignment.withSessions(PlannedSessions.of()))
        .filter(
            assignment ->
                assignment.services().stream()
                    .noneMatch(
                        key ->
                            site.services.entrySet().stream()
                                .anyMatch(
                                    service ->
                                        service.getKey().equals(key)
                                            && service.getValue().prefersSameNode())))
        .toList();
  }
}
