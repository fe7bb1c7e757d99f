package io.herald.announcer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import io.herald.actors.protocol.AllocatorCommand;
import io.herald.actors.protocol.AllocatorCommand.Announced;
import io.herald.announcer.takeover.AnnouncedAddress;
import io.herald.health.peers.ClaimChannel;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Claim;
import io.herald.model.plan.LinkSelection;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.snapshot.ServiceKey;
import java.time.Duration;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the announcers of a new actor system of node "a", whose wire has kept answering for an
 * address. The system has not joined a cluster when a test begins.
 */
@Tag("actors")
class ResumedAnnouncersTest {
  private static final IpAddress VIP = IpAddress.parse("192.0.2.10");
  private static final Claim OWN = new Claim(VIP, "a", 5, false);

  private final ActorTestKit kit = ActorTestKit.create("herald", ThreeSpeakers.CONFIG);
  private final List<String> timeline = RecordingWire.newTimeline();
  private final RecordingWire wire = new RecordingWire("a", timeline);
  private final TestProbe<AllocatorCommand> allocator = kit.createTestProbe(AllocatorCommand.class);
  private final CountDownLatch ready = new CountDownLatch(1);
  private ActorRef<ControllerCommand> announcers;

  @BeforeEach
  void resume() {
    Plan last = plan(6, 2, 5, "a", "b");
    wire.announce(new AnnouncedAddress(OWN, last.assignment(VIP).orElseThrow(), 0));
    timeline.clear();
    ClaimChannel claimSender =
        (node, claims) -> claims.forEach(claim -> timeline.add("tells " + node + " of " + claim));
    announcers =
        kit.spawn(
            AnnouncementController.create(
                "a",
                wire,
                new AnnouncementController.Receivers(
                    allocator.ref(), evidence -> {}, claimSender, (node, request) -> {}),
                AnnouncerListener.NONE,
                ready::countDown));
    announcers.tell(new ControllerCommand.Resume(last));
  }

  @AfterEach
  void stop() {
    kit.shutdownTestKit();
  }

  @Test
  void higherClaimHeard_beforeThereIsACluster_stopsAnswering() {
    announcers.tell(
        new ControllerCommand.ClaimsReceived(List.of(new Claim(VIP, "b", 6, false)), true));

    await().untilAsserted(() -> assertThat(wire.answered()).isEmpty());
  }

  @Test
  void lowerClaimHeard_beforeThereIsACluster_announcesAgainAndNotifiesTheOtherNode() {
    announcers.tell(
        new ControllerCommand.ClaimsReceived(List.of(new Claim(VIP, "b", 4, false)), true));

    await()
        .untilAsserted(
            () -> assertThat(timeline).contains("a announce again " + VIP, "tells b of " + OWN));
    assertThat(wire.answered()).containsExactly(VIP);
  }

  @Test
  void clusterHasAnOlderPlanWithoutTheAddress_keepsAnsweringWithItsEpoch() {
    announcers.tell(
        new ControllerCommand.PlanChanged(Plan.of(new PlanVersion(5, 9), List.of(), List.of())));
    join();

    assertThat(allocator.receiveMessage()).isEqualTo(new Announced(List.of(OWN)));
    assertThat(timeline).doesNotContain("a withdraw " + VIP);
  }

  @Test
  void planNamesAnotherNode_thatHasNotReported_keepsAnswering() {
    announcers.tell(new ControllerCommand.PlanChanged(plan(7, 1, 6, "b")));
    join();

    await().until(() -> ready.getCount() == 0);
    await()
        .during(Duration.ofMillis(1200))
        .untilAsserted(() -> assertThat(wire.answered()).containsExactly(VIP));
  }

  private void join() {
    Cluster cluster = Cluster.get(kit.system());
    cluster.manager().tell(Join.create(cluster.selfMember().address()));
  }

  private static Plan plan(long term, long sequence, long epoch, String... nodes) {
    Assignment assignment =
        new Assignment(
            VIP,
            new TreeSet<>(List.of(new ServiceKey("default", "web"))),
            Stream.of(nodes).map(node -> new Candidate(node, LinkSelection.ALL)).toList(),
            epoch);
    return Plan.of(new PlanVersion(term, sequence), List.of(assignment), List.of());
  }
}
