package io.herald.announcer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import akka.Done;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.Adapter;
import akka.cluster.sharding.ClusterSharding;
import akka.cluster.sharding.ShardRegion;
import io.herald.actors.protocol.AllocatorCommand;
import io.herald.health.NodeEvidence;
import io.herald.model.net.MacAddress;
import io.herald.model.nodes.HeartbeatStatus;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Claim;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.report.SpeakerReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests which node answers for an address as plans arrive and speakers leave. */
@Tag("actors")
@Tag("slow")
class AnnouncersTest extends ThreeSpeakers {
  @Test
  void newAddress_probedThenAnnouncedByItsOwner() {
    plan(1, "a", "b", "c");

    awaitAnswerers("a");
    assertThat(timeline).containsSubsequence("a probe 192.0.2.10", "a announce 192.0.2.10");
    assertThat(speakers.get("a").allocator().receiveMessage())
        .isEqualTo(new AllocatorCommand.Announced(List.of(new Claim(VIP, "a", 1, false))));
  }

  @Test
  void newAddress_heldByOtherHost_neverAnnouncedAndReported() {
    MacAddress otherHost = MacAddress.parse("02:00:00:00:00:99");
    speakers.get("a").wire().putOtherHost(VIP, otherHost);

    plan(1, "a", "b", "c");

    assertThat(speakers.get("a").allocator().receiveMessage())
        .isEqualTo(new AllocatorCommand.Conflict(VIP, "a", "eth0", otherHost, false));
    assertThat(timeline).doesNotContain("a announce 192.0.2.10");
  }

  @Test
  void plannedMove_newOwnerAnnouncesBeforeOldOneStops() {
    plan(1, "a", "b", "c");
    awaitAnswerers("a");

    plan(2, "b", "a", "c");

    awaitAnswerers("b");
    List<String> moves = new ArrayList<>(timeline);
    assertThat(moves.indexOf("b announce 192.0.2.10"))
        .isLessThan(moves.indexOf("a withdraw 192.0.2.10"));
  }

  /**
   * The owner keeps answering clients that know it; clients that resolve the address again get the
   * successor.
   */
  @Test
  void ownerRetires_thenTheRetirementPeriodEnds() {
    plan(1, "a", "b", "c");
    awaitAnswerers("a");

    planRetiring(1, "a", "b", "c");
    await()
        .untilAsserted(
            () ->
                assertThat(timeline)
                    .containsSubsequence(
                        "a announce " + VIP, "b answers new clients of [" + VIP + "]"));
    assertThat(answerers()).containsExactly("a");
    assertThat(speakers.get("a").wire().announced().get(VIP).retiring()).isTrue();

    recordEverywhere(new NodeEvidence.Heartbeat("b", HeartbeatStatus.SILENT, 0));
    await("who knows b alone is told")
        .until(() -> !speakers.get("a").wire().announced().get(VIP).retiring());
    recordEverywhere(new NodeEvidence.Heartbeat("b", HeartbeatStatus.HEARD, 0));
    await().until(() -> speakers.get("a").wire().announced().get(VIP).retiring());

    plan(2, "b", "a", "c");
    awaitAnswerers("b");
    await().until(() -> timeline.contains("b answers new clients of []"));
  }

  @Test
  void ownerRetires_andDies_successorAnswersAllClients() {
    planRetiring(1, "a", "b", "c");
    await().until(() -> timeline.contains("b answers new clients of [" + VIP + "]"));

    speakers.get("b").health().record(new NodeEvidence.Heartbeat("a", HeartbeatStatus.SILENT, 0));

    await().until(() -> answerers().contains("b"));
    assertThat(speakers.get("b").wire().announced().get(VIP).retiring()).isFalse();
  }

  private void planRetiring(long epoch, String... candidates) {
    Plan lasting = planOf(1, epoch, candidates);
    Assignment retiring = lasting.assignment(VIP).orElseThrow().retiring(true);
    tellAll(
        new ControllerCommand.PlanChanged(
            Plan.of(lasting.version(), List.of(retiring), List.of())));
  }

  @Test
  void plannedMove_newOwnerHasNoPlanYet_startsOnTheOldOwnersRequest() {
    plan(1, "a", "b", "c");
    awaitAnswerers("a");

    speakers.get("a").announcers().tell(new ControllerCommand.PlanChanged(planOf(1, 2, "b", "a")));

    awaitAnswerers("b");
  }

