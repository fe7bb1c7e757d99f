package io.herald.announcer.peers;

import static io.herald.actors.testing.DefaultTimeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import com.typesafe.config.ConfigFactory;
import io.herald.actors.plan.Lane;
import io.herald.actors.plan.SpeakerReport;
import io.herald.announcer.AnnouncementController;
import io.herald.announcer.NodeEvidence;
import io.herald.announcer.hello.HelloSettings;
import io.herald.announcer.hello.MeshKey;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A member that is alone, with the reports of others that are not there. */
@Tag("actors")
class PeerLivenessTest {
  private static final String CONFIG =
      """
      akka.actor.provider = cluster
      akka.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
      akka.cluster.jmx.enabled = off
      akka.coordinated-shutdown { exit-jvm = off, run-by-actor-system-terminate = off }
      """;

  /** The deadlines are long, so that a busy machine causes no suspicion. */
  private static final HelloSettings PATIENT =
      new HelloSettings(Duration.ofMillis(50), Duration.ofSeconds(30), Duration.ofSeconds(30));

  private final ActorTestKit kit =
      ActorTestKit.create(ConfigFactory.parseString(CONFIG).withFallback(ConfigFactory.load()));
  private HelloPort hello;

  @BeforeEach
  void openHello() throws IOException {
    InetAddress loopback = InetAddress.getByName("127.0.0.1");
    int free;
    try (DatagramSocket socket = new DatagramSocket(0, loopback)) {
      free = socket.getLocalPort();
    }
    hello = HelloPort.open(new InetSocketAddress(loopback, free), PATIENT);
  }

  @AfterEach
  void stop() {
    kit.shutdownTestKit();
    hello.close();
  }

  @Test
  void reportsChanged_tellsWhomItWatches() {
    TestProbe<AnnouncementController.Command> announcers = kit.createTestProbe();

    liveness(announcers).tell(new PeerLiveness.ReportsChanged(reports("1", "2", "3")));

    announcers.expectMessage(new NodeEvidence.WatchChanged(Set.of("2", "3")));
  }

  @Test
  void reportChanges_retellsOnlyThatPeer() throws IOException {
    TestProbe<AnnouncementController.Command> announcers = kit.createTestProbe();
    ActorRef<PeerLiveness.Command> liveness = liveness(announcers);
    int port = hello.local().getPort();

    try (HelloPort second = HelloPort.open(new InetSocketAddress("127.0.0.2", port), PATIENT);
        HelloPort third = HelloPort.open(new InetSocketAddress("127.0.0.3", port), PATIENT)) {
      Map<String, SpeakerReport> reports = new HashMap<>(reports("1", "2", "3"));
      MeshKey secret = MeshKey.derive(new byte[MeshKey.MINIMUM_SECRET_BYTES]);
      for (HelloPort peer : List.of(second, third)) {
        ActorRef<PeerLiveness.Command> other = liveness(peer, kit.createTestProbe());
        other.tell(new PeerLiveness.SecretChanged(secret));
        other.tell(new PeerLiveness.ReportsChanged(Map.copyOf(reports)));
      }
      liveness.tell(new PeerLiveness.SecretChanged(secret));
      liveness.tell(new PeerLiveness.ReportsChanged(Map.copyOf(reports)));
      Set<String> heard = new HashSet<>();
      while (heard.size() < 2) {
        heard.add(nextHello(announcers));
      }

      // Each change is answered in order, so anything told about "3" comes before the last answer.
      List<String> told = new ArrayList<>();
      for (int process = 2; process <= 7; process++) {
        reports.put(
            "2", new SpeakerReport("2", new Lane("127.0.0.2:1#" + process), List.of(), false));
        liveness.tell(new PeerLiveness.ReportsChanged(Map.copyOf(reports)));
      }
      while (Collections.frequency(told, "2") < 6) {
        told.add(nextHello(announcers));
      }

      // The first reports and the first hello can each tell of a peer, so one may have been left.
      assertThat(Collections.frequency(told, "3")).as("%s", told).isLessThanOrEqualTo(1);
    }
  }

  private static String nextHello(TestProbe<AnnouncementController.Command> announcers) {
    while (true) {
      if (announcers.receiveMessage() instanceof NodeEvidence.HelloChanged news) {
        return news.node();
      }
    }
  }

  @Test
  void memberWhoseReportIsForgotten_isGreeted_soThatItIsHeardWhenACutHeals() {
    ActorTestKit other =
        ActorTestKit.create(
            kit.system().name(),
            ConfigFactory.parseString("akka.remote.artery.canonical.hostname = 127.0.0.2")
                .withFallback(kit.system().settings().config()));
    try {
      liveness(kit.createTestProbe());
      Cluster first = Cluster.get(kit.system());
      first.manager().tell(Join.create(first.selfMember().address()));
      Cluster.get(other.system()).manager().tell(Join.create(first.selfMember().address()));

      InetSocketAddress greeted = new InetSocketAddress("127.0.0.2", hello.local().getPort());
      await()
          .until(
              () ->
                  hello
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

  private ActorRef<PeerLiveness.Command> liveness(
      TestProbe<AnnouncementController.Command> announcers) {
    return liveness(hello, announcers);
  }

  private ActorRef<PeerLiveness.Command> liveness(
      HelloPort hello, TestProbe<AnnouncementController.Command> announcers) {
    return kit.spawn(
        PeerLiveness.create(
            hello, new HelloCourier(hello), announcers.ref(), new HelloKeys(List::of), host -> {}));
  }

  private static Map<String, SpeakerReport> reports(String... nodes) {
    return Stream.of(nodes)
        .map(
            node -> new SpeakerReport(node, new Lane("127.0.0." + node + ":1#1"), List.of(), false))
        .collect(Collectors.toMap(SpeakerReport::node, report -> report));
  }
}
