package io.herald.allocator.observation;

import static io.herald.model.testing.DefaultTimeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import akka.actor.testkit.typed.javadsl.FishingOutcomes;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.cluster.ddata.typed.javadsl.Replicator;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.herald.actors.nodes.NodeFeed;
import io.herald.actors.replication.LiveMembers;
import io.herald.allocator.TestSpeaker;
import io.herald.model.nodes.HeartbeatStatus;
import io.herald.model.nodes.NodeStatus;
import io.herald.model.nodes.NodeView;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One of two members dies without notice, and the cluster has not removed it yet. */
@Tag("actors")
@Tag("slow")
class SpeakerWatchTest {

  private static final Config QUICK =
      ConfigFactory.parseString(
          """
          akka.cluster {
            unreachable-nodes-reaper-interval = 100ms
            failure-detector { heartbeat-interval = 100ms, acceptable-heartbeat-pause = 1s }
          }
          """);

  /** With this, no pause of the machine makes a member unreachable. */
  private static final Config PATIENT =
      ConfigFactory.parseString("akka.cluster.failure-detector.acceptable-heartbeat-pause = 1h");

  private TestSpeaker survivor;
  private TestSpeaker victim;
  private TestProbe<SpeakerWatch.Speakers> owner;

  private void start(Config detector) {
    survivor = TestSpeaker.start("n1", null, detector);
    victim =
        TestSpeaker.start(
            "n2",
            survivor,
            ConfigFactory.parseString("akka.remote.artery.canonical.hostname = 127.0.0.2")
                .withFallback(detector));
    owner = survivor.kit.createTestProbe();
  }

  @AfterEach
  void stopSurvivor() {
    survivor.stop();
  }

  @Test
  void deadMember_isReportedAsUnreachable() {
    start(QUICK);
    survivor.report("n1");
    victim.report("n2");
    survivor.kit.spawn(SpeakerWatch.create(owner.ref()));
    awaitUnreachable(Map.of("n1", false, "n2", false));

    victim.stop();

    awaitUnreachable(Map.of("n1", false, "n2", true));
  }

  @Test
  void deadMember_isRemovedOnlyWhenItsNodeWasDeleted() {
    start(QUICK);
    survivor.report("n1");
    victim.report("n2");
    ActorRef<SpeakerWatch.Command> watch = survivor.kit.spawn(SpeakerWatch.create(owner.ref()));
    awaitUnreachable(Map.of("n1", false, "n2", false));
    victim.stop();
    var told =
        owner.fishForMessage(
            TIMEOUT,
            live ->
                live.missingSpeakers().keySet().equals(Set.of("n2"))
                    ? FishingOutcomes.complete()
                    : FishingOutcomes.continueAndIgnore());
    var lost = told.get(told.size() - 1);
    assertThat(lost.missingOnLiveNodes(NodeView.EMPTY)).as("it may be dead").isEmpty();
    assertThat(lost.missingOnLiveNodes(view(HeartbeatStatus.NO_PROCESS, true)))
        .as("its node answers")
        .hasSize(1);

    watch.tell(new SpeakerWatch.Nodes(Set.of("n1", "n2")));
    await().during(Duration.ofSeconds(1)).until(() -> members() == 2);

    watch.tell(new SpeakerWatch.Nodes(Set.of("n1")));
    await().until(() -> members() == 1);
    var removed = owner.receiveMessage();
    assertThat(removed.missingOnLiveNodes(view(HeartbeatStatus.SILENT, false)))
        .as("it is missed")
        .isEmpty();
    assertThat(removed.missingOnLiveNodes(NodeView.EMPTY)).as("it is not watched").hasSize(1);
  }

  @Test
  void deadMember_isNotWaitedFor_onceItsHeartbeatsStop() {
    start(PATIENT);
    Duration second = Duration.ofSeconds(1);
    LiveMembers liveMembers = LiveMembers.of(survivor.kit.system());
    assertThat(liveMembers.read(second)).isEqualTo(new Replicator.ReadAll(second));
    assertThat(liveMembers.write(second)).isEqualTo(new Replicator.WriteAll(second));

    NodeFeed.of(survivor.kit.system()).publish(view(HeartbeatStatus.RESTARTED, false));
    assertThat(liveMembers.read(second))
        .as("a new process")
        .isEqualTo(new Replicator.ReadAll(second));

    NodeFeed.of(survivor.kit.system()).publish(view(HeartbeatStatus.SILENT, false));

    assertThat(liveMembers.read(second)).isEqualTo(Replicator.readLocal());
    assertThat(liveMembers.readMajority(second)).isEqualTo(Replicator.readLocal());
    assertThat(liveMembers.write(second)).isEqualTo(Replicator.writeLocal());
  }

  private static NodeView view(HeartbeatStatus heartbeat, boolean standIn) {
    var entry = new NodeView.Entry(NodeStatus.UNKNOWN, 0, heartbeat, standIn, standIn, "127.0.0.2");
    return new NodeView(Map.of("n2", entry), Set.of("n2"), Map.of());
  }

  private long members() {
    return StreamSupport.stream(survivor.cluster().state().getMembers().spliterator(), false)
        .count();
  }

  /** The expected map is keyed by node name. */
  private void awaitUnreachable(Map<String, Boolean> expected) {
    owner.fishForMessage(
        TIMEOUT,
        live ->
            unreachable(live).equals(expected)
                ? FishingOutcomes.complete()
                : FishingOutcomes.continueAndIgnore());
  }

  private static Map<String, Boolean> unreachable(SpeakerWatch.Speakers live) {
    return live.reports().values().stream()
        .collect(Collectors.toMap(report -> report.node(), report -> report.unreachable()));
  }
}
