package io.herald.health;

import static io.herald.model.testing.DefaultTimeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.typed.ActorRef;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import com.typesafe.config.ConfigFactory;
import io.herald.actors.nodes.NodeFeed;
import io.herald.health.heartbeat.HeartbeatSettings;
import io.herald.health.heartbeat.MeshKey;
import io.herald.health.liveness.KubeletResult;
import io.herald.health.liveness.TakeoverTiming;
import io.herald.health.neighbor.LanHostProbes;
import io.herald.health.peers.HeartbeatKeys;
import io.herald.health.peers.HeartbeatPort;
import io.herald.health.peers.PeerMessages;
import io.herald.health.probe.KubeletProbes;
import io.herald.model.net.IpAddress;
import io.herald.model.nodes.NodeStatus;
import io.herald.model.nodes.NodeView;
import io.herald.model.nodes.SpeakerlessNode;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.LinkSelection;
import io.herald.model.plan.MemberId;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.report.SpeakerReport;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a single cluster member that has reports from other speakers that are not running. */
@Tag("actors")
@Tag("slow")
class NodeFailureDetectorTest {
  private static final String CONFIG =
      """
      akka.actor.provider = cluster
      akka.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
      akka.cluster.jmx.enabled = off
      akka.coordinated-shutdown { exit-jvm = off, run-by-actor-system-terminate = off }
      """;

  /** The deadlines are long, so that a busy machine causes no suspicion. */
  private static final HeartbeatSettings PATIENT =
      new HeartbeatSettings(Duration.ofMillis(50), Duration.ofSeconds(30), Duration.ofSeconds(30));

  private final ActorTestKit kit =
      ActorTestKit.create(ConfigFactory.parseString(CONFIG).withFallback(ConfigFactory.load()));
  private HeartbeatPort heartbeat;

  @BeforeEach
  void openHeartbeat() throws IOException {
    InetAddress loopback = InetAddress.getByName("127.0.0.1");
    int free;
    try (DatagramSocket socket = new DatagramSocket(0, loopback)) {
      free = socket.getLocalPort();
    }
    heartbeat = HeartbeatPort.open(new InetSocketAddress(loopback, free), PATIENT);
  }

  @AfterEach
  void stop() {
    kit.shutdownTestKit();
    heartbeat.close();
  }

  @Test
  void reportsChanged_viewHasTheWatchedNodes() {
    monitor(kit, "1", heartbeat)
        .tell(new NodeFailureDetector.ReportsChanged(reports("1", "2", "3")));

    await().untilAsserted(() -> assertThat(view().watched()).containsOnly("2", "3"));
  }

  @Test
  void heartbeatAndOtherEvidence_endUpInOneView_whichTheListenerAndTheFeedShare()
      throws IOException {
    ActorRef<NodeFailureDetector.Command> monitor = monitor(kit, "1", heartbeat);
    AtomicReference<NodeHealthView> heard = new AtomicReference<>(NodeHealthView.EMPTY);
    monitor.tell(new NodeFailureDetector.Listen(heard::set));
    ActorTestKit otherKit = ActorTestKit.create(kit.system().settings().config());
    try (HeartbeatPort second =
        HeartbeatPort.open(
            new InetSocketAddress("127.0.0.2", heartbeat.local().getPort()), PATIENT)) {
      MeshKey secret = MeshKey.derive(new byte[MeshKey.MINIMUM_SECRET_BYTES]);
      for (var each : List.of(monitor, monitor(otherKit, "2", second))) {
        each.tell(new NodeFailureDetector.SecretChanged(secret));
        each.tell(new NodeFailureDetector.ReportsChanged(reports("1", "2")));
      }
      var worker =
          new SpeakerlessNode(
              IpAddress.parse("127.0.0.3"), SpeakerlessNode.Status.UNTRIED, 0, true);
      monitor.tell(
          new NodeFailureDetector.Evidence(new NodeEvidence.Speakerless(Map.of("3", worker))));

      await()
          .untilAsserted(
              () -> {
                assertThat(view().status("2")).isEqualTo(NodeStatus.UP);
                assertThat(view().speakerless()).containsOnlyKeys("3");
                assertThat(heard.get().view()).isEqualTo(view());
              });
    } finally {
      otherKit.shutdownTestKit();
    }
  }

