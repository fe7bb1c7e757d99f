package io.herald.datapath.connections.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.datapath.ThreeNodes;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.MacAddress;
import io.herald.model.nodes.HeartbeatStatus;
import io.herald.model.nodes.NodeStatus;
import io.herald.model.nodes.NodeView;
import io.herald.model.snapshot.NodeFailure;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RingVerifierTest {

  private static final Duration ROUND = Duration.ofMillis(500);
  private static final LocalView.LinkFamily PATH = new LocalView.LinkFamily("eth0", IpFamily.IPV4);

  private NodeView nodes = NodeView.EMPTY;
  private boolean carrier = true;
  private final RingVerifier verifier =
      new RingVerifier("b", PATH, segment("acd"), nodes, ThreeNodes.TIMEOUT);

  /** Each letter is a node. */
  private static MovableAddresses.Segment segment(String peers) {
    return new MovableAddresses.Segment(
        IpAddress.parse("10.9.0.1"),
        peers
            .chars()
            .mapToObj(
                node ->
                    new Ring.Peer(
                        Character.toString(node),
                        IpAddress.parse("10.0.0." + node),
                        List.of(new MacAddress(node))))
            .toList(),
        Set.of());
  }

  private String membersAfter(long rounds, String answering) {
    var returned = answering.chars().mapToObj(MacAddress::new).collect(Collectors.toSet());
    for (long round = 0; round < rounds; round++) {
      verifier.evaluate(returned, ROUND, nodes, carrier);
    }
    return verifier.ring().members().stream().map(Ring.Peer::node).collect(Collectors.joining());
  }

  @Test
  void restartedSpeaker_keepsPassingPackets_butPromisesNothingBeforeItsProbesReturn() {
    assertThat(membersAfter(0, "")).isEqualTo("cda");
    assertThat(verifier.verifiedNodes()).isEmpty();

    membersAfter(1, "ac");

    assertThat(verifier.verifiedNodes()).containsExactly("c", "a");
  }

  @ParameterizedTest
  @CsvSource({"9, ad, cda", "10, ad, da", "10, '', ''", "1000, acd, cda"})
  void silentPeer_leavesAfterTheTimeout_andReturnsWithItsFirstAnswer(
      int rounds, String answering, String members) {
    assertThat(membersAfter(rounds, answering)).isEqualTo(members);
    assertThat(membersAfter(1, "acd")).isEqualTo("cda");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void ownOutage_doesNotCountTowardTheTimeout(boolean keepsCarrier) {
    carrier = keepsCarrier;
    nodes =
        new NodeView(
            Map.of(),
            Set.of(),
            Map.of(),
            Map.of(),
            keepsCarrier ? Set.of("a", "c", "d") : Set.of());
    assertThat(membersAfter(1000, "")).isEqualTo("cda");

    carrier = true;
    nodes = NodeView.EMPTY;

    assertThat(membersAfter(9, "a")).isEqualTo("cda");
    assertThat(membersAfter(1, "a")).isEqualTo("a");
  }

  @Test
  void hungNode_leavesAlthoughItsKernelAnswers() {
    nodes =
        new NodeView(Map.of(), Set.of(), Map.of("c", NodeFailure.of(NodeFailure.Check.KUBELET)));

    assertThat(membersAfter(10, "acd")).isEqualTo("da");
  }

  @Test
  void peerWithoutASpeaker_staysUntilItsRulesMayLeadToADeadNode() {
    var down =
        new NodeView.Entry(NodeStatus.SPEAKER_DOWN, 0, HeartbeatStatus.NO_PROCESS, true, true, "");
    nodes = new NodeView(Map.of("c", down), Set.of(), Map.of());
    assertThat(membersAfter(100, "acd")).isEqualTo("cda");
    assertThat(membersAfter(20, "ac")).isEqualTo("a");

    nodes = NodeView.EMPTY;

    assertThat(membersAfter(1, "ac")).isEqualTo("ca");
  }

  @Test
  void newPeer_joinsOnlyWithAnAnswer() {
    verifier.update(Optional.of(segment("acde")));

    assertThat(membersAfter(1, "acd")).isEqualTo("cda");
    assertThat(membersAfter(1, "acde")).isEqualTo("cdea");
  }

  @Test
  void peerWithoutAReport_staysForAWhile() {
    verifier.update(Optional.of(segment("ac")));

    assertThat(membersAfter(RingVerifier.UNLISTED_TIMEOUT.dividedBy(ROUND) - 1, "acd"))
        .isEqualTo("cda");
    assertThat(membersAfter(1, "acd")).isEqualTo("ca");
    assertThat(verifier.probes()).hasSize(2);
  }

  @Test
  void silentMember_isNoLongerVerified_beforeItLeavesTheRing() {
    membersAfter(1, "acd");

    assertThat(membersAfter(4, "ad")).isEqualTo("cda");
    assertThat(verifier.verifiedNodes()).containsExactly("d", "a");
  }

  @ParameterizedTest
  @CsvSource({
    "UP, 30, '', true",
    "UP, 29, '', false",
    "UP, 30, d, true",
    "NODE_DOWN, 1000, '', false",
    "SPEAKER_DOWN, 1000, '', false"
  })
  void peer_isBlocked_ifItRunsAndDoesNotAnswer_whateverTheOthersDo(
      NodeStatus statusOfC, int rounds, String answering, boolean blocked) {
    var entry = new NodeView.Entry(statusOfC, 0, HeartbeatStatus.UNKNOWN, false, false, "");
    nodes = new NodeView(Map.of("c", entry), Set.of("c"), Map.of());

    membersAfter(rounds, answering);
    assertThat(verifier.blockedNodes()).isEqualTo(blocked ? List.of("c") : List.of());

    membersAfter(1, "c");
    assertThat(verifier.blockedNodes()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"UP, acd, true", "UP, ad, false", "NODE_DOWN, acd, false"})
  void ring_isSteady_onlyWhileAllPeersAreUpAndAnswer(
      NodeStatus status, String answering, boolean steady) {
    var entry = new NodeView.Entry(status, 0, HeartbeatStatus.UNKNOWN, false, false, "");
    nodes = new NodeView(Map.of("a", entry, "c", entry, "d", entry), Set.of(), Map.of());
    membersAfter(1, "acd");

    membersAfter(1, answering);

    assertThat(verifier.isSteady(nodes)).isEqualTo(steady);
  }
}