  @Test
  void pausedOwnerReturns_yieldsToTheTakeover() {
    plan(4, "a", "b", "c");
    awaitAnswerers("a");

    speakers.get("b").health().record(new NodeEvidence.Heartbeat("a", HeartbeatStatus.SILENT, 0));
    awaitAnswerers("b");
    speakers.get("b").health().record(new NodeEvidence.Heartbeat("a", HeartbeatStatus.HEARD, 0));

    await()
        .during(Duration.ofMillis(1200))
        .untilAsserted(() -> assertThat(answerers()).containsExactly("b"));
  }

  /** Akka stops the shard region first when a speaker exits, which can then take 5 s more. */
  @Test
  void ownersShardRegionHasStopped_ownerStillYieldsToAHigherEpoch() {
    plan(1, "a", "b", "c");
    awaitAnswerers("a");
    Speaker owner = speakers.get("a");
    var region = ClusterSharding.get(owner.kit().system()).shardRegion("announcer");
    region.tell(ShardRegion.gracefulShutdownInstance(), region);
    owner.kit().createTestProbe().expectTerminated(Adapter.toTyped(region));

    var takeover = new Claim(VIP, "b", 2, true);
    owner.announcers().tell(new ControllerCommand.ClaimsReceived(List.of(takeover), true));

    await().until(() -> !owner.answers(VIP));
  }

  @Test
  void serviceDeleted_noNodeAnswers() {
    plan(1, "a", "b", "c");
    awaitAnswerers("a");

    tellAll(
        new ControllerCommand.PlanChanged(
            Plan.of(new PlanVersion(1, ++sequence), List.of(), List.of())));

    awaitAnswerers();
  }

  @Test
  void drain_handsOverToFirstStandbyWithoutTheAllocator() {
    plan(1, "a", "b", "c");
    awaitAnswerers("a");
    TestProbe<Done> drained = speakers.get("a").kit().createTestProbe(Done.class);

    speakers.get("a").announcers().tell(new ControllerCommand.Drain(drained.ref()));

    drained.expectMessage(Done.getInstance());
    awaitAnswerers("b");
  }

  @Test
  void drain_onlyStandbySuspectedForAMoment_isWaitedFor() {
    plan(1, "a", "b");
    awaitAnswerers("a");
    ActorRef<ControllerCommand> owner = speakers.get("a").announcers();
    TestProbe<Done> drained = speakers.get("a").kit().createTestProbe(Done.class);

    speakers.get("a").health().record(new NodeEvidence.Heartbeat("b", HeartbeatStatus.SILENT, 0));
    owner.tell(new ControllerCommand.Drain(drained.ref()));
    drained.expectNoMessage(Duration.ofMillis(100));
    speakers.get("a").health().record(new NodeEvidence.Heartbeat("b", HeartbeatStatus.HEARD, 0));

    drained.expectMessage(Done.getInstance());
    assertThat(answerers()).containsExactly("b");
  }

  @Test
  void drain_firstStandbyWithoutCarrier_isSkipped() {
    plan(1, "a", "b", "c");
    awaitAnswerers("a");
    // The other speakers do not know about this yet.
    speakers.get("b").announcers().tell(new ControllerCommand.LinksChanged(List.of(link(false))));
    SpeakerReport before = reports.get("b");
    TestProbe<Done> drained = speakers.get("a").kit().createTestProbe(Done.class);

    speakers.get("a").announcers().tell(new ControllerCommand.Drain(drained.ref()));
    await()
        .during(Duration.ofMillis(700))
        .untilAsserted(() -> assertThat(answerers()).as("refused").containsExactly("a"));
    reports.put("b", new SpeakerReport("b", before.memberId(), List.of(link(false)), false));
    tellAll(new ControllerCommand.ReportsChanged(Map.copyOf(reports)));

    drained.expectMessage(Done.getInstance());
    awaitAnswerers("c");
  }

  @Test
  void olderPlan_ignored() {
    tellAll(new ControllerCommand.PlanChanged(planOf(2, 1, "b", "a")));
    awaitAnswerers("b");

    tellAll(new ControllerCommand.PlanChanged(planOf(1, 9, "a", "b")));

    await()
        .during(Duration.ofMillis(700))
        .untilAsserted(() -> assertThat(answerers()).containsExactly("b"));
  }
}
