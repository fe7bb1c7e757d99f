package io.herald.announcer.takeover;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.nodes.NodeStatus;
import io.herald.model.nodes.NodeView;
import io.herald.model.nodes.Outage;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Claim;
import io.herald.model.plan.LinkSelection;
import io.herald.model.plan.MemberId;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.plan.PlannedSessions;
import io.herald.model.plan.SessionKind;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.NodeFailure;
import io.herald.model.snapshot.ServiceKey;
import io.herald.model.testing.Takeovers;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what node "b" knows about one address that the plan gives to "a", then "b", then "c". */
class SituationTrackerTest {

  private static final IpAddress VIP = IpAddress.parse("192.0.2.10");
  private static final Claim OWN = new Claim(VIP, "b", 5, true);

  private static final Map<String, SpeakerReport> REPORTS_OF_ALL =
      Map.of("a", report("a", "10.0.0.1"), "c", report("c", "10.0.0.3"));

  private long now = Duration.ofDays(1).toNanos();
  private final Map<IpAddress, AnnouncedAddress> wire = new HashMap<>();
  private final SituationTracker tracker = new SituationTracker("b", wire, () -> now);

  @BeforeEach
  void planAndPeers() {
    tracker.applyPlan(plan(1, 4, "a", "b", "c"));
    Views.watch(tracker, Set.of("a", "c"));
    Views.set(tracker, "a", NodeStatus.UP, now);
    Views.set(tracker, "c", NodeStatus.UP, now);
  }

  private static Plan plan(long sequence, long epoch, String... nodes) {
    Assignment assignment =
        new Assignment(
            VIP,
            new TreeSet<>(List.of(new ServiceKey("default", "nginx"))),
            Stream.of(nodes).map(node -> new Candidate(node, LinkSelection.ALL)).toList(),
            epoch);
    return Plan.of(new PlanVersion(1, sequence), List.of(assignment), List.of());
  }

  private void started(Claim claim) {
    started(claim, tracker.plan().assignment(VIP).orElseThrow());
  }

  private void started(Claim claim, Assignment assignment) {
    wire.put(VIP, new AnnouncedAddress(claim, assignment, now));
    tracker.recordOwnClaim(claim);
  }

  private void stopped() {
    Claim claim = wire.remove(VIP).claim();
    tracker.recordOwnClaim(claim);
  }

  private void pass(Duration time) {
    now += time.toNanos();
  }

  private Decision decision() {
    return Takeover.decide(tracker.situation(VIP));
  }

  @Test
  void ownerSuspected_probesThenTakesOver() {
    Views.set(tracker, "a", NodeStatus.NODE_DOWN, now);
    assertThat(decision()).isInstanceOf(Decision.Probe.class);

    tracker.recordProbeResult(VIP, LanProbeState.NOBODY);
    assertThat(decision()).isInstanceOf(Decision.Provisional.class);
  }

  @Test
  void claimForAnAddressOutsideThePlan_isForgottenWithTheNextPlan() {
    IpAddress other = VIP.next();
    tracker.recordClaim(new Claim(other, "a", 7, true));
    tracker.recordClaim(new Claim(VIP, "a", 7, true));

    tracker.applyPlan(plan(2, 4, "a", "b", "c"));

    assertThat(tracker.situation(other))
        .usingRecursiveComparison()
        .isEqualTo(tracker.situation(other.next()));
    assertThat(tracker.mayBeWithLaterOwner(VIP)).isTrue();
  }

  @Test
  void addressFreedAndReassigned_isNewToTheLan() {
    tracker.applyPlan(plan(2, 1, "b", "a"));
    started(new Claim(VIP, "b", 1, false));
    tracker.applyPlan(Plan.of(new PlanVersion(1, 3), List.of(), List.of()));
    stopped();
    tracker.applyPlan(plan(4, 1, "b", "a"));

    assertThat(decision()).isInstanceOf(Decision.Probe.class);
    tracker.recordProbeResult(VIP, LanProbeState.OTHER_HOST);
    assertThat(decision())
        .as("somebody took it meanwhile")
        .isInstanceOf(Decision.StopAnswering.class);
  }

  @Test
  void addressInUse_hasNoHistoryOnlyForAnOwnerThatHasJustStarted() {
    SituationTracker owner = new SituationTracker("a", Map.of(), () -> now);
    Plan first = plan(1, 4, "a", "b", "c");
    owner.applyPlan(first);
    assertThat(owner.situation(VIP).isOwnedWithoutHistory()).isTrue();
    assertThat(owner.situation(VIP).isNew()).isFalse();
    assertThat(tracker.situation(VIP).isOwnedWithoutHistory()).isFalse();

    owner.recordOwnClaim(new Claim(VIP, "a", 4, false));
    assertThat(owner.situation(VIP).isOwnedWithoutHistory()).isFalse();
  }

