package io.herald.health.forwarding;

import static io.herald.health.forwarding.SimulatedLan.API;
import static io.herald.health.forwarding.SimulatedLan.HEALTHY;
import static io.herald.health.forwarding.SimulatedLan.IPV4;
import static io.herald.health.forwarding.SimulatedLan.IPV6;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.health.liveness.ForwardingResult;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.nodes.NodeView;
import io.herald.model.plan.Plan;
import io.herald.model.plan.ProbeTarget;
import io.herald.model.problem.ProblemCode;
import io.herald.model.report.CheckReport.KubeProxy;
import io.herald.model.report.CheckReport.Result;
import io.herald.model.report.CiliumAgent;
import io.herald.model.report.DataPlane;
import io.herald.model.snapshot.NodeFailure;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The results of the forwarding check, for each kind of failure and of false alarm. */
@Tag("slow")
class ForwardingCheckTest {

  private static final SimulatedLan.Network SILENT = (from, via, address) -> Optional.empty();

  private static SimulatedLan.Network dropsThrough(String... nodes) {
    return drops((via, address) -> List.of(nodes).contains(via));
  }

  private static SimulatedLan.Network drops(BiPredicate<String, IpAddress> dropped) {
    return (from, via, address) -> Optional.of(via).filter(node -> !dropped.test(via, address));
  }

  @Nested
  class RefusingPods {

    private List<ProbeTarget> refused(SimulatedLan lan) {
      return lan.reports().values().stream()
          .flatMap(report -> report.checks().refused().stream())
          .distinct()
          .toList();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 5})
    void lastingResets_areReported_untilAPodAccepts_andMoveNothing(int nodes) {
      SimulatedLan lan = SimulatedLan.examining(nodes);
      lan.refusedWithReset.add(IPV4);
      assertThat(refused(lan.run(12))).as("a pod may still be starting").isEmpty();
      assertThat(refused(lan.run(8))).containsExactly(new ProbeTarget(IPV4, 80, Set.of()));

      lan.refusedWithReset.clear();
      assertThat(refused(lan.run(3))).isEmpty();
      assertThat(lan.everFailed).isEmpty();
      assertThat(lan.everMoved).isEmpty();
    }

