package io.herald.announcer;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestInbox;
import io.herald.actors.protocol.AnnouncerCommand;
import io.herald.announcer.arpndp.HolderEvidence;
import io.herald.announcer.arpndp.ProbePlan;
import io.herald.announcer.arpndp.ProbeResult;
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
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Node "a" finds an address on its wire that an earlier actor system left; the plan assigns it to
 * "b".
 */
@Tag("actors")
class ReconciliationTest {
  private static final ActorTestKit KIT = ActorTestKit.create();
  private static final IpAddress VIP = IpAddress.parse("192.0.2.10");
  private static final MemberId OWNERS = new MemberId("127.0.0.2:7946#2");

  private final List<AnnouncerCommand> sent = new ArrayList<>();
  private final List<MacAddress> otherHosts = new ArrayList<>();
  private final RecordingWire wire = new RecordingWire("a", RecordingWire.newTimeline());
  private long now;
  private final SituationTracker tracker = new SituationTracker("a", wire.announced(), () -> now);
  private final Reconciliation reconciliation =
      new Reconciliation(
          new AnnouncerContext(
              "a",
              new MemberId("127.0.0.1:7946#1"),
              wire,
              new RecordingOutput((id, message) -> sent.add(message)),
              new AnnouncerListener() {
                @Override
                public void conflictDetected(IpAddress address, MacAddress mac) {
                  otherHosts.add(mac);
                }
              },
              () -> now),
          tracker,
          () -> true);

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  @BeforeEach
  void leaveAnAddressOnTheWire() {
    List<Candidate> candidates =
        List.of(new Candidate("b", LinkSelection.ALL), new Candidate("a", LinkSelection.ALL));
    Assignment planned = new Assignment(VIP, new TreeSet<>(), candidates, 5);
    wire.announce(new AnnouncedAddress(new Claim(VIP, "a", 4, false), planned, 0));
    tracker.applyPlan(Plan.of(new PlanVersion(1, 1), List.of(planned), List.of()));
    Link link = new Link("eth0", 2, MacAddress.parse("02:00:00:00:00:02"), true, true, List.of());
    tracker
        .peers()
        .updateReports(Map.of("b", new SpeakerReport("b", OWNERS, List.of(link), false)));
    Views.set(tracker, "b", NodeStatus.UP, 0);
  }

  @Test
  void leftOnTheWire_noOtherNodeAnswers_isHandedToTheOwner() {
    reconciliation.reconcile(VIP);

    assertThat(sent)
        .singleElement()
        .isInstanceOfSatisfying(
            AnnouncerActor.HandOver.class, over -> assertThat(over.to()).isEqualTo(OWNERS));
  }

  @Test
  void handOverIsNotConfirmed_isRepeatedOnTheNextTick() {
    reconciliation.reconcile(VIP);

    now += AnnouncementCore.TICK.toNanos();
    reconciliation.retryPending();

    assertThat(sent).hasSize(2).hasOnlyElementsOfType(AnnouncerActor.HandOver.class);
  }

  /** The receiver is slow. Every repetition would lengthen the queue that it has to work off. */
  @Test
  void thousandHandOversAreNotConfirmed_eachIsRepeatedAfterFiveSeconds() {
    List<Candidate> candidates = tracker.plan().assignment(VIP).orElseThrow().candidates();
    List<Assignment> all =
        IntStream.range(0, 1000)
            .mapToObj(i -> IpAddress.parse("198.18." + i / 250 + "." + i % 250))
            .map(address -> new Assignment(address, new TreeSet<>(), candidates, 5))
            .toList();
    tracker.applyPlan(Plan.of(new PlanVersion(1, 2), all, List.of()));
    for (Assignment planned : all) {
      wire.announce(new AnnouncedAddress(new Claim(planned.address(), "a", 4, false), planned, 0));
      reconciliation.reconcile(planned.address());
    }
    assertThat(sent).as("the first requests").hasSize(1000);

    for (int tick = 0; tick < 12; tick++) {
      now += AnnouncementCore.TICK.toNanos();
      reconciliation.retryPending();
    }

    assertThat(sent.size()).isEqualTo(2000);
  }

  @Test
  void leftOnTheWire_anotherAnswers_isWithdrawnAtOnce() {
    tracker.recordClaim(new Claim(VIP, "b", 5, false));

    reconciliation.reconcile(VIP);

    assertThat(sent).singleElement().isInstanceOf(AnnouncerActor.StopAnswering.class);
  }

  @Test
  void ownerThatAnsweredOnTheLan_isAskedSeveralTimes_untilASpeakerIsKnownToBeGone() {
    var owner =
        new ProbeResult.Held(
            VIP, MacAddress.parse("02:00:00:00:00:02"), "eth0", true, HolderEvidence.QUESTION);
    wire.withdraw(VIP);
    Views.set(tracker, "b", NodeStatus.NODE_DOWN, 0);
    reconciliation.reconcile(VIP);

    reconciliation.applyProbeResult(VIP, owner);
    now += Duration.ofMillis(500).toNanos();
    reconciliation.retryPending();

    reconciliation.applyProbeResult(VIP, owner);
    Views.set(tracker, "c", NodeStatus.NODE_DOWN, 0);
    reconciliation.reconcile(VIP);

    assertThat(wire.probes).extracting(ProbePlan::probes).containsExactly(1, 3, 1);
  }

  @Test
  void ownerWhoseNewProcessIsHeard_isAskedSeveralTimes() {
    wire.withdraw(VIP);
    Views.set(tracker, "b", NodeStatus.RESTARTED, 0);

    reconciliation.reconcile(VIP);

    assertThat(wire.probes).extracting(ProbePlan::probes).containsExactly(3);
  }

  @Test
  void handOverRefusedDuringAProbe_announcerKeepsStandingBy() {
    TestInbox<AnnouncerCommand> announcer = TestInbox.create();
    Assignment planned = tracker.plan().assignment(VIP).orElseThrow();
    wire.withdraw(VIP);
    Views.set(tracker, "b", NodeStatus.NODE_DOWN, 0);
    reconciliation.reconcile(VIP);
    ((AnnouncerActor.Prestart) sent.get(0)).onReady().accept(announcer.getRef());
    tracker.applyPlan(Plan.of(new PlanVersion(1, 2), List.of(), List.of()));

    reconciliation.checkHandOver(
        new AnnouncerCommand.HandOverRequest(planned, KIT.system().ignoreRef()),
        Optional.of(announcer.getRef()));

    assertThat(announcer.getAllReceived()).isEmpty();
    assertThat(sent).singleElement().isInstanceOf(AnnouncerActor.Prestart.class);
  }

  @Test
  void addressInUse_otherHostAnswersProbe_listenerLearnsWhichHost() {
    MacAddress otherHost = MacAddress.parse("02:00:00:00:00:99");

    reconciliation.applyProbeResult(
        VIP, new ProbeResult.Held(VIP, otherHost, "eth0", false, HolderEvidence.ANSWER));

    assertThat(otherHosts).containsExactly(otherHost);
  }
}