  @Test
  void handedOverBeforeThereIsAPlan_isKept() {
    SituationTracker started = new SituationTracker("b", wire, () -> now);
    started(OWN, plan(2, 5, "b", "a").assignment(VIP).orElseThrow());

    assertThat(Takeover.decide(started.situation(VIP))).isInstanceOf(Decision.Announce.class);

    started.applyPlan(Plan.of(new PlanVersion(1, 3), List.of(), List.of()));
    assertThat(Takeover.decide(started.situation(VIP))).isInstanceOf(Decision.StopAnswering.class);
  }

  /** The old owner has read a plan that has not arrived here yet. */
  @Test
  void handedOverAMomentAgo_ownerAliveForLong_isNotHandedBack() {
    tracker.peers().updateReports(reports(true));
    pass(Duration.ofMinutes(1));
    tracker.applyPlan(plan(2, 4, "a", "c"));
    started(OWN, plan(3, 5, "b", "a").assignment(VIP).orElseThrow());

    pass(Duration.ofSeconds(10));
    assertThat(decision()).as("the plan is slow").isInstanceOf(Decision.Hold.class);

    pass(Duration.ofSeconds(6));
    assertThat(decision()).as("no such plan has come").isInstanceOf(Decision.HandOver.class);
  }

  @Test
  void handedOverByTheAnsweringNode_isNotOutdated() {
    tracker.peers().updateReports(REPORTS_OF_ALL);

    assertThat(tracker.isOutdatedHandOver(VIP, 8, "10.0.0.1:7946")).as("the owner's").isFalse();
    assertThat(tracker.isOutdatedHandOver(VIP, 8, "10.0.0.9:7946"))
        .as("somebody unknown's")
        .isFalse();
  }

  /**
   * The request waited for the cluster to reconnect, and its sender has since yielded to another
   * node.
   */
  @Test
  void handedOverWhileAThirdNodeAnswers_isOutdated() {
    tracker.peers().updateReports(REPORTS_OF_ALL);
    assertThat(tracker.isOutdatedHandOver(VIP, 8, "10.0.0.3:7946"))
        .as("the owner answers")
        .isTrue();

    tracker.recordClaim(new Claim(VIP, "c", 7, true));
    assertThat(tracker.isOutdatedHandOver(VIP, 8, "10.0.0.3:7946")).as("c took it over").isFalse();
    assertThat(tracker.isOutdatedHandOver(VIP, 8, "10.0.0.1:7946")).as("a yielded to c").isTrue();

    started(OWN);
    assertThat(tracker.isOutdatedHandOver(VIP, 8, "10.0.0.3:7946"))
        .as("it is here already")
        .isFalse();
  }

  /** A repeated request waited in a mailbox while the address came here and went back. */
  @Test
  void handedOverWithAnEpochBelowTheSendersClaim_isOutdated() {
    tracker.peers().updateReports(REPORTS_OF_ALL);
    tracker.recordClaim(new Claim(VIP, "a", 6, true));

    assertThat(tracker.isOutdatedHandOver(VIP, 5, "10.0.0.1:7946")).isTrue();
    assertThat(tracker.isOutdatedHandOver(VIP, 7, "10.0.0.1:7946")).isFalse();
  }

  /** A speaker that is short of CPU time reads hand-overs minutes after they were sent. */
  @Test
  void handedOverAfterItsServiceWasDeleted_isRefused_unlessThereIsNoPlanYet() {
    tracker.peers().updateReports(REPORTS_OF_ALL);
    tracker.applyPlan(Plan.of(new PlanVersion(1, 2), List.of(), List.of()));
    assertThat(tracker.isOutdatedHandOver(VIP, 8, "10.0.0.1:7946")).isTrue();

    SituationTracker started = new SituationTracker("b", wire, () -> now);
    started.peers().updateReports(REPORTS_OF_ALL);
    assertThat(started.isOutdatedHandOver(VIP, 8, "10.0.0.1:7946")).isFalse();
  }

  @Test
  void handedOverWhileTheOwnerIsDead_isNotOutdated() {
    tracker.peers().updateReports(REPORTS_OF_ALL);
    Views.set(tracker, "a", NodeStatus.NODE_DOWN, now);

    assertThat(tracker.isOutdatedHandOver(VIP, 8, "10.0.0.3:7946")).isFalse();
  }

  @Test
  void probeResult_expiresAfterAWhile() {
    Views.set(tracker, "a", NodeStatus.NODE_DOWN, now);
    tracker.recordProbeResult(VIP, LanProbeState.SPEAKER);
    assertThat(decision()).isInstanceOf(Decision.Hold.class);

    pass(Duration.ofSeconds(3));
    assertThat(decision()).isInstanceOf(Decision.Probe.class);
  }

