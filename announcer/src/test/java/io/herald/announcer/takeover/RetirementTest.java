package io.herald.announcer.takeover;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.IpAddress;
import io.herald.model.nodes.NodeStatus;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Claim;
import io.herald.model.plan.LinkSelection;
import io.herald.model.snapshot.ServiceKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The owner "o" is retiring; "s" comes after it, then "t". */
class RetirementTest {
  private static final IpAddress ADDRESS = IpAddress.parse("192.0.2.10");

  private static Assignment planned(boolean retiring, String... nodes) {
    return new Assignment(
        ADDRESS,
        new TreeSet<>(List.of(new ServiceKey("default", "nginx"))),
        Stream.of(nodes).map(node -> new Candidate(node, LinkSelection.ALL)).toList(),
        5,
        retiring);
  }

  private static Situation of(
      String node, Assignment planned, Map<String, NodeStatus> peers, Optional<Claim> own) {
    return of(node, planned, peers, own, Optional.empty());
  }

  private static Situation of(
      String node,
      Assignment planned,
      Map<String, NodeStatus> peers,
      Optional<Claim> own,
      Optional<Claim> competitor) {
    return new Situation(
        node,
        Optional.of(planned),
        peers,
        Set.of(),
        false,
        own,
        false,
        competitor,
        5,
        LanProbeState.NOT_PROBED,
        true,
        true,
        Set.of(),
        false);
  }

  @ParameterizedTest
  @CsvSource({
    "UP, true",
    "UNKNOWN, true",
    "LEAVING, true",
    "SPEAKER_DOWN, true",
    "RESTARTED, true",
    "NODE_DOWN, false",
  })
  void owner_leavesNewClientsToItsSuccessor_unlessTheSuccessorHasDied(
      NodeStatus successor, boolean left) {
    Assignment planned = planned(true, "o", "s", "t");
    Situation situation = of("o", planned, Map.of("s", successor), Optional.empty());
    assertThat(Retirement.ownersView(situation, planned)).isEqualTo(planned.retiring(left));
  }

  @ParameterizedTest
  @CsvSource({
    "UP, true",
    "UNKNOWN, true",
    "LEAVING, true",
    "SPEAKER_DOWN, false",
    "RESTARTED, false",
    "NODE_DOWN, false",
  })
  void successor_answersNewClients_whileTheOwnerAnswersItself(
      NodeStatus owner, boolean answersNewClients) {
    Situation situation =
        of("s", planned(true, "o", "s", "t"), Map.of("o", owner), Optional.empty());
    assertThat(Retirement.answersNewClients(situation)).isEqualTo(answersNewClients);
  }

  @Test
  void otherNodes_doNotAnswerNewClients() {
    Map<String, NodeStatus> all = Map.of("o", NodeStatus.UP, "s", NodeStatus.UP);
    Optional<Claim> none = Optional.empty();
    Assignment retiring = planned(true, "o", "s", "t");
    assertThat(Retirement.answersNewClients(of("o", retiring, all, none))).isFalse();
    assertThat(Retirement.answersNewClients(of("t", retiring, all, none))).isFalse();
    assertThat(Retirement.answersNewClients(of("s", planned(false, "o", "s"), all, none)))
        .isFalse();
    assertThat(Retirement.answersNewClients(of("s", planned(true, "s"), all, none))).isFalse();
    Optional<Claim> own = Optional.of(new Claim(ADDRESS, "s", 6, true));
    assertThat(Retirement.answersNewClients(of("s", retiring, all, own))).as("took over").isFalse();
  }

  /** The owner sends its claims to a speaker that it has just heard from. */
  @ParameterizedTest
  @CsvSource({"o, true", "t, false"})
  void anotherNodeAnswers_successorAnswersNewClients_ifThatNodeIsTheOwner(
      String other, boolean answersNewClients) {
    Optional<Claim> competitor = Optional.of(new Claim(ADDRESS, other, 5, false));
    Map<String, NodeStatus> all = Map.of("o", NodeStatus.UP, "t", NodeStatus.UP);
    Situation situation = of("s", planned(true, "o", "s", "t"), all, Optional.empty(), competitor);
    assertThat(Retirement.answersNewClients(situation)).isEqualTo(answersNewClients);
  }

  @Test
  void standbyThatTookOver_answersAllClients() {
    Assignment planned = planned(true, "o", "s", "t");
    Situation situation = of("s", planned, Map.of("t", NodeStatus.UP), Optional.empty());
    assertThat(Retirement.ownersView(situation, planned).retiring()).isFalse();
  }
}
