package io.herald.announcer.takeover;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.IpAddress;
import io.herald.model.nodes.NodeStatus;
import io.herald.model.nodes.NodeView;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Claim;
import io.herald.model.plan.LinkSelection;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.snapshot.NodeFailure;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The plan gives an address to "a", then "b", then "c", and no allocator changes it. */
class FailedCandidateTest {

  private static final IpAddress VIP = IpAddress.parse("192.0.2.10");
  private static final Assignment PLANNED =
      new Assignment(
          VIP,
          new TreeSet<>(),
          Stream.of("a", "b", "c").map(node -> new Candidate(node, LinkSelection.ALL)).toList(),
          4);

  private long now;
  private final Map<IpAddress, AnnouncedAddress> wire = new HashMap<>();

  private SituationTracker tracker(String self, String failed, String down) {
    SituationTracker tracker = new SituationTracker(self, wire, () -> now);
    tracker.applyPlan(Plan.of(new PlanVersion(1, 1), List.of(PLANNED), List.of()));
    Set<String> others = new TreeSet<>(Set.of("a", "b", "c"));
    others.remove(self);
    Views.watch(tracker, others);
    others.forEach(
        node ->
            Views.set(
                tracker, node, down.contains(node) ? NodeStatus.NODE_DOWN : NodeStatus.UP, now));
    Map<String, NodeFailure> failures =
        Stream.of("a", "b", "c")
            .filter(failed::contains)
            .collect(
                Collectors.toMap(
                    node -> node, node -> NodeFailure.of(NodeFailure.Check.FORWARDING)));
    tracker.updateNodes(new NodeView(tracker.peers().nodes().nodes(), others, failures));
    if (self.equals("a")) {
      wire.put(VIP, new AnnouncedAddress(new Claim(VIP, "a", 4, false), PLANNED, now));
    }
    return tracker;
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          the owner fails and hands over        | a | a   | -  | HandOver to b
          the first standby takes over          | b | a   | -  | Probe
          the second standby waits              | c | a   | -  | StopAnswering
          a failed standby is skipped           | a | ab  | -  | HandOver to c
          a failed standby does not take over   | b | b   | a  | StopAnswering
          the next standby does instead         | c | b   | a  | Probe
          a failed standby is the last resort   | b | b   | ac | Probe
          all fail, and the owner stays         | a | abc | -  | Announce
          all fail, and no standby takes over   | b | abc | -  | StopAnswering
          the owner fails, the others are dead  | a | a   | bc | Announce
          """)
  void decision_whenCandidatesFailACheck(
      String what, String self, String failed, String down, String expected) {
    Decision decision = Takeover.decide(tracker(self, failed, down).situation(VIP));

    String to = decision instanceof Decision.HandOver over ? " to " + over.to() : "";
    assertThat(decision.getClass().getSimpleName() + to).as(what).isEqualTo(expected);
  }

  @Test
  void ownerIsCutOff_yieldsToTheNodeThatAnnouncesItsAddress() {
    SituationTracker owner = tracker("a", "-", "bc");
    Claim own = owner.own().claim(VIP).orElseThrow();
    assertThat(ClaimOrder.outranks(own, owner.recordCompetitor(VIP, "b").orElseThrow()))
        .as("a takeover this early is a mistake")
        .isTrue();

    now += Duration.ofSeconds(2).toNanos();

    assertThat(ClaimOrder.outranks(owner.recordCompetitor(VIP, "b").orElseThrow(), own)).isTrue();
  }

  @Test
  void planHasDroppedTheFailedOwner_itsAnswersOnTheLanStillDoNotCount() {
    SituationTracker standby = tracker("b", "a", "a");
    Assignment next =
        new Assignment(VIP, new TreeSet<>(), PLANNED.candidates().stream().skip(1).toList(), 5);

    standby.applyPlan(Plan.of(new PlanVersion(1, 2), List.of(next), List.of()));

    assertThat(standby.hasFailed("a", VIP)).isTrue();
    assertThat(standby.hasFailed("c", VIP)).isFalse();
  }

  @Test
  void standbyHasTakenOver_neverYieldsToTheFailedOwner() {
    SituationTracker standby = tracker("b", "a", "a");
    Claim own = new Claim(VIP, "b", 5, true);
    wire.put(VIP, new AnnouncedAddress(own, PLANNED, now));

    for (int second = 0; second < 5; second++) {
      assertThat(ClaimOrder.outranks(own, standby.recordCompetitor(VIP, "a").orElseThrow()))
          .isTrue();
      now += Duration.ofSeconds(1).toNanos();
    }
  }
}