  /** Akka marks nobody here, because neither speaker is a cluster member. */
  @Test
  void unwatchedOwner_isDown_whenItsSlowHeartbeatsStop() throws IOException {
    var settings =
        new HeartbeatSettings(Duration.ofMillis(50), Duration.ofSeconds(2), Duration.ofSeconds(2));
    int port = heartbeat.local().getPort();
    var reports =
        reports(IntStream.rangeClosed(2, 15).mapToObj(Integer::toString).toArray(String[]::new));
    var planned =
        new Assignment(
            IpAddress.parse("192.0.2.1"),
            new TreeSet<>(),
            List.of(new Candidate("9", LinkSelection.ALL)),
            1);
    ActorTestKit ownersKit = ActorTestKit.create(kit.system().settings().config());
    try (HeartbeatPort own =
        HeartbeatPort.open(new InetSocketAddress("127.0.0.2", port), settings)) {
      var monitor = monitor(kit, "2", own);
      try (HeartbeatPort owners =
          HeartbeatPort.open(new InetSocketAddress("127.0.0.9", port), settings)) {
        MeshKey secret = MeshKey.derive(new byte[MeshKey.MINIMUM_SECRET_BYTES]);
        for (var each : List.of(monitor, monitor(ownersKit, "9", owners))) {
          each.tell(new NodeFailureDetector.SecretChanged(secret));
          each.tell(new NodeFailureDetector.ReportsChanged(reports));
          each.tell(
              new NodeFailureDetector.PlanChanged(
                  Plan.of(new PlanVersion(1, 1), List.of(planned), List.of())));
        }
        await().until(() -> view().status("9") == NodeStatus.UP);
        assertThat(view().watched()).doesNotContain("9");
      } finally {
        ownersKit.shutdownTestKit();
      }

      await().until(() -> view().status("9") == NodeStatus.NODE_DOWN);
    }
  }

  private NodeView view() {
    return NodeFeed.of(kit.system()).current();
  }

  @Test
  void memberWhoseReportIsForgotten_getsHeartbeats_soThatItIsHeardWhenAPartitionHeals() {
    ActorTestKit other =
        ActorTestKit.create(
            kit.system().name(),
            ConfigFactory.parseString("akka.remote.artery.canonical.hostname = 127.0.0.2")
                .withFallback(kit.system().settings().config()));
    try {
      monitor(kit, "1", heartbeat);
      Cluster first = Cluster.get(kit.system());
      first.manager().tell(Join.create(first.selfMember().address()));
      Cluster.get(other.system()).manager().tell(Join.create(first.selfMember().address()));

      InetSocketAddress greeted = new InetSocketAddress("127.0.0.2", heartbeat.local().getPort());
      await()
          .until(
              () ->
                  heartbeat
                      .service()
                      .peers()
                      .toCompletableFuture()
                      .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                      .stream()
                      .anyMatch(peer -> peer.listed() && peer.peer().equals(greeted)));
    } finally {
      other.shutdownTestKit();
    }
  }

  private static ActorRef<NodeFailureDetector.Command> monitor(
      ActorTestKit kit, String node, HeartbeatPort heartbeat) {
    var setup =
        new NodeFailureDetector.Setup(
            heartbeat,
            new PeerMessages(heartbeat, kit.system()),
            new HeartbeatKeys(List::of),
            new NoKubelets(),
            LanHostProbes.NONE,
            host -> {});
    return kit.spawn(NodeFailureDetector.create(node, true, TakeoverTiming.IMMEDIATE, setup));
  }

  private static final class NoKubelets implements KubeletProbes {
    @Override
    public CompletionStage<Boolean> listens(SpeakerReport node) {
      return new CompletableFuture<>();
    }

    @Override
    public CompletionStage<KubeletResult> probe(SpeakerReport node) {
      return new CompletableFuture<>();
    }
  }

  private static Map<String, SpeakerReport> reports(String... nodes) {
    return Stream.of(nodes)
        .map(
            node ->
                new SpeakerReport(node, new MemberId("127.0.0." + node + ":1#1"), List.of(), false))
        .collect(Collectors.toMap(SpeakerReport::node, report -> report));
  }
}