  @Test
  void claimMadeAlone_isDoubtful_andYieldsWhenTheOwnerAnswersAfterAll() {
    Views.set(tracker, "a", NodeStatus.NODE_DOWN, now);
    Views.set(tracker, "c", NodeStatus.NODE_DOWN, now);
    started(OWN);
    assertThat(tracker.own().provisional()).containsExactly(OWN.markedInDoubt(true));

    Views.set(tracker, "c", NodeStatus.UP, now);
    Views.set(tracker, "a", NodeStatus.UP, now);
    assertThat(decision()).as("it may be silent").isInstanceOf(Decision.Provisional.class);

    tracker.recordClaim(new Claim(VIP, "a", 4, false));
    assertThat(decision()).isInstanceOf(Decision.StopAnswering.class);
  }

  @Test
  void claimThatWasHandedOver_isNotDoubted_whenTheOthersSeemDeadBeforeOrAfter() {
    Assignment handed = plan(1, 5, "a", "b", "c").assignment(VIP).orElseThrow();
    started(OWN, handed);
    Views.set(tracker, "a", NodeStatus.NODE_DOWN, now);
    Views.set(tracker, "c", NodeStatus.NODE_DOWN, now);
    assertThat(tracker.own().provisional()).containsExactly(OWN);

    started(OWN, handed);
    assertThat(tracker.own().provisional()).containsExactly(OWN);
  }

  @Test
  void claimMadeAlone_isNoLongerDoubted_whenTheOwnerStaysAway() {
    Views.set(tracker, "a", NodeStatus.NODE_DOWN, now);
    Views.set(tracker, "c", NodeStatus.NODE_DOWN, now);
    started(OWN);

    Views.set(tracker, "c", NodeStatus.UP, now);
    assertThat(tracker.own().provisional()).containsExactly(OWN.markedInDoubt(true));
    pass(Duration.ofSeconds(2));

    assertThat(tracker.own().provisional()).containsExactly(OWN);
    assertThat(decision()).isInstanceOf(Decision.Provisional.class);
  }

  @Test
  void claimMadeAlone_othersAreHeardForAMomentOnly_isStillDoubted() {
    Views.set(tracker, "a", NodeStatus.NODE_DOWN, now);
    Views.set(tracker, "c", NodeStatus.NODE_DOWN, now);
    started(OWN);
    pass(Duration.ofSeconds(5));
    Views.set(tracker, "c", NodeStatus.UP, now);
    pass(Duration.ofMillis(500));
    Views.set(tracker, "c", NodeStatus.NODE_DOWN, now);

    assertThat(tracker.own().provisional()).containsExactly(OWN.markedInDoubt(true));
  }

  @Test
  void doubtfulClaimOfAnotherNode_winsOnlyAgainstADoubtfulClaim() {
    Views.set(tracker, "a", NodeStatus.NODE_DOWN, now);
    started(OWN);
    Claim doubtful = new Claim(VIP, "c", 9, true, true);
    tracker.recordClaim(doubtful);
    assertThat(decision()).isInstanceOf(Decision.Provisional.class);

    Views.set(tracker, "c", NodeStatus.NODE_DOWN, now);
    tracker.recordClaim(doubtful);
    assertThat(decision()).isInstanceOf(Decision.StopAnswering.class);
  }

  @Test
  void claim_isRepeatedOnlyWhileTheSameOneIsKnown() {
    Claim claim = new Claim(VIP, "c", 9, true);
    assertThat(tracker.isRepeated(claim)).isFalse();
    tracker.recordClaim(claim);
    assertThat(tracker.isRepeated(claim)).isTrue();
    assertThat(tracker.isRepeated(new Claim(VIP, "c", 10, true))).isFalse();

    pass(Duration.ofSeconds(3));
    assertThat(tracker.isRepeated(claim)).isFalse();
  }

  @Test
  void competitorsClaim_notRepeated_expires() {
    tracker.recordClaim(new Claim(VIP, "c", 9, true));
    started(OWN);
    assertThat(decision()).isInstanceOf(Decision.StopAnswering.class);

    pass(Duration.ofSeconds(3));
    assertThat(decision()).isNotInstanceOf(Decision.StopAnswering.class);
  }

