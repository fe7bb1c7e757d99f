package io.herald.announcer.takeover;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.announcer.takeover.Decision.Announce;
import io.herald.announcer.takeover.Decision.HandOver;
import io.herald.announcer.takeover.Decision.Probe;
import io.herald.announcer.takeover.Decision.Provisional;
import io.herald.announcer.takeover.Decision.StopAnswering;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Claim;
import io.herald.model.plan.LinkSelection;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.snapshot.ServiceKey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests node "b" after its actor system was replaced. It followed plan 6.2, which gave it {@code
 * MINE} and gave "a" {@code ANOTHERS}, both with epoch 5; the packet I/O has kept answering for
 * {@code MINE}.
 */
class ResumeTest {
  private static final IpAddress MINE = IpAddress.parse("192.0.2.10");
  private static final IpAddress ANOTHERS = IpAddress.parse("192.0.2.11");

  private final Map<IpAddress, AnnouncedAddress> wire = new HashMap<>();
  private final SituationTracker tracker = new SituationTracker("b", wire, () -> 0);

  @BeforeEach
  void resume() {
    Plan last = plan(6, 2, assignment(MINE, 5, "b", "a"), assignment(ANOTHERS, 5, "a", "b"));
    Claim claim = new Claim(MINE, "b", 5, false);
    wire.put(MINE, new AnnouncedAddress(claim, last.assignment(MINE).orElseThrow(), 0));
    tracker.resume(last);
  }

  @Test
  void nothingHeardYet_answersAsBefore() {
    assertThat(decision(MINE)).isInstanceOf(Announce.class);
    assertThat(tracker.own().claims()).containsExactly(new Claim(MINE, "b", 5, false));
  }

  @Test
  void clusterHasAnOlderPlan_withoutTheAddress_answersAsBefore() {
    assertThat(take(plan(5, 99))).isEmpty();

    assertThat(decision(MINE)).isInstanceOf(Announce.class);
  }

  @Test
  void competitorHasAHigherClaim_yieldsBeforeThereIsAPlan() {
    tracker.recordClaim(new Claim(MINE, "a", 6, false));

    assertThat(decision(MINE)).isInstanceOf(StopAnswering.class);
  }

  @Test
  void nextPlanIsMadeFromAnOlderOne_andNamesAnother_handsOverAboveTheOwnEpoch() {
    take(plan(7, 1, assignment(MINE, 3, "a")));

    assertThat(decision(MINE))
        .isInstanceOfSatisfying(HandOver.class, over -> assertThat(over.epoch()).isEqualTo(6));
  }

  @Test
  void nextPlanIsMadeFromAnOlderOne_andNamesThisNode_claimsAboveTheEpochSeen() {
    take(plan(7, 1, assignment(ANOTHERS, 3, "b", "a")));
    assertThat(decision(ANOTHERS)).isInstanceOf(Probe.class);

    tracker.recordProbeResult(ANOTHERS, LanProbeState.NOBODY);

    assertThat(decision(ANOTHERS))
        .isInstanceOfSatisfying(Provisional.class, own -> assertThat(own.epoch()).isEqualTo(6));
  }

  @Test
  void ownAddressIsSilent_probesFirst() {
    SituationTracker silent = new SituationTracker("b", Map.of(), () -> 0);

    silent.resume(plan(6, 2, assignment(MINE, 5, "b", "a")));

    assertThat(Takeover.decide(silent.situation(MINE))).isInstanceOf(Probe.class);
  }

  private Decision decision(IpAddress address) {
    return Takeover.decide(tracker.situation(address));
  }

  private Optional<?> take(Plan plan) {
    return tracker.applyPlan(plan);
  }

  private static Plan plan(long term, long sequence, Assignment... assignments) {
    return Plan.of(new PlanVersion(term, sequence), List.of(assignments), List.of());
  }

  private static Assignment assignment(IpAddress address, long epoch, String... nodes) {
    return new Assignment(
        address,
        new TreeSet<>(List.of(new ServiceKey("default", "web"))),
        Stream.of(nodes).map(node -> new Candidate(node, LinkSelection.ALL)).toList(),
        epoch);
  }
}
