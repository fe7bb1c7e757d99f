package io.herald.announcer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import akka.Done;
import akka.actor.testkit.typed.javadsl.TestProbe;
import io.herald.health.NodeEvidence;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.nodes.HeartbeatStatus;
import io.herald.model.plan.Claim;
import io.herald.model.report.SpeakerReport;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A speaker is absent, and the others know whether its node is alive. */
@Tag("actors")
@Tag("slow")
class AbsentSpeakerTest extends ThreeSpeakers {

  private void ownerIsKilled() {
    plan(4, "a", "b", "c");
    awaitAnswerers("a");
    speakers.get("a").kit().shutdownTestKit();
    speakers.remove("a").wire().withdraw(VIP);
    timeline.clear();
  }

  private void awaitNews(String... news) {
    await().untilAsserted(() -> assertThat(timeline).contains(news));
  }

  @Test
  void ownerAway_othersStandIn_untilItsNodeIsSilent_thenTheFirstTakesOver() {
    ownerIsKilled();

    recordEverywhere(new NodeEvidence.Heartbeat("a", HeartbeatStatus.NO_PROCESS, 0));
    recordEverywhere(new NodeEvidence.NeighborProbed("a", true));

    awaitNews("b stands in for a: [192.0.2.10]", "c stands in for a: [192.0.2.10]");
    await().during(Duration.ofMillis(700)).untilAsserted(() -> assertThat(answerers()).isEmpty());
    assertThat(timeline).noneMatch(line -> line.contains("announce"));

    recordEverywhere(new NodeEvidence.NeighborProbed("a", false));
    awaitAnswerers("b");
  }

  /**
   * The others have just started, and only the owner's kubelet can show that its node has been up.
   */
  @Test
  void ownerAwayAndNeverHeard_itsNodeIsUp_othersStandIn() {
    ownerIsKilled();
    up.add("a");

    recordEverywhere(new NodeEvidence.Heartbeat("a", HeartbeatStatus.UNKNOWN, 0));
    recordEverywhere(new NodeEvidence.Heartbeat("a", HeartbeatStatus.NO_PROCESS, 0));

    awaitNews("b stands in for a: [192.0.2.10]", "c stands in for a: [192.0.2.10]");
    assertThat(answerers()).isEmpty();
  }

  @Test
  void ownerAwayAndNeverHeard_itsNodeIsUnknown_firstStandbyTakesOver() {
    ownerIsKilled();

    recordEverywhere(new NodeEvidence.Heartbeat("a", HeartbeatStatus.UNKNOWN, 0));
    recordEverywhere(new NodeEvidence.Heartbeat("a", HeartbeatStatus.NO_PROCESS, 0));

    awaitAnswerers("b");
  }

  @Test
  void anotherNodeHasTakenOver_standInsStop() {
    ownerIsKilled();
    speakers
        .get("c")
        .health()
        .record(new NodeEvidence.Heartbeat("a", HeartbeatStatus.NO_PROCESS, 0));
    awaitNews("c stands in for a: [192.0.2.10]");

    // Node b may not have watched the node.
    speakers.get("b").health().record(new NodeEvidence.Heartbeat("a", HeartbeatStatus.SILENT, 0));
    awaitAnswerers("b");

    awaitNews("c stands in for a: []");
  }

  @Test
  void claimConfirmsAnAnnouncementSeenOnTheWire_standInStopsBeforeTheNextTick() {
    ownerIsKilled();
    Speaker standIn = speakers.get("c");
    MacAddress competitor = MacAddress.parse("02:00:00:00:00:0b");
    Link link = new Link("eth0", 2, competitor, true, true, List.of());
    Map<String, SpeakerReport> next = new TreeMap<>(reports);
    next.put("b", new SpeakerReport("b", reports.get("b").memberId(), List.of(link), false));
    standIn.announcers().tell(new ControllerCommand.ReportsChanged(next));
    standIn.health().record(new NodeEvidence.Heartbeat("a", HeartbeatStatus.NO_PROCESS, 0));
    awaitNews("c stands in for a: [192.0.2.10]");
    TestProbe<Done> handled = standIn.kit().createTestProbe();

    // The claim equals the one that is assumed from the announcement, so it looks repeated.
    List<Claim> claims = List.of(new Claim(VIP, "b", 5, true));
    standIn.announcers().tell(new ControllerCommand.CompetitorSeen(VIP, competitor));
    standIn.announcers().tell(new ControllerCommand.ClaimsReceived(claims, false));
    // A node without addresses replies at once, and leaves its stand-in targets alone.
    standIn.announcers().tell(new ControllerCommand.Drain(handled.ref()));
    handled.receiveMessage();

    assertThat(timeline).contains("c stands in for a: []");
  }
}