  /** "b" answers on behalf of "a", whose speaker is absent. */
  @Test
  void anotherNodeTookOver_standInStops_untilThePlanArrivesOrThatNodeIsGone() {
    Assignment planned = tracker.plan().assignment(VIP).orElseThrow();
    Views.set(tracker, "a", NodeStatus.SPEAKER_DOWN, now);
    assertThat(tracker.isWithItsOwner(planned)).isTrue();

    tracker.recordClaim(new Claim(VIP, "c", 5, true));
    pass(Duration.ofSeconds(5));
    assertThat(tracker.isWithItsOwner(planned)).as("confirmed, and not repeated").isFalse();

    Views.set(tracker, "c", NodeStatus.NODE_DOWN, now);
    assertThat(tracker.isWithItsOwner(planned)).isTrue();
  }

  @Test
  void anotherNodeIsSeenAnnouncing_beforeItsClaimArrives_aClaimIsAssumed() {
    assertThat(tracker.recordCompetitor(VIP, "c")).contains(new Claim(VIP, "c", 5, true));
    assertThat(tracker.recordCompetitor(VIP, "a")).as("the owner").isEmpty();
  }

  @Test
  void olderPlan_isIgnored() {
    assertThat(tracker.applyPlan(plan(0, 9, "b"))).isEmpty();
    assertThat(tracker.plan().assignment(VIP).orElseThrow().epoch()).isEqualTo(4);
  }

  @Test
  void carrierLost_ownerGivesUpAtOnce() {
    tracker.applyPlan(plan(2, 5, "b", "a"));
    started(new Claim(VIP, "b", 5, false));
    tracker.updateLinks(OwnLinks.UNKNOWN.with(List.of(link(true))));
    assertThat(decision()).isInstanceOf(Decision.Announce.class);

    tracker.updateLinks(OwnLinks.UNKNOWN.with(List.of(link(false))));
    assertThat(decision()).isEqualTo(new Decision.StopAnswering("no carrier"));
  }

  @Test
  void carrierBack_probesBeforeAnsweringAgain() {
    tracker.applyPlan(plan(2, 5, "b", "a"));
    started(new Claim(VIP, "b", 5, false));
    tracker.updateLinks(OwnLinks.UNKNOWN.with(List.of(link(false))));
    stopped();

    tracker.updateLinks(OwnLinks.UNKNOWN.with(List.of(link(true))));
    assertThat(decision()).isInstanceOf(Decision.Probe.class);

    tracker.recordProbeResult(VIP, LanProbeState.SPEAKER);
    assertThat(decision()).isInstanceOf(Decision.Hold.class);
  }

  @Test
  void stalled_probesBeforeAnsweringAgain() {
    tracker.applyPlan(plan(2, 5, "b", "a"));
    started(new Claim(VIP, "b", 5, false));

    wire.remove(VIP);
    assertThat(decision()).isInstanceOf(Decision.Probe.class);

    tracker.recordProbeResult(VIP, LanProbeState.NOBODY);
    assertThat(decision()).isInstanceOf(Decision.Announce.class);
  }

  @Test
  void givenUpEarlier_newPlan_isAppliedImmediately() {
    tracker.applyPlan(plan(2, 5, "b", "a"));
    started(new Claim(VIP, "b", 5, false));
    tracker.applyPlan(plan(3, 6, "a", "b"));
    stopped();

    tracker.applyPlan(plan(4, 7, "b", "a"));

    assertThat(decision()).isEqualTo(new Decision.Announce(7, "planned"));
  }

  @Test
  void firstPlan_ofAnEarlierProcess_isCheckedOnTheWire() {
    SituationTracker started = new SituationTracker("b", wire, () -> now);

    started.applyPlan(plan(2, 5, "b", "a"));

    assertThat(Takeover.decide(started.situation(VIP))).isInstanceOf(Decision.Probe.class);
  }

  @Test
  void firstPlan_addressThatTheWireAlreadyAnswers_isAppliedImmediately() {
    SituationTracker restarted = new SituationTracker("b", wire, () -> now);

    Plan last = plan(2, 5, "b", "a");
    Claim claim = new Claim(VIP, "b", 5, false);
    wire.put(VIP, new AnnouncedAddress(claim, last.assignment(VIP).orElseThrow(), now));
    restarted.applyPlan(last);

    assertThat(Takeover.decide(restarted.situation(VIP))).isInstanceOf(Decision.Announce.class);
  }

  @Test
  void speakerThatAnswered_isSuspected_probesAgain() {
    Views.set(tracker, "a", NodeStatus.NODE_DOWN, now);
    tracker.recordProbeResult(VIP, LanProbeState.SPEAKER);
    assertThat(decision()).isInstanceOf(Decision.Hold.class);

    Views.set(tracker, "c", NodeStatus.NODE_DOWN, now);

    assertThat(decision()).isInstanceOf(Decision.Probe.class);
  }

