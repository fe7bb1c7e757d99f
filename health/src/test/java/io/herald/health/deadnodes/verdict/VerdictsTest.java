package io.herald.health.deadnodes.verdict;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.health.deadnodes.verdict.VerdictAction.DeclareDead;
import io.herald.health.deadnodes.verdict.VerdictAction.Probe;
import io.herald.health.deadnodes.verdict.VerdictAction.StartTimer;
import io.herald.health.deadnodes.verdict.VerdictEvent.NodesChanged;
import io.herald.health.deadnodes.verdict.VerdictEvent.Probed;
import io.herald.health.deadnodes.verdict.VerdictEvent.TimerFired;
import io.herald.health.deadnodes.verdict.VerdictEvent.VoteCast;
import io.herald.model.nodes.HeartbeatStatus;
import io.herald.model.nodes.NodeList;
import io.herald.model.nodes.NodeStatus;
import io.herald.model.nodes.NodeView;
import io.herald.model.nodes.Outage;
import io.herald.model.plan.MemberId;
import io.herald.model.report.SpeakerReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One vote among five speakers, which "a" holds on the silent node "b". */
class VerdictsTest {
  private final Verdicts verdicts = new Verdicts(Verdicts.Role.INITIATOR);
  private final List<VerdictAction> actions = new ArrayList<>();
  private Facts facts = facts();
  private long now;

  @BeforeEach
  void openVote() {
    handle(new NodesChanged(NodeView.EMPTY));
    handle(new TimerFired("b"));
    handle(new Probed("b", false));
  }

  @Test
  void noVoterObjects_nodeIsDeclaredDead() {
    vote("a", "c", "d", "e");

    assertThat(verdicts.declaredDead()).containsExactly("b");
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "c", "d", "e"})
  void oneVoterObjects_outweighsTheMajority(String objector) {
    for (String voter : List.of("a", "c", "d", "e")) {
      handle(new VoteCast("b", voter, voter.equals(objector)));
    }
    handle(new TimerFired("b"));

    assertThat(verdicts.declaredDead()).isEmpty();
  }

  @Test
  void voteAfterTheTimeout_stillCounts() {
    vote("a", "c");
    handle(new TimerFired("b"));
    assertThat(verdicts.declaredDead()).isEmpty();

    vote("d");

    assertThat(verdicts.declaredDead()).containsExactly("b");
  }

  @Test
  void nodeLeavesTheView_theVerdictEnds() {
    vote("a", "c", "d", "e");

    Facts without = new Facts("a", Map.of(), NodeList.NONE, NodeView.EMPTY);
    verdicts.handle(new NodesChanged(facts.view()), without, 0);

    assertThat(verdicts.declaredDead()).isEmpty();
  }

  @Test
  void podsAreMarked_onlyAfterTheProof_andAnotherVote() {
    NodeView proven = facts.view();
    var unproven = Map.of("b", new Outage(0, false, Map.of(), false));
    NodeView before =
        new NodeView(proven.nodes(), proven.watched(), Map.of(), Map.of(), Set.of(), unproven);
    facts = new Facts("a", facts.reports(), NodeList.NONE, before);
    vote("a", "c", "d", "e");
    assertThat(verdicts.declaredDead()).containsExactly("b");

    facts = facts();
    handle(new NodesChanged(before));
    handle(new TimerFired("b"));
    handle(new Probed("b", false));
    assertThat(actions).noneMatch(DeclareDead.class::isInstance);

    vote("a", "c", "d", "e");
    assertThat(actions).last().isInstanceOf(DeclareDead.class);
  }

  @Test
  void undecidedVotes_becomeRare_andEndAfterAMinute() {
    List<Duration> attempts = new ArrayList<>();
    Optional<Duration> timer = Optional.of(Duration.ZERO);
    for (int round = 0; round < 1000 && timer.isPresent(); round++) {
      now += timer.get().toNanos();
      actions.clear();
      handle(new TimerFired("b"));
      if (actions.stream().anyMatch(Probe.class::isInstance)) {
        attempts.add(Duration.ofNanos(now));
        handle(new Probed("b", false));
      }
      timer =
          actions.stream()
              .filter(StartTimer.class::isInstance)
              .map(it -> ((StartTimer) it).delay())
              .findFirst();
    }

    assertThat(attempts).hasSizeLessThan(25);
    assertThat(attempts.get(attempts.size() - 1))
        .isBetween(Duration.ofSeconds(58), Duration.ofSeconds(75));
  }

  private void vote(String... silentTo) {
    for (String voter : silentTo) {
      handle(new VoteCast("b", voter, false));
    }
  }

  private void handle(VerdictEvent event) {
    actions.addAll(verdicts.handle(event, facts, now));
  }

  private static Facts facts() {
    Map<String, SpeakerReport> reports = new HashMap<>();
    for (String node : List.of("a", "b", "c", "d", "e")) {
      MemberId memberId = new MemberId("192.0.2." + (reports.size() + 1) + ":7946#1");
      reports.put(node, new SpeakerReport(node, memberId, List.of(), false, 1));
    }
    var silent =
        new NodeView.Entry(
            NodeStatus.NODE_DOWN, 0, HeartbeatStatus.SILENT, false, false, "192.0.2.2");
    return new Facts(
        "a", reports, NodeList.NONE, new NodeView(Map.of("b", silent), Set.of("b"), Map.of()));
  }
}
