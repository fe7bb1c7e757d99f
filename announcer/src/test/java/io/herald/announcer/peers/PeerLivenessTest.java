package io.herald.announcer.peers;

import static org.awaitility.Awaitility.await;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import com.typesafe.config.ConfigFactory;
import io.herald.actors.plan.Lane;
import io.herald.actors.plan.SpeakerReport;
import io.herald.announcer.Announcers;
import io.herald.announcer.hello.HelloSettings;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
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
    hello = HelloPort.open(new InetSocketAddress(loopback, free), HelloSettings.DEFAULTS);
  }

  @AfterEach
  void stop() {
    kit.shutdownTestKit();
    hello.close();
  }

  @Test
  void reportsChanged_tellsWhomItWatches() {
    TestProbe<Announcers.Command> announcers = kit.createTestProbe();

    liveness(announcers).tell(new PeerLiveness.ReportsChanged(reports("1", "2", "3")));

    announcers.expectMessage(new Announcers.WatchChanged(Set.of("2", "3")));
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
          .atMost(Duration.ofSeconds(60))
          .until(
              () ->
                  hello.service().peers().toCompletableFuture().get(20, TimeUnit.SECONDS).stream()
                      .anyMatch(peer -> peer.listed() && peer.peer().equals(greeted)));
    } finally {
      other.shutdownTestKit();
    }
  }

  private ActorRef<PeerLiveness.Command> liveness(TestProbe<Announcers.Command> announcers) {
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