  @Test
  void speakerOnlyAnswers_for2Seconds_isTreatedAsAProxyOfTheDeadOwner() {
    Views.set(tracker, "a", NodeStatus.NODE_DOWN, now);
    for (int millis = 0; millis < 2000; millis += 500) {
      assertThat(asked(LanProbeState.PROXY))
          .as("after %d ms", millis)
          .isInstanceOf(Decision.Hold.class);
      pass(Duration.ofMillis(500));
    }

    assertThat(asked(LanProbeState.PROXY))
        .isEqualTo(new Decision.Provisional(5, "owner a is gone"));
  }

  @Test
  void speakerOnlyAnswers_othersDieMeanwhile_isTreatedAsAProxyWithoutExtraDelay() {
    Views.set(tracker, "a", NodeStatus.NODE_DOWN, now);
    asked(LanProbeState.PROXY);
    pass(Duration.ofSeconds(1));
    asked(LanProbeState.PROXY);
    Views.set(tracker, "c", NodeStatus.NODE_DOWN, now);
    assertThat(decision()).isInstanceOf(Decision.Probe.class);
    pass(Duration.ofSeconds(1));

    assertThat(asked(LanProbeState.PROXY))
        .isEqualTo(new Decision.Provisional(5, "owner a is gone"));
  }

  @Test
  void speakerProvesItIsAlive_butIsOtherwiseSilent_isLeftAloneWhileThatLasts() {
    Views.set(tracker, "a", NodeStatus.NODE_DOWN, now);
    for (int i = 0; i < 200; i++) {
      // Every second sign of life is lost.
      assertThat(asked(i % 2 == 0 ? LanProbeState.SPEAKER : LanProbeState.PROXY))
          .isInstanceOf(Decision.Hold.class);
      pass(Duration.ofMillis(500));
    }

    assertThat(asked(LanProbeState.NOBODY))
        .isEqualTo(new Decision.Provisional(5, "owner a is gone"));
  }

  private Decision asked(LanProbeState answer) {
    tracker.recordProbeStart(VIP);
    tracker.recordProbeResult(VIP, answer);
    return decision();
  }

  @Test
  void recordProbeStart_returnsFalseForAQuickRepeat() {
    assertThat(tracker.recordProbeStart(VIP)).isTrue();
    tracker.recordProbeResult(VIP, LanProbeState.SPEAKER);
    pass(Duration.ofMillis(500));
    assertThat(tracker.recordProbeStart(VIP)).isFalse();
    pass(Duration.ofSeconds(5));
    assertThat(tracker.recordProbeStart(VIP)).isTrue();
  }

  /** The allocator has lost contact with the owner, which is alive but cannot read the plan. */
  @Test
  void planMovesTheAddressFromAnUnreachableOwner_probesBeforeAnswering() {
    Views.set(tracker, "a", NodeStatus.NODE_DOWN, now);
    tracker.applyPlan(plan(2, 5, "b", "c"));
    assertThat(decision()).isInstanceOf(Decision.Probe.class);

    tracker.recordProbeResult(VIP, LanProbeState.SPEAKER);
    assertThat(decision()).isInstanceOf(Decision.Hold.class);

    tracker.recordProbeResult(VIP, LanProbeState.NOBODY);
    assertThat(decision()).isInstanceOf(Decision.Announce.class);
  }

  @Test
  void otherHostAnswers_afterASilence_onlyAnAddressThatWasAnnouncedIsDefended() {
    tracker.applyPlan(plan(2, 1, "b", "a"));
    tracker.recordProbeResult(VIP, LanProbeState.OTHER_HOST);
    assertThat(decision()).isInstanceOf(Decision.StopAnswering.class);

    started(new Claim(VIP, "b", 1, false));
    wire.remove(VIP);
    tracker.recordProbeResult(VIP, LanProbeState.OTHER_HOST);
    assertThat(decision()).isInstanceOf(Decision.Announce.class);
  }

  @Test
  void disconnected_listsPeersThatReturnedOrAreInAnotherCluster_untilTheyAreReachable() {
    tracker
        .peers()
        .updateReports(
            Map.of(
                "a", new SpeakerReport("a", new MemberId("10.0.0.1:7946#1"), List.of(), false),
                "c", new SpeakerReport("c", new MemberId("10.0.0.3:7946#3"), List.of(), false)));
    pass(Duration.ofSeconds(10));
    tracker.peers().updateConnected(Set.of("10.0.0.1:7946"));
    assertThat(tracker.peers().disconnected()).containsExactly("c");

    tracker.peers().updateConnected(Set.of("10.0.0.1:7946", "10.0.0.3:7946"));
    assertThat(tracker.peers().disconnected()).isEmpty();

    Views.set(tracker, "a", NodeStatus.NODE_DOWN, now);
    assertThat(tracker.peers().disconnected()).isEmpty();
    Views.set(tracker, "a", NodeStatus.UP, now);
    assertThat(tracker.peers().disconnected()).containsExactly("a");

    // The peer's actor system is being replaced, and its wire keeps answering.
    pass(Duration.ofSeconds(10));
    tracker.peers().updateConnected(Set.of("10.0.0.3:7946"));
    Views.set(tracker, "a", NodeStatus.LEAVING, now);
    pass(Duration.ofSeconds(10));
    assertThat(tracker.peers().disconnected()).containsExactly("a");
  }

