package io.herald.placement.owners;

import static io.herald.model.testing.ServiceBuilder.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.LinkSelection;
import io.herald.model.plan.Plan;
import io.herald.model.snapshot.Node;
import io.herald.model.snapshot.NodeFailure;
import io.herald.model.snapshot.ServiceCondition;
import io.herald.model.snapshot.ServiceKey;
import io.herald.placement.plan.Planner;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PresenceTest {

  private static final String VIP = "192.168.1.210";

  /** The Service has pods on the serving nodes, and is announced only from those. */
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          what                                     | before | serving | out of sight | claim | after | epoch
          the owner keeps its address              | a b c  | a b c   | a            |       | a b c | 4
          a standby comes after those in sight     | a b c  | a b c   | b            |       | a c b | 4
          most are out of sight                    | a b c  | a b c   | a b          |       | a c b | 4
          all standbys are: another takes the turn | a b    | a b c   | a b          |       | a c b | 4
          taken over                               | a b c  | a b c   | a            | b 5   | b c a | 5
          taken over by the second standby         | a b c  | a b c   | a            | c 5   | c b a | 5
          an old claim                             | a b c  | a b c   | a            | b 3   | a b c | 4
          only the owner may announce it           | a      | a       | a            |       | a     | 4
          its pods are not heard of either         | a b    |         | a            |       | a     | 4
          the pods are elsewhere by now            | a      | b       | a            |       | a b   | 4
          only a standby out of sight could        | a b    | b       | b            |       | a b   | 4
          """,
      useHeadersInDisplayName = true)
  void addressWithEpochFour_getsTheExpectedCandidatesAndEpoch(
      String what,
      String before,
      String serving,
      String missingSpeakers,
      String claim,
      String after,
      long epoch) {
    Site site = Site.with("a", "b", "c");
    site.servingOn("s", names(serving)).service(service("s").local(), VIP);
    site.plan = planned("s", names(before));
    if (claim != null) {
      site.claim(VIP, names(claim)[0], Long.parseLong(names(claim)[1]));
    }

    place(site, names(missingSpeakers));

    assertThat(site.candidates(VIP)).containsExactly(names(after));
    assertThat(site.assignment(VIP).epoch()).isEqualTo(epoch);
    Plan once = site.plan;
    assertThat(place(site, names(missingSpeakers)).plan.sameContent(once)).isTrue();
  }

  /** The speaker of "a", which owns the address, is absent, and others answer on its behalf. */
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          what                      | serving | after | epoch | reported owner
          pods everywhere           | a b c   | a b c | 4     | a
          its node has the only pod | a       | a     | 4     | a
          the pod has moved         | b       | b     | 5     | b
          there is no pod           |         | a     | 4     |
          """,
      useHeadersInDisplayName = true)
  void ownersSpeakerIsOnlyAbsent_getsTheExpectedCandidatesAndEpoch(
      String what, String serving, String after, long epoch, String reported) {
    Site site = Site.with("a", "b", "c");
    site.servingOn("s", names(serving)).service(service("s").local(), VIP);
    var away =
        site.input().speakers().stream().filter(report -> report.node().equals("a")).toList();
    site.dies("a").plan = planned("s", "a", "b", "c");
    site.missing.add("a");
    site.speakersDown.addAll(away);
    Planner planner = site.planner(false);

    for (int pass = 0; pass < 2; pass++) {
      site.place(planner, 0);

      assertThat(site.candidates(VIP)).containsExactly(names(after));
      assertThat(site.assignment(VIP).epoch()).isEqualTo(epoch);
      var owner =
          planner.observedPlan().assignment(IpAddress.parse(VIP)).flatMap(Assignment::owner);
      assertThat(owner.map(Candidate::node).orElse(null)).isEqualTo(reported);
      assertThat(site.silence()).hasSize(reported == null ? 1 : 0);
      assertThat(site.result.unannounced()).hasSize(reported == null ? 1 : 0);
    }
  }

  /** The speakers of "a" and "b" are down, and stand-ins answer for both nodes. */
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          what                                | serving | terminating | after | explanation
          only the other one has a pod        | b       |             | b     | b took over from a, which may not announce it any more
          a node with a speaker has one too   | b c     |             | c b   | c took over from a, which may not announce it any more
          only the other one has a better pod | a b c   | a c         | a c b | stays on a, whose speaker is unreachable
          """,
      useHeadersInDisplayName = true)
  void twoSpeakersAreReplaced_ownerAndExplanationAgree(
      String what, String serving, String terminating, String after, String explanation) {
    Site site = Site.with("a", "b", "c").service(service("s").local(), VIP);
    site.servingOn("s", names(serving)).terminatingOn("s", names(terminating));
    site.plan = planned("s", "a", "b", "c");

    site.replacedSpeaker("a").replacedSpeaker("b").place();

    assertThat(site.candidates(VIP)).containsExactly(names(after));
    assertThat(site.explanation(VIP)).isEqualTo(explanation);
    assertThat(site.silence()).isEmpty();
    Plan once = site.plan;
    assertThat(site.place().plan.sameContent(once)).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"false, b", "true, nobody"})
  void onlyPodMovesToAReplacedNode_addressIsWithdrawnAndThenFollows_unlessTheNodeShutsDown(
      boolean shutsDown, String owner) {
    Site site = Site.with("a", "b").servingOn("s", "b").service(service("s").local(), VIP);
    site.plan = planned("s", "a");
    if (shutsDown) {
      site.leavingNode("b");
    }

    assertThat(site.replacedSpeaker("b").place().owner(VIP)).isEqualTo("nobody");
    assertThat(site.place().owner(VIP)).isEqualTo(owner);
    assertThat(site.place().owner(VIP)).isEqualTo(owner);
  }

  @ParameterizedTest
  @CsvSource({"false, b", "true, a"})
  void spreadAddress_leavesAReplacedOwner_butOnlyForAHealthyNode(boolean fails, String owner) {
    var spread = new ServiceCondition(ServiceCondition.SPREAD, true, "Spread", "");
    Site site = Site.with("a", "b");
    site.service(
        service("s")
            .annotation("herald.io/spread", "true")
            .conditions(Map.of(spread.type(), spread)),
        VIP);
    site.plan = planned("s", "a", "b");
    var failure = Optional.of(NodeFailure.of(NodeFailure.Check.KUBELET)).filter(unused -> fails);
    site.nodes.computeIfPresent(
        "b", (name, node) -> node.observed(failure, List.of(), Optional.empty()));

    assertThat(site.replacedSpeaker("a").place().owner(VIP)).isEqualTo(owner);
  }

  @Test
  void ownersPodIsReplacedDuringAPartition_takeoverOfTheOtherSideStands() {
    Site site = Site.with("a", "b").service(service("s").local(), VIP);
    site.plan = planned("s", "a", "b");

    place(site.servingOn("s", "b"), "b");
    assertThat(site.silence()).containsOnlyKeys("s");
    site.servingOn("s").place();
    site.servingOn("s", "a", "b").place();
    site.missing.clear();
    site.node("b").claim(VIP, "b", 5).place();

    assertThat(site.owner(VIP)).isEqualTo("b");
  }

  @Test
  void advertisementIsDeleted_missingStandbyDoesNotKeepTheAddressAnnounced() {
    Site site = Site.with("a", "b").service(service("s"), VIP).advertise();
    site.plan = planned("s", "a", "b");

    assertThat(place(site, "b").owner(VIP)).isEqualTo("nobody");
  }

  /** Node "a" is retiring, and its successor "b" is unreachable. */
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          what                   | nodes | serving | missing | away | successor
          its speaker is away    | a b c | a b c   | b       | b    | b
          there is no third node | a b   | a b     | b       | b    | b
          both speakers are away | a b c | a b c   | a b     | a b  | b
          its node is dead       | a b c | a b c   | b       |      | c
          its pod is gone        | a b c | a c     | b       | b    | c
          """,
      useHeadersInDisplayName = true)
  void successorOfARetiringOwner(
      String what, String nodes, String serving, String missing, String away, String successor) {
    Site site = Site.with(names(nodes));
    site.servingOn("s", names(serving)).service(service("s").local(), VIP);
    site.label("a", Node.RETIRING_LABEL);
    var reports =
        site.input().speakers().stream()
            .filter(report -> List.of(names(away)).contains(report.node()))
            .toList();
    Stream.of(names(missing)).forEach(site::dies);
    Plan before = planned("s", names(nodes));
    Assignment retiring = before.assignment(IpAddress.parse(VIP)).orElseThrow().retiring(true);
    site.plan = Plan.of(before.version(), List.of(retiring), List.of());
    site.missing.addAll(List.of(names(missing)));
    site.speakersDown.addAll(reports);
    Planner planner = site.planner(false);

    for (int pass = 0; pass < 2; pass++) {
      site.place(planner, 0);

      assertThat(site.candidates(VIP)).startsWith("a", successor);
      assertThat(site.assignment(VIP).retiring()).isTrue();
      assertThat(site.assignment(VIP).epoch()).isEqualTo(4);
    }
  }

  private static String[] names(String text) {
    return text == null ? new String[0] : text.split(" ");
  }

  private static Plan planned(String service, String... candidates) {
    Assignment assignment =
        new Assignment(
            IpAddress.parse(VIP),
            new TreeSet<>(Set.of(new ServiceKey("default", service))),
            Stream.of(candidates)
                .map(node -> new Candidate(node, LinkSelection.of(List.of("eth0"))))
                .toList(),
            4);
    return Plan.of(Plan.EMPTY.version().next(), List.of(assignment), List.of());
  }

  /** Makes the next plan, without the unreachable speakers. */
  private static Site place(Site site, String... missingSpeakers) {
    Stream.of(missingSpeakers).forEach(site::dies);
    site.missing.addAll(List.of(missingSpeakers));
    return site.place();
  }

  @Test
  void newAddress_isGivenToAReachableNode() {
    Site site = Site.with("a", "b", "c").services(3).place();
    place(site.service(service("new"), VIP), "a", "b");
    assertThat(site.owner(VIP)).isEqualTo("c");
  }

  @Test
  void addressReassignedToAnotherService_isTreatedAsNew() {
    Site site = Site.with("a", "b").service(service("new"), VIP);
    site.plan = planned("old", "a", "b");
    assertThat(place(site, "a").candidates(VIP)).containsExactly("b", "a");
  }

  @Test
  void nodeThatKubernetesDoesNotKnow_isDead() {
    Site site = Site.with("a", "b").service(service("s"), VIP);
    site.plan = planned("s", "a", "b");
    site.nodes.remove("a");
    assertThat(place(site, "a").candidates(VIP)).containsExactly("b");
  }

  @Test
  void nodeWithTheShutdownTaint_isDead() {
    Site site = Site.with("a", "b").service(service("s"), VIP);
    site.plan = planned("s", "a", "b");
    site.leavingNode("a");
    assertThat(place(site, "a").candidates(VIP)).containsExactly("b");
  }

  @Test
  void addressThatNoReachableNodeMayAnnounce_isReported() {
    Site site = Site.with("a", "b").servingOn("s", "a").service(service("s").local(), VIP);
    site.plan = planned("s", "a");
    place(site, "a");
    assertThat(site.explanation(VIP)).isEqualTo("stays on a, whose speaker is unreachable");
    assertThat(site.silence()).containsOnlyKeys("s");
  }

  /** Whichever nodes are unreachable, nothing moves, and there is always a reachable standby. */
  @Property(tries = 60)
  void anyPartition_movesNothing(@ForAll long seed) {
    Random random = new Random(seed);
    int nodes = 2 + random.nextInt(12);
    Site site = Site.with(IntStream.range(0, nodes).mapToObj(i -> "n" + i).toArray(String[]::new));
    site.services(random.nextInt(40)).place();
    Plan before = site.plan;
    Set<String> missingSpeakers = new HashSet<>();
    while (missingSpeakers.size() < 1 + random.nextInt(nodes - 1)) {
      missingSpeakers.add("n" + random.nextInt(nodes));
    }

    place(site, missingSpeakers.toArray(String[]::new));

    for (Assignment current : site.plan.assignments().values()) {
      Assignment then = before.assignment(current.address()).orElseThrow();
      assertThat(current.owner()).isEqualTo(then.owner());
      assertThat(current.epoch()).isEqualTo(then.epoch());
      assertThat(current.candidates())
          .anyMatch(candidate -> !missingSpeakers.contains(candidate.node()));
      assertThat(current.candidates()).hasSizeLessThanOrEqualTo(site.settings.maxCandidates());
    }
    Plan once = site.plan;
    assertThat(place(site, missingSpeakers.toArray(String[]::new)).plan.sameContent(once)).isTrue();
  }
}
