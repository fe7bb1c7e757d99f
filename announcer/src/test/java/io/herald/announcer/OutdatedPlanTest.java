package io.herald.announcer;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.announcer.arpndp.ProbePlan;
import io.herald.announcer.takeover.SituationTracker;
import io.herald.announcer.takeover.Views;
import io.herald.model.net.IpAddress;
import io.herald.model.nodes.NodeStatus;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Claim;
import io.herald.model.plan.LinkSelection;
import io.herald.model.plan.MemberId;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.report.SpeakerReport;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The plan of node "a" still names it as the owner, although it has yielded to "b". */
class OutdatedPlanTest {
  private static final IpAddress VIP = IpAddress.parse("192.0.2.10");

  private long now;

  @ParameterizedTest
  @CsvSource({"UP, 3", "NODE_DOWN, 1"})
  void owner_probesSeveralTimesBeforeItTakesTheAddressBack_whileTheOtherNodeIsUp(
      NodeStatus status, int probes) {
    var wire = new RecordingWire("a", RecordingWire.newTimeline());
    var tracker = new SituationTracker("a", wire.announced(), () -> now);
    var member = new MemberId("127.0.0.1:7946#1");
    var context =
        new AnnouncerContext(
            "a",
            member,
            wire,
            new RecordingOutput((id, message) -> {}),
            AnnouncerListener.NONE,
            () -> now);
    var planned =
        new Assignment(VIP, new TreeSet<>(), List.of(new Candidate("a", LinkSelection.ALL)), 4);
    tracker.applyPlan(Plan.of(new PlanVersion(1, 1), List.of(planned), List.of()));
    tracker.peers().updateReports(Map.of("a", new SpeakerReport("a", member, List.of(), false)));
    tracker.recordClaim(new Claim(VIP, "b", 5, true));
    now += Duration.ofSeconds(3).toNanos();
    Views.set(tracker, "b", status, now);

    new Reconciliation(context, tracker, () -> true).reconcile(VIP);

    assertThat(wire.probes).map(ProbePlan::probes).containsExactly(probes);
  }
}