  @Test
  void claimMadeJustBeforeTheOthersSeemDead_isDoubtedAsWell() {
    Views.set(tracker, "a", NodeStatus.NODE_DOWN, now);
    started(OWN);
    assertThat(tracker.own().provisional()).containsExactly(OWN);

    pass(Duration.ofMillis(40));
    Views.set(tracker, "c", NodeStatus.NODE_DOWN, now);

    assertThat(tracker.own().provisional()).containsExactly(OWN.markedInDoubt(true));
  }

  @Test
  void newTakeover_isCertainOnlyWhenItCanNoLongerBeDoubted() {
    Views.set(tracker, "a", NodeStatus.NODE_DOWN, now);
    started(OWN);
    assertThat(tracker.own().isCertain(OWN)).isFalse();

    pass(Duration.ofSeconds(1));
    assertThat(tracker.own().isCertain(OWN)).isTrue();
    Views.set(tracker, "c", NodeStatus.NODE_DOWN, now);
    assertThat(tracker.own().provisional()).containsExactly(OWN);
  }

  @Test
  void doubtfulTakeoverOrEndedClaim_isNotCertain_butAPlannedClaimIs() {
    Views.set(tracker, "a", NodeStatus.NODE_DOWN, now);
    Views.set(tracker, "c", NodeStatus.NODE_DOWN, now);
    started(OWN);
    pass(Duration.ofMinutes(1));
    assertThat(tracker.own().provisional()).noneMatch(tracker.own()::isCertain);

    started(new Claim(VIP, "b", 5, false));
    assertThat(tracker.own().claims()).allMatch(tracker.own()::isCertain);
    stopped();
    assertThat(tracker.own().isCertain(OWN)).isFalse();
  }

  @Test
  void claimMadeWhenTheLastPeerDies_longAfterTheOther_isNotDoubted() {
    Views.set(tracker, "c", NodeStatus.NODE_DOWN, now);
    pass(Duration.ofMinutes(1));

    Views.set(tracker, "a", NodeStatus.NODE_DOWN, now);
    started(OWN);

    assertThat(tracker.own().provisional()).containsExactly(OWN);
  }

  @Test
  void claimMadeLongBeforeTheOthersSeemDead_isNotDoubted() {
    Views.set(tracker, "a", NodeStatus.NODE_DOWN, now);
    started(OWN);

    pass(Duration.ofSeconds(5));
    Views.set(tracker, "c", NodeStatus.NODE_DOWN, now);

    assertThat(tracker.own().provisional()).containsExactly(OWN);
  }

  @Test
  void nodesThatAreNotWatched_doNotCount() {
    Views.set(tracker, "x", NodeStatus.NODE_DOWN, now);
    Views.set(tracker, "y", NodeStatus.NODE_DOWN, now);
    Views.set(tracker, "z", NodeStatus.NODE_DOWN, now);
    Views.set(tracker, "a", NodeStatus.NODE_DOWN, now);

    started(OWN);

    assertThat(tracker.own().provisional()).containsExactly(OWN);
  }

  @Test
  void ownersInterfaceGone_standbyTakesOver_andKeepsTheAddressWhenItIsBack() {
    tracker.peers().updateReports(reports(true));
    assertThat(decision()).isInstanceOf(Decision.StopAnswering.class);

    assertThat(tracker.peers().updateReports(reports(false))).containsExactly("a");
    assertThat(decision()).isInstanceOf(Decision.Probe.class);
    started(OWN);

    tracker.peers().updateReports(reports(true));
    pass(Duration.ofMinutes(1));
    assertThat(decision()).isInstanceOf(Decision.Provisional.class);
  }

  private static Map<String, SpeakerReport> reports(boolean carrier) {
    MemberId memberId = new MemberId("10.0.0.1:7946#1");
    return Map.of("a", new SpeakerReport("a", memberId, List.of(link(carrier)), false));
  }

  private static SpeakerReport report(String node, String host) {
    return new SpeakerReport(node, new MemberId(host + ":7946#1"), List.of(link(true)), false);
  }

