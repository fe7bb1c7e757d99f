package io.herald.announcer.takeover;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.IpAddress;
import io.herald.model.nodes.NodeStatus;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Claim;
import io.herald.model.plan.LinkSelection;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Nodes "a" and "b" both announce an address. Each sees the other's announcement once a second, and
 * neither receives any message from the other.
 */
class UnreachableCompetitorsTest {
  private static final IpAddress VIP = IpAddress.parse("192.0.2.10");
  private static final Duration FRAME_INTERVAL = Duration.ofSeconds(1);

  private long now = Duration.ofDays(1).toNanos();
  private final Map<String, Map<IpAddress, AnnouncedAddress>> wires =
      Map.of("a", new HashMap<>(), "b", new HashMap<>());
  private final SituationTracker a = new SituationTracker("a", wires.get("a"), () -> now);
  private final SituationTracker b = new SituationTracker("b", wires.get("b"), () -> now);

  private void answers(SituationTracker node, String name, long epoch, String... candidates) {
    Assignment assignment =
        new Assignment(
            VIP,
            new TreeSet<>(),
            Stream.of(candidates).map(any -> new Candidate(any, LinkSelection.ALL)).toList(),
            4);
    node.applyPlan(Plan.of(new PlanVersion(1, 1), List.of(assignment), List.of()));
    Views.set(node, name.equals("a") ? "b" : "a", NodeStatus.NODE_DOWN, now);
    Claim claim = new Claim(VIP, name, epoch, epoch > 4);
    wires.get(name).put(VIP, new AnnouncedAddress(claim, assignment, now));
  }

  /** Returns whether {@code node} keeps answering. */
  private static boolean standsAgainst(SituationTracker node, String other) {
    node.recordCompetitor(VIP, other).ifPresent(node::recordClaim);
    return !(Takeover.decide(node.situation(VIP)) instanceof Decision.StopAnswering);
  }

  @Test
  void takenOverFromALiveOwner_isGivenBackWhenTheOwnerIsSeenAgain() {
    answers(a, "a", 4, "a", "b");
    answers(b, "b", 5, "a", "b");
    assertThat(standsAgainst(a, "b")).isTrue();
    assertThat(standsAgainst(b, "a")).as("a word may be on its way").isTrue();

    now += FRAME_INTERVAL.toNanos();
    assertThat(standsAgainst(a, "b")).isTrue();
    assertThat(standsAgainst(b, "a")).isFalse();
  }

  @Test
  void eachHasItsOwnPlan_theHigherNameWins() {
    answers(a, "a", 4, "a", "b");
    answers(b, "b", 4, "b");
    for (int sight = 0; sight < 3; sight++) {
      assertThat(standsAgainst(a, "b")).isTrue();
      assertThat(standsAgainst(b, "a")).isTrue();
      now += FRAME_INTERVAL.toNanos();
    }

    assertThat(standsAgainst(a, "b")).isFalse();
    assertThat(standsAgainst(b, "a")).isTrue();
  }

  @Test
  void seenAgainAfterAWhile_countsAsANewConflict() {
    answers(b, "b", 5, "a", "b");
    assertThat(standsAgainst(b, "a")).isTrue();

    now += Duration.ofMinutes(1).toNanos();
    assertThat(standsAgainst(b, "a")).isTrue();
  }

  @Test
  void reachableCompetitor_noClaimIsAssumedForIt() {
    answers(b, "b", 5, "a", "b");
    Views.set(b, "a", NodeStatus.UP, now);

    assertThat(b.recordCompetitor(VIP, "a")).isEmpty();
  }
}
