package io.herald.announcer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.herald.actors.protocol.AllocatorCommand;
import io.herald.health.NodeEvidence;
import io.herald.model.net.MacAddress;
import io.herald.model.nodes.HeartbeatStatus;
import io.herald.model.plan.Claim;
import io.herald.model.report.SpeakerReport;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests which node answers for an address when its owner is silent, and when the owner returns. */
@Tag("actors")
@Tag("slow")
class AnnouncersTakeoverTest extends ThreeSpeakers {
  @Test
  void ownerSuspected_onlyFirstLiveStandbyTakesOver_withNextEpoch() {
    plan(4, "a", "b", "c");
    awaitAnswerers("a");
    speakers.get("a").kit().shutdownTestKit();
    Speaker dead = speakers.remove("a");
    dead.wire().withdraw(VIP);

    recordEverywhere(new NodeEvidence.Heartbeat("a", HeartbeatStatus.SILENT, 0));

    awaitAnswerers("b");
    assertThat(speakers.get("b").allocator().receiveMessage())
        .isEqualTo(new AllocatorCommand.Announced(List.of(new Claim(VIP, "b", 5, true))));
  }

  @Test
  void takeover_otherHostAnswersToo_announcedAndReportedAsDefended() {
    MacAddress otherHost = MacAddress.parse("02:00:00:00:00:99");
    plan(1, "a", "b", "c");
    awaitAnswerers("a");
    Speaker standby = speakers.get("b");
    standby.wire().putOtherHost(VIP, otherHost);

    standby.health().record(new NodeEvidence.Heartbeat("a", HeartbeatStatus.SILENT, 0));

    awaitAnswerers("b");
    assertThat(standby.allocator().receiveMessage())
        .isEqualTo(new AllocatorCommand.Conflict(VIP, "b", "eth0", otherHost, true));
  }

  @Test
  void claimOfAnUnreachableNode_higherEpoch_ownerYieldsImmediately() {
    plan(4, "a", "b", "c");
    awaitAnswerers("a");

    speakers
        .get("a")
        .announcers()
        .tell(new ControllerCommand.ClaimsReceived(List.of(new Claim(VIP, "b", 5, false)), true));

    awaitAnswerers();
  }

  @Test
  void claimOfANodePresumedDead_higherEpoch_isNotOutbidWithoutAProbe() {
    plan(4, "a", "b", "c");
    awaitAnswerers("a");
    timeline.clear();

    speakers.get("a").health().record(new NodeEvidence.Heartbeat("b", HeartbeatStatus.SILENT, 0));
    speakers
        .get("a")
        .announcers()
        .tell(new ControllerCommand.ClaimsReceived(List.of(new Claim(VIP, "b", 5, false)), true));
    recordEverywhere(new NodeEvidence.Heartbeat("c", HeartbeatStatus.LEAVING, 0));

    await()
        .untilAsserted(
            // The announcer withdraws while the probe is sent, so the two can occur in either
            // order.
            () ->
                assertThat(timeline)
                    .contains("a withdraw 192.0.2.10")
                    .containsSubsequence("a probe 192.0.2.10", "a announce 192.0.2.10"));
  }

  @Test
  void peerReturns_isSentEveryClaim() {
    plan(4, "a", "b", "c");
    awaitAnswerers("a");
    speakers.get("a").health().record(new NodeEvidence.Heartbeat("b", HeartbeatStatus.SILENT, 0));
    timeline.clear();

    speakers.get("a").health().record(new NodeEvidence.Heartbeat("b", HeartbeatStatus.HEARD, 0));

    await().until(() -> timeline.contains("a tells b of " + new Claim(VIP, "a", 4, false)));
  }

  @Test
  void ownerStalled_noNodeTookOver_probesAndAnswersAgain() {
    plan(4, "a", "b", "c");
    awaitAnswerers("a");
    timeline.clear();

    speakers.get("a").wire().withdraw(VIP);
    speakers.get("a").announcers().tell(new ControllerCommand.WithdrawnAfterPause(Set.of(VIP)));

    awaitAnswerers("a");
    assertThat(timeline)
        .containsSubsequence(
            "a withdraw 192.0.2.10", "a probe 192.0.2.10", "a announce 192.0.2.10");
  }

  @Test
  void takeoverConfirmedByPlan_staysWhereItIs() {
    plan(4, "a", "b", "c");
    awaitAnswerers("a");
    speakers.get("b").health().record(new NodeEvidence.Heartbeat("a", HeartbeatStatus.SILENT, 0));
    awaitAnswerers("b");

    plan(5, "b", "a", "c");

    await()
        .during(Duration.ofMillis(700))
        .untilAsserted(() -> assertThat(answerers()).containsExactly("b"));
    assertThat(timeline).doesNotContain("b withdraw 192.0.2.10");
  }

  @Test
  void ownerReportsItsCarrierLost_standbyTakesOverWithoutTheAllocator() {
    plan(4, "a", "b", "c");
    awaitAnswerers("a");

    speakers.get("a").announcers().tell(new ControllerCommand.LinksChanged(List.of(link(false))));
    SpeakerReport before = reports.get("a");
    reports.put("a", new SpeakerReport("a", before.memberId(), List.of(link(false)), false));
    tellAll(new ControllerCommand.ReportsChanged(Map.copyOf(reports)));

    awaitAnswerers("b");
  }
}