  @Test
  void plan_returnsTheAddressesWhoseAssignmentChanged() {
    IpAddress other = IpAddress.parse("192.0.2.11");
    Assignment same = tracker.plan().assignment(VIP).orElseThrow();
    Assignment more = new Assignment(other, same.services(), same.candidates(), 1);

    assertThat(next(2, same, more)).contains(Set.of(other));
    assertThat(next(3, same)).contains(Set.of(other));
    assertThat(next(3, more)).as("not newer").isEmpty();
  }

  private Optional<Set<IpAddress>> next(long sequence, Assignment... assignments) {
    return tracker.applyPlan(
        Plan.of(new PlanVersion(1, sequence), List.of(assignments), List.of()));
  }

  private static Link link(boolean carrier) {
    return new Link(
        "eth0",
        2,
        MacAddress.parse("02:00:00:00:00:0b"),
        carrier,
        true,
        List.of(Cidr.parse("192.0.2.2/24")));
  }

  /** Each claim is a node and an epoch. Node "c" is up, and nothing is known of "d". */
  @ParameterizedTest
  @CsvSource({"c4, false", "c5, true", "c6 d5, true", "d5 c6, true", "c5 d5, false"})
  void addressMayBeWithALaterOwner_ifTheLatestClaimIsAheadOfThePlan(
      String claims, boolean expected) {
    receive(claims);

    assertThat(tracker.mayBeWithLaterOwner(VIP)).isEqualTo(expected);
  }

  private void receive(String claims) {
    Stream.of(claims.split(" ")).map(SituationTrackerTest::claim).forEach(tracker::recordClaim);
  }

  private static Claim claim(String text) {
    return new Claim(VIP, text.substring(0, 1), Long.parseLong(text.substring(1)), true);
  }

