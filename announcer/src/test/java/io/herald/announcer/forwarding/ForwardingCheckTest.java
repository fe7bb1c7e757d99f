package io.herald.announcer.forwarding;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.actors.net.IpAddress;
import io.herald.actors.net.IpFamily;
import io.herald.actors.plan.ProbeTarget;
import io.herald.actors.snapshot.NodeFailure;
import io.herald.announcer.liveness.Forwarding;
import io.herald.announcer.wire.ProbeWire.Handshake;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which nodes fail the forwarding check, for each kind of failure and of false alarm. */
class ForwardingCheckTest {

  private static final Handshake CLIENT =
      new Handshake(SimulatedLan.IPV4, IpAddress.parse("198.51.100.7"), true);
  private static final Handshake PROBER =
      new Handshake(SimulatedLan.IPV4, IpAddress.parse("192.0.2.2"), true);

  private static SimulatedLan.Network dropsThrough(String... nodes) {
    return (from, via, address) -> Optional.of(via).filter(node -> !List.of(nodes).contains(node));
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3, 5, 20})
  void rulesAreGone_theNodeFails_untilTheyAreBack(int nodes) {
    SimulatedLan lan = new SimulatedLan(nodes);

    lan.network = dropsThrough("n1");
    lan.run(4);
    assertThat(lan.failures())
        .isEqualTo(Map.of("n1", NodeFailure.of(NodeFailure.Check.FORWARDING)));

    lan.network = dropsThrough();
    lan.run(6);
    assertThat(lan.failures()).isEmpty();
    assertThat(lan.everFailed).containsExactly("n1");
  }

  @Test
  void standbyWithoutRules_routesTheProbesToTheOwner_andFails() {
    SimulatedLan lan = new SimulatedLan(4);

    lan.network = (from, via, address) -> Optional.of(via.equals("n2") ? "n1" : via);
    lan.run(4);

    assertThat(lan.failures()).containsOnlyKeys("n2");
  }

  @Test
  void twoOfThreeNodesLoseTheirRules_bothFail() {
    SimulatedLan lan = new SimulatedLan(3);

    lan.network = dropsThrough("n1", "n2");
    lan.run(6);

    assertThat(lan.failures()).containsOnlyKeys("n1", "n2");
  }

  @Test
  void deadPort_itsNodeFails_andNotThoseThatItCannotReach() {
    SimulatedLan lan = new SimulatedLan(3);

    lan.network =
        (from, via, address) ->
            Optional.of(via).filter(node -> !node.equals("n1") && !from.equals("n1"));
    lan.run(4);
    assertThat(lan.failures()).containsOnlyKeys("n1");

    lan.run(60);
    assertThat(lan.everFailed).containsExactly("n1");
  }

  @Test
  void oneFamilyIsBroken_theNodeFailsOnlyForThatFamily() {
    SimulatedLan lan = new SimulatedLan(3);

    lan.network =
        (from, via, address) ->
            Optional.of(via).filter(node -> !node.equals("n1") || address.isIpv4());
    lan.run(4);

    assertThat(lan.failures().get("n1").families()).containsExactly(IpFamily.IPV6);
  }

  /** No working pod, source ranges, a firewall on all nodes, or rules that are gone everywhere. */
  @ParameterizedTest
  @ValueSource(ints = {2, 3, 5})
  void noProbeIsAnswered_nobodyFails(int nodes) {
    SimulatedLan lan = new SimulatedLan(nodes);

    lan.network = (from, via, address) -> Optional.empty();
    lan.run(60);
    lan.network = dropsThrough();
    lan.run(20);

    assertThat(lan.everFailed).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {33, 50, 67, 90})
  void somePodsAreBroken_nobodyFails(int percent) {
    SimulatedLan lan = new SimulatedLan(3);

    lan.network =
        (from, via, address) -> Optional.of(via).filter(node -> lan.random.nextInt(100) >= percent);
    lan.run(600);

    assertThat(lan.everFailed).isEmpty();
  }

  @Test
  void saturatedLink_dropsAndDelaysProbes_nobodyFails() {
    SimulatedLan lan = new SimulatedLan(3);

    lan.network =
        (from, via, address) ->
            Optional.of(via).filter(node -> !node.equals("n1") || lan.random.nextInt(100) >= 30);
    lan.delay = via -> via.equals("n1") ? Duration.ofMillis(700).toNanos() : 0;
    lan.run(300);

    assertThat(lan.everFailed).isEmpty();
  }

  @Test
  void onlyOneProberGetsNoAnswer_nobodyFails() {
    SimulatedLan lan = new SimulatedLan(3);

    lan.network =
        (from, via, address) -> Optional.of(via).filter(node -> !(from + via).equals("n2n1"));
    lan.run(60);

    assertThat(lan.everFailed).isEmpty();
  }

  @Test
  void firewallOnOneNode_dropsOnlyTheProbes_theNodePassesWhileItServesClients() {
    SimulatedLan lan = new SimulatedLan(3);

    lan.network = dropsThrough("n1");
    lan.handshakes.put("n1", Set.of(CLIENT));
    lan.run(120);
    lan.handshakes.clear();
    lan.run(50);
    assertThat(lan.everFailed).isEmpty();

    lan.run(15);
    assertThat(lan.failures()).containsOnlyKeys("n1");
  }

  @Test
  void onlyTheProbesAreKnownToBeDropped_theNodePasses_untilAClientIsDroppedToo() {
    SimulatedLan lan = new SimulatedLan(3);

    lan.network = dropsThrough("n1");
    lan.worksLocally = true;
    lan.run(120);
    assertThat(lan.everFailed).isEmpty();

    lan.handshakes.put("n1", Set.of(new Handshake(CLIENT.server(), CLIENT.client(), false)));
    lan.run(1);
    assertThat(lan.failures()).containsOnlyKeys("n1");
  }

  @Test
  void firewallIsLiftedAsAClientConnects_theNodeNeverFails() {
    SimulatedLan lan = new SimulatedLan(3);
    var healthy = lan.network;
    lan.network = dropsThrough("n1");
    lan.worksLocally = true;
    lan.run(10);

    lan.network = healthy;
    lan.handshakes.put("n1", Set.of(CLIENT, PROBER));
    lan.run(10);

    assertThat(lan.everFailed).isEmpty();
  }

  @Test
  void firewallIsLifted_butThePortCannotSend_theNodeFails() {
    SimulatedLan lan = new SimulatedLan(3);
    lan.network = dropsThrough("n1");
    lan.worksLocally = true;
    lan.run(10);

    lan.handshakes.put("n1", Set.of(CLIENT, PROBER));
    lan.run(5);

    assertThat(lan.failures()).containsOnlyKeys("n1");
  }

  @Test
  void portReceivesButCannotSend_theNodeFails_althoughItAnswersClients() {
    SimulatedLan lan = new SimulatedLan(3);

    lan.network = dropsThrough("n1");
    lan.handshakes.put("n1", Set.of(CLIENT, PROBER));
    lan.run(4);

    assertThat(lan.failures()).containsOnlyKeys("n1");
  }

  @Test
  void directServerReturn_repliesComeFromTheBackend_nobodyFails() {
    SimulatedLan lan = new SimulatedLan(3);

    lan.network = (from, via, address) -> Optional.of("n3");
    lan.run(60);

    assertThat(lan.everFailed).isEmpty();
  }

  @Test
  void onlyPodOfALocalServiceIsBroken_itsNodeDoesNotFail() {
    SimulatedLan lan = new SimulatedLan(3);
    lan.targets =
        List.of(
            new ProbeTarget(SimulatedLan.IPV4, 81, Set.of("n1")),
            new ProbeTarget(SimulatedLan.IPV4, 82, Set.of("n2")));
    lan.run(20);

    lan.network = dropsThrough("n1");
    lan.run(60);

    assertThat(lan.everFailed).isEmpty();
  }

  @Test
  void speakerIsDown_everyWatcherJudgesTheNodeItself() {
    SimulatedLan lan = new SimulatedLan(5);
    lan.speakersDown.add("n1");
    lan.run(5);
    assertThat(lan.results("n5")).isEqualTo(Map.of("n1", Forwarding.PASSING));

    lan.network =
        (from, via, address) ->
            Optional.of(via).filter(node -> !node.equals("n1") || lan.random.nextInt(3) == 0);
    lan.run(4);
    assertThat(lan.results("n5")).isEqualTo(Map.of("n1", Forwarding.DEGRADED));

    lan.network = dropsThrough("n1");
    lan.run(4);
    assertThat(lan.results("n5")).isEqualTo(Map.of("n1", Forwarding.FAILING));
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 20})
  void atRest_eachSpeakerSendsTwoProbesASecondForEachFamily(int nodes) {
    SimulatedLan lan = new SimulatedLan(nodes);
    lan.sent = 0;

    lan.run(10);

    assertThat(lan.sent).isEqualTo(nodes * 2 * 2 * 10);
  }
}
