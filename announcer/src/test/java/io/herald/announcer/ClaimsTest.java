package io.herald.announcer;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.actors.protocol.AnnouncerCommand;
import io.herald.announcer.takeover.AnnouncedAddress;
import io.herald.announcer.takeover.SituationTracker;
import io.herald.announcer.takeover.Views;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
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
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Node "b" took an address over from "a", which is seen on the LAN announcing it. */
class ClaimsTest {

  private static final IpAddress VIP = IpAddress.parse("192.0.2.10");
  private static final MacAddress OWNERS = MacAddress.parse("02:00:00:00:00:0a");
  private static final Claim TAKEN = new Claim(VIP, "b", 5, true);

  private long now;
  private final List<AnnouncerCommand> sent = new ArrayList<>();
  private final RecordingOutput out = new RecordingOutput((id, message) -> sent.add(message));
  private final List<Claim> told = out.toldToNodes;
  private final List<String> timeline = RecordingWire.newTimeline();
  private final RecordingWire wire = new RecordingWire("b", timeline);
  private final SituationTracker tracker = new SituationTracker("b", wire.announced(), () -> now);
  private final AnnouncerContext speaker =
      new AnnouncerContext(
          "b", new MemberId("127.0.0.2:7946#2"), wire, out, AnnouncerListener.NONE, () -> now);
  private final Claims claims =
      new Claims(speaker, tracker, new Reconciliation(speaker, tracker, () -> true));

  @BeforeEach
  void takeOver() {
    List<Candidate> candidates =
        List.of(new Candidate("a", LinkSelection.ALL), new Candidate("b", LinkSelection.ALL));
    Assignment planned = new Assignment(VIP, new TreeSet<>(), candidates, 4);
    tracker.applyPlan(Plan.of(new PlanVersion(1, 1), List.of(planned), List.of()));
    Link link = new Link("eth0", 2, OWNERS, true, true, List.of());
    MemberId memberId = new MemberId("127.0.0.1:7946#1");
    tracker
        .peers()
        .updateReports(Map.of("a", new SpeakerReport("a", memberId, List.of(link), false)));
    wire.announce(new AnnouncedAddress(TAKEN, planned, now));
  }

  @Test
  void ownerUnreachable_isStillSentTheClaim_thenGetsItsAddressBack() {
    Views.set(tracker, "a", NodeStatus.NODE_DOWN, 0);

    claims.onCompetitorSeen(VIP, OWNERS);
    assertThat(timeline).contains("b announce again " + VIP);
    assertThat(sent).noneMatch(AnnouncerActor.StopAnswering.class::isInstance);
    assertThat(told).containsExactly(TAKEN);

    now += Duration.ofSeconds(1).toNanos();
    claims.onCompetitorSeen(VIP, OWNERS);
    assertThat(sent).last().isInstanceOf(AnnouncerActor.StopAnswering.class);
    assertThat(told).as("or both would give way").containsExactly(TAKEN);
  }

  @Test
  void ownerReachable_isOnlySentTheClaim() {
    Views.set(tracker, "a", NodeStatus.UP, 0);

    for (int sight = 0; sight < 5; sight++) {
      claims.onCompetitorSeen(VIP, OWNERS);
      now += Duration.ofSeconds(1).toNanos();
    }

    assertThat(told).hasSize(5).containsOnly(TAKEN);
    assertThat(sent).isEmpty();
  }

  @Test
  void takeover_isRepeatedToTheOwner_andOnlyNowAndThenToEveryone() {
    for (int tick = 0; tick < 8; tick++) {
      now += AnnouncementCore.TICK.toNanos();
      claims.repeat();
    }

    assertThat(out.toldToMembers).hasSize(8).endsWith("all").containsOnlyOnce("all");
    assertThat(out.toldToMembers.subList(0, 7)).containsOnly("127.0.0.1:7946");
  }

  @Test
  void disconnectedNode_getsRepeatedClaimsOnlyIfThePlanListsIt() {
    Views.set(tracker, "other", NodeStatus.UP, 0);
    claims.repeat();
    assertThat(told).isEmpty();

    Views.set(tracker, "a", NodeStatus.UP, 0);
    claims.repeat();
    assertThat(told).containsExactly(TAKEN);
  }

  @Test
  void newMember_isTheOnlyOneThatIsToldAgain() {
    claims.onConnected(Set.of("old:1"), List::of);
    now += Duration.ofMinutes(1).toNanos();
    out.toldToMembers.clear();

    claims.onConnected(Set.of("old:1", "new:1"), List::of);
    claims.tellNewcomers(List::of);

    assertThat(out.toldToMembers).containsExactly("new:1", "new:1");
  }
}