  @ParameterizedTest
  @CsvSource({"c6 d5, c6", "d5 c6, c6", "c6 c5, c5"})
  void strongestClaim_isKept_unlessItsNodeReplacesIt(String claims, String kept) {
    receive(claims);
    Views.set(tracker, "a", NodeStatus.NODE_DOWN, now);

    assertThat(tracker.isRepeated(claim(kept))).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"c6, 5, false", "c6, 6, true", "a6, 5, true"})
  void addressIsWithItsOwner_onceThePlanHasCaughtUpWithOtherClaims(
      String claim, long epoch, boolean expected) {
    receive(claim);
    tracker.applyPlan(plan(2, epoch, "a", "b", "c"));

    assertThat(tracker.isWithItsOwner(tracker.plan().assignment(VIP).orElseThrow()))
        .isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({
    "RESTARTED, NOBODY, 0, true",
    "NODE_DOWN, NOBODY, 0, false",
    "NODE_DOWN, SPEAKER, 1999, true",
    "NODE_DOWN, SPEAKER, 2000, false"
  })
  void ownerMayLive_afterARestartOrARecentAnswer(
      NodeStatus status, LanProbeState answer, int millis, boolean expected) {
    Views.set(tracker, "a", status, now);
    tracker.recordProbeResult(VIP, answer);
    pass(Duration.ofMillis(millis));

    assertThat(tracker.ownerMayLive(VIP)).isEqualTo(expected);
  }

  @ParameterizedTest
  @ValueSource(strings = {"new epoch", "reassigned", "announced here"})
  void probeResult_isNotReusedAfterTheAddressHasChanged(String change) {
    Views.set(tracker, "a", NodeStatus.NODE_DOWN, now);
    tracker.recordProbeResult(VIP, LanProbeState.NOBODY);
    switch (change) {
      case "new epoch" -> tracker.applyPlan(plan(2, 5, "a", "b", "c"));
      case "reassigned" -> {
        next(2);
        tracker.applyPlan(plan(3, 4, "a", "b", "c"));
      }
      default -> {
        started(OWN);
        stopped();
      }
    }

    assertThat(decision()).isInstanceOf(Decision.Probe.class);
  }

  @Test
  void awaitedOwner_isTakenOverOnlyAfterItsDelay() {
    NodeView down = Views.with(tracker.peers().nodes(), "a", NodeStatus.NODE_DOWN, now);
    tracker.updateNodes(
        new NodeView(down.nodes(), down.watched(), Map.of(), Map.of(), Set.of("a")));
    assertThat(decision()).isNotInstanceOf(Decision.Probe.class);

    assertThat(tracker.updateNodes(down)).containsExactly("a");
    assertThat(decision()).isInstanceOf(Decision.Probe.class);
  }

  /** The standby stops reporting that it reaches the owner 2 s into the silence. */
  @ParameterizedTest
  @CsvSource({"TCP, a, true", "TCP, c, false", ", c, true", "SCTP, a, false", "UDP, a, false"})
  void silentOwner_isTakenOverBeforeTheProof_onlyIfThatEndsNoSession(
      @Nullable SessionKind kind, String reached, boolean atOnce) {
    PlannedSessions sessions = kind == null ? PlannedSessions.of() : PlannedSessions.of(kind);
    tracker.applyPlan(
        Takeovers.plan(tracker.plan().assignment(VIP).orElseThrow().withSessions(sessions)));
    NodeView down = Views.with(tracker.peers().nodes(), "a", NodeStatus.NODE_DOWN, now);

    tracker.updateNodes(unproven(down, "a", Takeovers.passing("b", reached)));
    tracker.peers().updateReports(Map.of("b", Takeovers.passing("b")));
    assertThat(decision() instanceof Decision.Probe).isEqualTo(atOnce);

    assertThat(tracker.updateNodes(down)).containsExactly("a");
    assertThat(decision()).isInstanceOf(Decision.Probe.class);
  }

  /** The owner is dead, "c" has taken over, and no plan has followed. */
  @ParameterizedTest
  @CsvSource({
    "NODE_DOWN, a, false, false",
    "NODE_DOWN, a, true, false",
    "SPEAKER_DOWN, a, false, false",
    "NODE_DOWN, c, false, true"
  })
  void silentNodeThatHasTakenOver_isProtectedLikeAnOwner(
      NodeStatus status, String reached, boolean inDoubt, boolean atOnce) {
    tracker.updateNodes(Views.with(tracker.peers().nodes(), "a", NodeStatus.NODE_DOWN, now));
    tracker.recordClaim(claim("c9").markedInDoubt(inDoubt));
    NodeView down = Views.with(tracker.peers().nodes(), "c", status, now);

    tracker.updateNodes(unproven(down, "c", Takeovers.passing("b", reached)));
    now += Duration.ofSeconds(4).toNanos();
    assertThat(decision() instanceof Decision.Probe).isEqualTo(atOnce);

    tracker.updateNodes(down);
    assertThat(decision()).isInstanceOf(Decision.Probe.class);
  }

  private NodeView unproven(NodeView view, String node, SpeakerReport before) {
    boolean speakerOnly = view.status(node) == NodeStatus.SPEAKER_DOWN;
    var outage = new Outage(now, speakerOnly, Map.of(before.node(), before), false);
    return new NodeView(
        view.nodes(), view.watched(), Map.of(), Map.of(), Set.of(), Map.of(node, outage));
  }

  /** This node has no address in the subnet. Only the state of node "a" varies. */
  @ParameterizedTest
  @CsvSource({
    "192.0.2.1/24, true, false, true",
    "192.0.2.1/24, true, true, false",
    "192.0.2.1/24, false, false, false",
    "10.0.0.1/24, true, false, false"
  })
  void otherCandidate_isBetter_ifItIsHealthyAndInTheSubnet(
      String subnet, boolean carrier, boolean fails, boolean better) {
    var own =
        new Link("eth0", 2, new MacAddress(2), true, true, List.of(Cidr.parse("10.0.0.2/24")));
    var other = new Link("eth0", 2, new MacAddress(1), carrier, true, List.of(Cidr.parse(subnet)));
    tracker.updateLinks(OwnLinks.UNKNOWN.with(List.of(own)));
    tracker
        .peers()
        .updateReports(
            Map.of(
                "a",
                new SpeakerReport("a", new MemberId("10.0.0.1:7946#1"), List.of(other), false),
                "b",
                new SpeakerReport("b", new MemberId("10.0.0.2:7946#1"), List.of(own), false)));
    tracker.updateNodes(
        new NodeView(
            tracker.peers().nodes().nodes(),
            Set.of(),
            fails ? Map.of("a", NodeFailure.of(NodeFailure.Check.FORWARDING)) : Map.of()));

    assertThat(tracker.situation(VIP).betterCandidates())
        .isEqualTo(better ? Set.of("a") : Set.of());
    assertThat(
            tracker
                .peers()
                .hasBetterCandidateByReports(tracker.plan().assignment(VIP).orElseThrow()))
        .isEqualTo(better || fails);
    assertThat(tracker.ownersMacs(VIP)).containsExactly(other.mac());
    assertThat(tracker.peers().nodeOf(own.mac())).isEmpty();
  }

  @Test
  void announcement_isRepeatedOnlyAfterAChange() {
    Assignment planned = tracker.plan().assignment(VIP).orElseThrow();
    var announced = new AnnouncedAddress(OWN, planned, now);

    assertThat(announced.matches(OWN, planned)).isTrue();
    assertThat(announced.matches(claim("b6"), planned)).isFalse();
    assertThat(announced.withAnnouncementsStopped().matches(OWN, planned)).isFalse();
  }
}