    @Test
    void resetsOfANodesOwnKernel_orOfAServiceThatHasFallenSilent_areNotReported() {
      SimulatedLan lan = SimulatedLan.examining(3);
      lan.refusedWithReset.addAll(Set.of(IPV4, IPV6));
      lan.answeredByKernel.add(IPV6);
      assertThat(refused(lan.run(30))).map(ProbeTarget::address).containsExactly(IPV4);

      lan.network = drops((via, address) -> address.equals(IPV4));
      assertThat(refused(lan.run(6))).isEmpty();
    }
  }

  @Nested
  class BrokenNode {

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 5, 12})
    void rulesAreGone_nodeFails_untilTheyAreBack(int nodes) {
      SimulatedLan lan = SimulatedLan.settled(nodes);
      lan.network = dropsThrough("n1");
      assertThat(lan.run(5).failures())
          .isEqualTo(Map.of("n1", NodeFailure.of(NodeFailure.Check.FORWARDING)));
      assertThat(lan.run(60).result("n1")).isEqualTo(Result.BROKEN);

      lan.network = HEALTHY;
      assertThat(lan.run(3).failures()).isEmpty();
      assertThat(lan.everFailed).containsExactly("n1");
    }

    @Test
    void withOnlyUdpServices_nodeFails() {
      SimulatedLan lan = new SimulatedLan(3, 1).services().run(20);
      lan.network = dropsThrough("n1");

      assertThat(lan.run(4).failures()).containsOnlyKeys("n1");
    }

    @Test
    void besideAServiceThatRefusesProbes_nodeFails_andRecovers() {
      IpAddress refusing = IPV4.next();
      SimulatedLan lan =
          new SimulatedLan(3, 1)
              .services(
                  new ProbeTarget(IPV4, 80, Set.of()), new ProbeTarget(refusing, 80, Set.of()));
      lan.network = drops((via, address) -> address.equals(refusing));
      lan.run(20);

      lan.network = drops((via, address) -> address.equals(refusing) || via.equals("n1"));
      assertThat(lan.run(4).failures()).containsOnlyKeys("n1");

      lan.network = drops((via, address) -> address.equals(refusing));
      assertThat(lan.run(3).failures()).isEmpty();
    }

    @Test
    void standbyThatRoutesTheProbesToTheOwner_fails() {
      SimulatedLan lan = SimulatedLan.settled(4);
      lan.network = (from, via, address) -> Optional.of(via.equals("n2") ? "n1" : via);

      assertThat(lan.run(4).failures()).containsOnlyKeys("n2");
    }

    @Test
    void withRepliesThroughARouter_nodeFails_andRecovers() {
      SimulatedLan.Network routed = (from, via, address) -> Optional.of(SimulatedLan.ROUTER);
      SimulatedLan lan = new SimulatedLan(3, 1);
      lan.network = routed;
      lan.run(20);

      // The owner still answers for the Services, and the broken node routes their probes to it.
      lan.network =
          (from, via, address) ->
              Optional.of(SimulatedLan.ROUTER)
                  .filter(r -> !via.equals("n2") || !address.equals(API));
      assertThat(lan.run(4).failures()).containsOnlyKeys("n2");

      lan.network = routed;
      assertThat(lan.run(3).failures()).isEmpty();
    }

    @Test
    void podInTheHostNetwork_doesNotClearTheFailure() {
      SimulatedLan lan = SimulatedLan.settled(3);
      lan.answeredByKernel.add(IPV4);
      lan.network = drops((via, address) -> via.equals("n1") && !address.equals(IPV4));

      assertThat(lan.run(4).failures()).containsOnlyKeys("n1");
    }

    @ParameterizedTest
    @CsvSource({"3, n1 n2, 6", "7, n1 n2 n3 n4 n5, 100"})
    void severalInARow_allFail(int nodes, String broken, int seconds) {
      SimulatedLan lan = SimulatedLan.settled(nodes);
      lan.network = dropsThrough(broken.split(" "));

      assertThat(lan.run(seconds).failures()).containsOnlyKeys(broken.split(" "));
    }

    @Test
    void deadPort_itsNodeFails_andNotTheNodesThatItCannotReach() {
      SimulatedLan lan = SimulatedLan.settled(3);
      lan.network =
          (from, via, address) ->
              Optional.of(via).filter(node -> !node.equals("n1") && !from.equals("n1"));

      assertThat(lan.run(4).failures()).containsOnlyKeys("n1");
      assertThat(lan.run(60).everFailed).containsExactly("n1");
    }

    @Test
    void deadPort_itsNodeIsTheOnlyProberLeft_andFailsNoNode() {
      SimulatedLan lan = SimulatedLan.settled(3);
      lan.network =
          (from, via, address) -> Optional.of(via).filter(node -> !(from + via).contains("n2"));
      lan.run(5).stopSpeaker("n1");
      lan.run(10).startSpeaker("n1");

      assertThat(lan.run(10).everFailed).containsExactly("n2");
    }

    @Test
    void nodeStillForwardsTheOtherFamily_failsOnlyForOne() {
      SimulatedLan lan = SimulatedLan.settled(3);
      lan.network = drops((via, address) -> via.equals("n1") && address.isIpv4());

      assertThat(lan.run(4).failures().get("n1").families()).containsExactly(IpFamily.IPV4);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void speakersAreUpdated_nodeKeepsFailing(int nodes) {
      SimulatedLan lan = SimulatedLan.settled(nodes);
      lan.network = dropsThrough("n1");
      lan.run(5);

      for (String node : lan.names) {
        lan.stopSpeaker(node);
        lan.run(5).startSpeaker(node);
        assertThat(lan.run(15).failures()).as("after %s", node).containsOnlyKeys("n1");
      }
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 5})
    void probesStopWorkingEverywhere_theVerdictEnds(int nodes) {
      SimulatedLan lan = SimulatedLan.settled(nodes);
      lan.network = dropsThrough("n1");
      assertThat(lan.run(10).failures()).containsOnlyKeys("n1");

      lan.network = SILENT;

      assertThat(lan.run(10).failures()).isEmpty();
      assertThat(lan.names).map(lan::result).containsOnly(Result.UNKNOWN);
    }

    @Test
    void nodeBreaksDuringAnApiServerOutage_failsWhenTheOthersHaveRecovered() {
      SimulatedLan lan = SimulatedLan.examining(3);
      lan.network = drops((via, address) -> address.equals(API));
      lan.run(20).network = drops((via, address) -> address.equals(API) || via.equals("n1"));
      assertThat(lan.run(60).servedElsewhere()).containsOnlyKeys(IPV4, IPV6);

      lan.network = dropsThrough("n1");

      assertThat(lan.run(95).failures()).containsOnlyKeys("n1");
    }
  }

  @Nested
  class TenantsService {

    /** The policy sees a client's address on the pod's node, and a tunnel's address elsewhere. */
    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void serviceAnswersOnlyThroughItsPodsNode_onlyItsAddressMovesToThatNode(int nodes) {
      SimulatedLan lan = SimulatedLan.examining(nodes);
      lan.network = drops((via, address) -> address.equals(IPV4) && !via.equals("n2"));

      assertThat(lan.run(22).servedElsewhere()).isEqualTo(Map.of(IPV4, "n2"));
      assertThat(lan.run(60).everFailed).isEmpty();

      lan.network = HEALTHY;
      assertThat(lan.run(3).servedElsewhere()).isEmpty();
    }

    /** Each speaker's probes stay with the Service that the other node announces. */
    private SimulatedLan twoNodesWithAServiceEach(long seed) {
      SimulatedLan lan =
          new SimulatedLan(2, seed)
              .services(
                  new ProbeTarget(IPV4, 80, Set.of()),
                  new ProbeTarget(IPV4.next(), 80, Set.of("n2")),
                  new ProbeTarget(IPV4.next().next(), 80, Set.of()));
      return lan.run(40 + seed);
    }

    @ParameterizedTest
    @ValueSource(ints = {16, 17, 18, 19, 20, 21, 35})
    void policyThatDeniesAllIsDeleted_andTheOwnerFollowsASecondLater_nothingMoves(int seconds) {
      for (int seed = 0; seed < 3; seed++) {
        SimulatedLan lan = twoNodesWithAServiceEach(seed);
        lan.network = drops((via, address) -> !address.equals(API));
        lan.run(seconds).network =
            drops((via, address) -> via.equals("n1") && !address.equals(API));
        lan.run(1).network = HEALTHY;

        assertThat(lan.run(20).everMoved).as("seed %d", seed).isEmpty();
      }
    }

    @ParameterizedTest
    @CsvSource({"false, 22", "true, 32"})
    void serviceFailsOnItsOwner_itsAddressMoves_laterIfAnotherServiceTakesTheProbes(
        boolean anotherFails, int seconds) {
      SimulatedLan lan = twoNodesWithAServiceEach(1);
      lan.network =
          drops(
              (via, address) ->
                  address.equals(IPV4)
                      ? via.equals("n1")
                      : anotherFails && address.equals(IPV4.next()));

      assertThat(lan.run(seconds).servedElsewhere()).isEqualTo(Map.of(IPV4, "n2"));
    }

    @Test
    void podStallsForTenSeconds_nothingMoves() {
      SimulatedLan lan =
          new SimulatedLan(3, 1)
              .services(new ProbeTarget(IPV4, 80, Set.of("n1", "n2", "n3")))
              .run(20);
      lan.network = drops((via, address) -> via.equals("n1") && address.equals(IPV4));

      assertThat(lan.run(10).servedElsewhere()).isEmpty();
      assertThat(lan.everFailed).isEmpty();
    }

    @Test
    void neverAnsweredThroughItsOwner_nothingMoves() {
      SimulatedLan lan = new SimulatedLan(3, 1).services(new ProbeTarget(IPV4, 80, Set.of()));
      lan.network = drops((via, address) -> via.equals("n1") && address.equals(IPV4));

      assertThat(lan.run(60).servedElsewhere()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {33, 50, 67, 90, 100})
    void somePodsAreBroken_nothingMoves_andTheRateStays(int percent) {
      SimulatedLan lan = SimulatedLan.examining(3);
      double resting = lan.rate(10);
      lan.network =
          drops((via, address) -> !address.equals(API) && lan.random.nextInt(100) < percent);

      for (int i = 0; i < 24; i++) {
        assertThat(lan.rate(5)).isEqualTo(resting);
        assertThat(lan.servedElsewhere()).isEmpty();
      }
      assertThat(lan.everFailed).isEmpty();
    }

    @Test
    void directServerReturn_nothingMoves() {
      SimulatedLan lan = SimulatedLan.examining(3);
      lan.network = (from, via, address) -> Optional.of(address.equals(API) ? via : "n3");

      assertThat(lan.run(60).servedElsewhere()).isEmpty();
      assertThat(lan.everFailed).isEmpty();
    }
  }

  @Nested
  class FalseAlarm {

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 5})
    void noProbeIsEverAnswered_theResultIsUnknown_atTheIdleRate(int nodes) {
      SimulatedLan lan = new SimulatedLan(nodes, 1);
      lan.network = SILENT;

      assertThat(lan.run(10).rate(60)).isEqualTo(SimulatedLan.settled(nodes).rate(60));
      assertThat(lan.names).map(lan::result).containsOnly(Result.UNKNOWN);

      lan.network = HEALTHY;
      assertThat(lan.run(12).names).map(lan::result).containsOnly(Result.WORKS);
      assertThat(lan.everFailed).isEmpty();
    }

    @Test
    void firewallHasAlwaysDroppedTheProbes_theResultIsUnknown_alsoWhileTheSpeakerIsDown() {
      SimulatedLan lan = new SimulatedLan(3, 1);
      lan.network = dropsThrough("n1");
      assertThat(lan.run(30).names)
          .map(lan::result)
          .containsExactly(Result.UNKNOWN, Result.WORKS, Result.WORKS);

      lan.stopSpeaker("n1");
      lan.run(30).startSpeaker("n1");

      assertThat(lan.run(30).everFailed).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void firewallBlocksOnlyTheApiServer_oneAnswerOfAServiceClearsTheNodePermanently(int nodes) {
      SimulatedLan lan = SimulatedLan.settled(nodes);
      lan.network = drops((via, address) -> via.equals("n1") && address.equals(API));
      lan.run(10).network = drops((via, address) -> via.equals("n1") || !address.equals(API));

      assertThat(lan.run(120).everFailed).isEmpty();
      assertThat(lan.result("n1")).isEqualTo(Result.UNKNOWN);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 5})
    void apiServerRestarts_andOneKubeProxyLearnsOfItAMinuteLater_noNodeFails(int nodes) {
      SimulatedLan lan = new SimulatedLan(nodes, 1).services().run(20);
      lan.network = SILENT;
      lan.run(5).network = dropsThrough("n1");
      lan.run(60).network = HEALTHY;

      assertThat(lan.run(10).everFailed).isEmpty();
    }

    @Test
    void apiServerGoesDownWhileANodeIsSuspected_thatProvesNothing() {
      SimulatedLan lan = new SimulatedLan(3, 1, Duration.ofSeconds(5)).services().run(20);
      lan.network = dropsThrough("n1");
      for (int step = 0; step < 100 && lan.result("n1") == Result.WORKS; step++) {
        lan.run(0.1);
      }
      assertThat(lan.run(1).result("n1")).isEqualTo(Result.UNKNOWN);
      lan.network = SILENT;

      assertThat(lan.run(30).everFailed).isEmpty();
    }

    /**
     * The kernel of the API server's node refuses the probes, and the other nodes forward that
     * refusal.
     */
    @Test
    void apiServerOnANodeIsStopped_noNodeFails() {
      SimulatedLan lan = new SimulatedLan(3, 1).services().run(20);
      lan.refusedWithReset.add(API);
      lan.network = dropsThrough("n1");

      assertThat(lan.run(60).everFailed).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {33, 50, 67})
    void someApiServersAreDown_noNodeFails(int percent) {
      SimulatedLan lan = new SimulatedLan(3, 1).services().run(20);
      lan.network = drops((via, address) -> lan.random.nextInt(100) < percent);

      assertThat(lan.run(300).everFailed).isEmpty();
    }

    /** A node then answers only the probes that it sends to its own API server. */
    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void withoutMasquerading_theResultIsUnknown_atTheRestingRate(int apiServers) {
      SimulatedLan lan = new SimulatedLan(apiServers, 1);
      lan.onlyProbesAreLost = true;
      lan.network =
          drops((via, address) -> address.equals(API) && lan.random.nextInt(apiServers) > 0);
      lan.run(20).sent = 0;
      int unknown = 0;
      for (int second = 0; second < 200; second++) {
        unknown += lan.run(1).result("n1") == Result.UNKNOWN ? 1 : 0;
      }
      assertThat(unknown).isGreaterThan(190);
      assertThat(lan.sent / 200.0).isLessThan(1.1 * SimulatedLan.settled(apiServers).rate(10));
      assertThat(lan.everFailed).isEmpty();

      lan.network = HEALTHY;
      assertThat(lan.run(20).names).map(lan::result).containsOnly(Result.WORKS);
      lan.onlyProbesAreLost = false;
      lan.network = dropsThrough("n1");
      assertThat(lan.run(5).failures()).containsOnlyKeys("n1");
    }

    @Test
    void withoutMasquerading_theOnlyApiServersNodeHasNoReference_soItsResultIsUnknown() {
      SimulatedLan lan = new SimulatedLan(3, 1);
      lan.network = drops((via, address) -> address.equals(API) && !via.equals("n1"));
      assertThat(lan.run(20).names).map(lan::result).containsOnly(Result.UNKNOWN);
    }

    @Test
    void saturatedLink_dropsAndDelaysProbes_noNodeFails() {
      SimulatedLan lan = SimulatedLan.settled(3);
      lan.network = drops((via, address) -> via.equals("n1") && lan.random.nextInt(100) < 30);
      lan.delay = via -> via.equals("n1") ? Duration.ofMillis(700).toNanos() : 0;

      assertThat(lan.run(300).everFailed).isEmpty();
      assertThat(lan.servedElsewhere()).isEmpty();
    }

    @Test
    void onlyOneProberGetsNoAnswer_noNodeFails() {
      SimulatedLan lan = SimulatedLan.settled(3);
      lan.network =
          (from, via, address) -> Optional.of(via).filter(node -> !(from + via).equals("n2n1"));

      assertThat(lan.run(60).everFailed).isEmpty();
    }
  }

  @Nested
  class SpeakerIsDown {

    @Test
    void everyWatcherJudgesTheNodeItself() {
      SimulatedLan lan = SimulatedLan.examining(5);
      lan.stopSpeaker("n1");
      assertThat(lan.run(5).results("n5")).isEqualTo(Map.of("n1", ForwardingResult.PASSING));

      lan.network = drops((via, address) -> via.equals("n1") && !address.equals(IPV4));
      assertThat(lan.run(4).results("n5")).isEqualTo(Map.of("n1", ForwardingResult.DEGRADED));

      lan.network = HEALTHY;
      lan.run(3).network = dropsThrough("n1");
      assertThat(lan.run(4).results("n5")).isEqualTo(Map.of("n1", ForwardingResult.FAILING));
    }

    @Test
    void kubernetesIsStopped_aWatcherThatNeverProbedTheNodeFindsIt() {
      SimulatedLan lan = SimulatedLan.settled(5);
      lan.network = dropsThrough("n1");
      lan.stopSpeaker("n1");

      assertThat(lan.run(3).results("n5")).isEqualTo(Map.of("n1", ForwardingResult.FAILING));
    }

    @Test
    void serviceRefusesProbes_theKubeletStillHasTimeToRestart() {
      SimulatedLan lan = SimulatedLan.settled(3);
      lan.network = drops((via, address) -> address.equals(IPV4));
      lan.stopSpeaker("n1");
      lan.kubeletsDown.add("n1");

      assertThat(lan.run(25).everFailed).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 12})
  void idle_eachNodeGetsOneProbeASecondFromTwoSpeakers_andOneMoreForEachExaminedFamily(int nodes) {
    assertThat(SimulatedLan.settled(nodes).rate(10)).isEqualTo(nodes * 2);
    assertThat(SimulatedLan.examining(nodes).rate(10)).isEqualTo(nodes * 2 * 3);
  }

  @Test
  void singleNode_theResultIsUnknown() {
    assertThat(SimulatedLan.settled(1).result("n1")).isEqualTo(Result.UNKNOWN);
  }

  @ParameterizedTest
  @CsvSource({
    "-, UNKNOWN",
    "--, DOWN",
    "+-, HEALTHY",
    "+--, DOWN",
    "--+, HEALTHY",
    "+-+-, HEALTHY"
  })
  void kubeProxy_isDownAfterTwoFailedHealthChecks(String checks, KubeProxy expected) {
    Topology empty = new Topology("n1", new TreeMap<>(), NodeView.EMPTY, Plan.EMPTY);
    ForwardingCheck check =
        new ForwardingCheck(empty, syn -> {}, syn -> {}, List::of, Duration.ZERO, 0, 0);

    checks
        .chars()
        .forEach(
            result ->
                check.kubeProxyChecked(result == '+' ? ProxyAnswer.HEALTHY : ProxyAnswer.NONE, 0));

    assertThat(check.report(0).kubeProxy()).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({
    "CILIUM_HEALTHY CILIUM_ALONE, CILIUM, ABSENT",
    "CILIUM_ALONE RUNS RUNS ONLY_EBPF, CILIUM, ABSENT",
    "CILIUM_ALONE CILIUM_HEALTHY, CILIUM_AND_KUBE_PROXY, HEALTHY"
  })
  void ciliumsOwnHealthPort_provesTheReplacement_untilKubeProxyAnswers(
      String answers, DataPlane plane, KubeProxy kubeProxy) {
    Topology empty = new Topology("n1", new TreeMap<>(), NodeView.EMPTY, Plan.EMPTY);
    ForwardingCheck check =
        new ForwardingCheck(empty, syn -> {}, syn -> {}, List::of, Duration.ZERO, 0, 0);

    for (String answer : answers.split(" ", -1)) {
      check.kubeProxyChecked(ProxyAnswer.valueOf(answer), 0);
    }

    assertThat(check.report(0).dataPlane()).isEqualTo(plane);
    assertThat(check.report(0).kubeProxy()).isEqualTo(kubeProxy);
  }

  @ParameterizedTest
  @CsvSource({"-, UNKNOWN", "+-, HEALTHY", "+--, DOWN", "--+, HEALTHY", "+-+-, HEALTHY"})
  void ciliumAgent_isDownAfterTwoFailedHealthChecks(String checks, CiliumAgent expected) {
    Topology empty = new Topology("n1", new TreeMap<>(), NodeView.EMPTY, Plan.EMPTY);
    ForwardingCheck check =
        new ForwardingCheck(empty, syn -> {}, syn -> {}, List::of, Duration.ZERO, 0, 0);

    checks
        .chars()
        .forEach(
            result ->
                check.ciliumChecked(
                    result == '+' ? CiliumAgent.HEALTHY : CiliumAgent.DOWN,
                    () -> Duration.ofDays(1),
                    0));

    assertThat(check.report(0).cilium()).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({"30, 0, STARTING", "30, 59, STARTING", "30, 60, HEALTHY", "3600, 0, HEALTHY"})
  void ciliumAgent_isStartingOnlyAfterABoot(int uptime, int healthyFor, CiliumAgent expected) {
    Topology empty = new Topology("n1", new TreeMap<>(), NodeView.EMPTY, Plan.EMPTY);
    ForwardingCheck check =
        new ForwardingCheck(empty, syn -> {}, syn -> {}, List::of, Duration.ZERO, 0, 0);
    var healthy = CiliumAgent.HEALTHY;

    check.ciliumChecked(healthy, () -> Duration.ofSeconds(uptime), 0);
    check.ciliumChecked(
        healthy,
        () -> Duration.ofSeconds(uptime + healthyFor),
        Duration.ofSeconds(healthyFor).toNanos());

    assertThat(check.report(0).cilium()).isEqualTo(expected);
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3, 5})
  void firewallDropsOnlyTheProbes_withoutNodeRules_isOnlyReported(int nodes) {
    SimulatedLan lan = SimulatedLan.settled(nodes);
    lan.onlyProbesAreLost = true;
    lan.network = dropsThrough("n1");

    assertThat(lan.run(300).everFailed).isEmpty();
    assertThat(lan.problems("n1")).contains("NodeCheckUndecided");
  }

  /** The checks are four minutes apart. */
  @ParameterizedTest
  @CsvSource({
    "ONLY_EBPF, ABSENT",
    "NONE NONE ONLY_EBPF, ABSENT",
    "NONE NONE NONE NONE NONE, DOWN",
    "RUNS RUNS RUNS RUNS ONLY_EBPF, DOWN",
    "HEALTHY ONLY_EBPF ONLY_EBPF, DOWN",
    "HEALTHY ONLY_EBPF ONLY_EBPF ONLY_EBPF, ABSENT",
    "ONLY_EBPF RUNS, DOWN",
    "ONLY_EBPF HEALTHY, HEALTHY"
  })
  void kubeProxy_isAbsentOnlyBesideAnEbpfDataPlane_unlessItHasJustRun(
      String answers, KubeProxy expected) {
    Topology empty = new Topology("n1", new TreeMap<>(), NodeView.EMPTY, Plan.EMPTY);
    ForwardingCheck check =
        new ForwardingCheck(empty, syn -> {}, syn -> {}, List::of, Duration.ZERO, 0, 0);
    long now = 0;
    for (String answer : answers.split(" ", -1)) {
      now += Duration.ofMinutes(4).toNanos();
      check.kubeProxyChecked(ProxyAnswer.valueOf(answer), now);
    }
    assertThat(check.report(now).kubeProxy()).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({
    "ONLY_EBPF, ONLY_EBPF, ''",
    "ONLY_EBPF, RUNS, n2",
    "ONLY_EBPF, HEALTHY, n1 n2",
    "RUNS, RUNS, n1 n2",
    "CALICO_HEALTHY, CALICO_HEALTHY, ''",
    "CALICO_NOT_HEALTHY, CALICO_NOT_HEALTHY, ''",
    "NONE, NONE, n1 n2"
  })
  void clusterIp_isNotProbedWhereKubeProxyIsReplaced(
      ProxyAnswer first, ProxyAnswer second, String expected) {
    SimulatedLan lan = new SimulatedLan(2, 1);
    lan.kubeProxyAnswers("n1", first).kubeProxyAnswers("n2", second).run(2);
    Set<String> probers = new TreeSet<>();
    lan.network =
        (from, via, address) -> {
          if (address.equals(API)) {
            probers.add(from);
          }
          return Optional.of(via);
        };
    lan.run(20);
    assertThat(String.join(" ", probers)).isEqualTo(expected);
    assertThat(lan.result("n1")).isEqualTo(probers.contains("n1") ? Result.WORKS : Result.UNKNOWN);
  }

  /** The data path turns the node rules off where kube-proxy counts as replaced. */
  @ParameterizedTest
  @CsvSource({"CALICO_HEALTHY, false", "CALICO_NOT_HEALTHY, false", "ONLY_EBPF, true"})
  void nodeRules_stayOnWithCalicosEbpfDataPlane_butNotWithCilium(ProxyAnswer answer, boolean off) {
    SimulatedLan lan = new SimulatedLan(2, 1);
    lan.kubeProxyAnswers("n1", answer).kubeProxyAnswers("n2", answer).run(2);

    assertThat(DataPlane.of("n1", lan.reports()).replacesKubeProxy()).isEqualTo(off);
  }

  @Nested
  class ClientsThatGetAnswers {

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 5})
    void firewallBeginsToDropTheProbes_nothingMoves_evenWhenTheClientsPauseAndTheSpeakerRestarts(
        int nodes) {
      SimulatedLan lan = SimulatedLan.settled(nodes);
      lan.startClients(IPV4);
      lan.startClients(IPV6);
      lan.network = dropsThrough("n1");
      assertThat(lan.run(40).reports().get("n1").checks().filteredLinks()).containsExactly("eth0");

      lan.stopClients();
      lan.run(120).stopSpeaker("n1");
      lan.run(10).startSpeaker("n1");
      assertThat(lan.run(10).everFailed).isEmpty();
    }

    @Test
    void firewallBeginsToDropTheProbes_anAddressWithoutClientsStaysToo() {
      SimulatedLan lan = SimulatedLan.examining(3);
      lan.startClients(IPV4);
      lan.network = dropsThrough("n1");

      assertThat(lan.run(60).reports().get("n1").checks().servedElsewhere()).isEmpty();
      assertThat(lan.everMoved).isEmpty();
    }

    /** The Services are probed in turn, so their silences are reported one after the other. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void firewallBeginsToDropTheProbes_nothingMoves_whicheverServiceHasTheClients(int used) {
      List<IpAddress> addresses = List.of(IPV4, IPV4.next(), IPV4.next().next());
      SimulatedLan lan =
          new SimulatedLan(3, 1)
              .services(
                  addresses.stream()
                      .map(address -> new ProbeTarget(address, 80, Set.of()))
                      .toArray(ProbeTarget[]::new))
              .run(20);
      lan.startClients(addresses.get(used));

      lan.network = dropsThrough("n1");

      assertThat(lan.run(120).everMoved).isEmpty();
    }

    @Test
    void firewallDropsTheProbes_andOnlyAnUnprobedServiceHasClients_probedOnesMoveAfterTheDelay() {
      SimulatedLan lan =
          new SimulatedLan(3, 1).services(new ProbeTarget(IPV4, 80, Set.of())).run(20);
      lan.startClients(IPV4.next());

      lan.network = dropsThrough("n1");

      assertThat(lan.run(120).everMoved).isEmpty();
      assertThat(lan.run(60).everMoved).containsExactly(IPV4);
      assertThat(lan.everFailed).isEmpty();
    }

    @Test
    void answersFromBeforeAFailure_doNotHideIt() {
      SimulatedLan lan = SimulatedLan.settled(3);
      lan.startClients(IPV4);
      lan.run(5).stopClients();
      lan.network = dropsThrough("n1");

      assertThat(lan.run(5).failures()).containsOnlyKeys("n1");
    }

    @Test
    void afterTheFirewallIsRemoved_theCheckWorksAgain() {
      SimulatedLan lan = SimulatedLan.settled(3);
      lan.startClients(IPV4);
      lan.network = dropsThrough("n1");
      lan.run(10).network = HEALTHY;
      assertThat(lan.run(10).reports().get("n1").checks().filteredLinks()).isEmpty();

      lan.stopClients();
      lan.network = dropsThrough("n1");
      assertThat(lan.run(5).failures()).containsOnlyKeys("n1");
    }

    @Test
    void clientsOfOneService_doNotKeepAnotherServiceOnANodeThatCannotServeIt() {
      IpAddress other = IPV4.next();
      SimulatedLan lan =
          new SimulatedLan(3, 1)
              .services(new ProbeTarget(IPV4, 80, Set.of()), new ProbeTarget(other, 80, Set.of()))
              .run(20);
      lan.startClients(IPV4);
      lan.network = drops((via, address) -> via.equals("n1") && !address.equals(IPV4));

      assertThat(lan.run(40).everMoved).containsExactly(other);
      assertThat(lan.everFailed).isEmpty();
    }
  }

  @Test
  void brokenNode_besideOneWithADeadPort_getsNoVerdict_andSaysSo() {
    SimulatedLan lan = SimulatedLan.settled(3);
    lan.network =
        (from, via, address) -> Optional.of(via).filter(node -> !(from + via).contains("n2"));
    assertThat(lan.run(150).problems("n2")).as("it has a verdict").isEmpty();

    lan.network =
        (from, via, address) ->
            Optional.of(via).filter(node -> !(from + via).contains("n2") && !via.equals("n1"));
    assertThat(lan.run(100).problems("n1")).isEmpty();
    assertThat(lan.run(30).problems("n1")).containsExactly("NodeCheckUndecided");

    lan.network = HEALTHY;
    assertThat(lan.run(10).problems("n1")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"HEALTHY NONE NONE, 1", "NONE NONE NONE, 0", "HEALTHY NONE NONE HEALTHY, 0"})
  void lastKubeProxy_isReportedAsDown_onlyIfItHasBeenHealthy(String answers, int problems) {
    Topology alone = new Topology("n1", new TreeMap<>(), NodeView.EMPTY, Plan.EMPTY);
    ForwardingCheck check =
        new ForwardingCheck(alone, syn -> {}, syn -> {}, List::of, Duration.ZERO, 0, 0);

    Stream.of(answers.split(" ", -1))
        .forEach(answer -> check.kubeProxyChecked(ProxyAnswer.valueOf(answer), 0));

    assertThat(check.problems(0))
        .hasSize(problems)
        .allMatch(problem -> problem.is(ProblemCode.KUBE_PROXY_DOWN));
  }
}
