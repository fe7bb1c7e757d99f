package io.herald.speaker.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import akka.actor.ExtendedActorSystem;
import akka.cluster.Cluster;
import akka.cluster.MemberStatus;
import akka.discovery.Lookup;
import akka.discovery.ServiceDiscovery;
import akka.dispatch.Futures;
import io.herald.speaker.SpeakerThread;
import io.herald.speaker.testing.Loopback;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import scala.Option;
import scala.concurrent.Future;
import scala.concurrent.duration.FiniteDuration;
import scala.jdk.javaapi.CollectionConverters;

/** Speakers find each other through a list, even when some listed nodes are absent. */
@Tag("actors")
@Tag("slow")
class ClusterFormingTest {

  private final Loopback network = new Loopback();
  private final List<SpeakerThread> speakers = new ArrayList<>();

  @AfterEach
  void close() {
    speakers.forEach(SpeakerThread::close);
  }

  @Test
  void start_alone_formsAClusterOfOne() {
    var only = start(1, 1);

    await().until(() -> only.up().equals(Set.of("127.0.0.1")));
  }

  @Test
  void start_twoOfTwoAtOnce_formOneCluster() {
    var one = start(1, 1, 2);
    var two = start(2, 1, 2);

    await().until(() -> one.up().size() == 2 && two.up().size() == 2);
  }

  @Test
  void start_lowestOfThreeIsSwitchedOff_othersFormOneClusterAndItJoinsLater() {
    var two = start(2, 1, 2, 3);
    var three = start(3, 1, 2, 3);
    await().until(() -> two.up().size() == 2 && three.up().size() == 2);

    var one = start(1, 1, 2, 3);

    await().until(() -> one.up().size() == 3 && three.up().size() == 3);
  }

  @Test
  void restart_anotherListedNodeIsDead_joinsTheRunningCluster() {
    var one = start(1, 1, 2, 3);
    var two = start(2, 1, 2, 3);
    await().until(() -> one.up().size() == 2 && two.up().size() == 2);
    two.close();
    await().until(() -> one.up().size() == 1);

    var again = start(2, 1, 2, 3);

    await().until(() -> again.up().size() == 2 && one.up().size() == 2);
    assertThat(one.up()).isEqualTo(again.up());
  }

  @Test
  void start_fifthOfFive_waitsForItsPredecessorAndThenJoins() throws IOException {
    SpeakerThread five;
    // It waits for the first speaker, or for the fourth if it is short of CPU time.
    try (var first = listen(1, 1000);
        var fourth = listen(4, 1000)) {
      five = start(5, 1, 2, 3, 4, 5);
      // Cluster Bootstrap would ask for the seed nodes instead.

      String request =
          await()
              .until(() -> request(first).or(() -> request(fourth)), Optional::isPresent)
              .orElseThrow();
      assertThat(request).startsWith("GET /herald/cluster ");
    }

    var one = start(1, 1, 2, 3, 4, 5);

    await().until(() -> one.up().size() == 2 && five.up().size() == 2);
  }

  /**
   * The first node may only be slow, and about to form the cluster, but the others do not wait
   * forever.
   */
  @Test
  void start_firstListedNodeAcceptsAndNeverAnswers_othersWaitAndThenFormOneCluster()
      throws IOException {
    var grace = "herald.cluster.missing-node-grace = 1500ms";
    try (var mute = listen(1, 1000)) {
      long start = System.nanoTime();
      var two = start(grace, 2, 1, 2, 3);
      var three = start(grace, 3, 1, 2, 3);

      await().until(() -> !two.up().isEmpty() || !three.up().isEmpty());
      assertThat(Duration.ofNanos(System.nanoTime() - start))
          .as("two turns of three times the grace")
          .isGreaterThan(Duration.ofSeconds(9));
      await().until(() -> two.up().size() == 2 && three.up().size() == 2);
      assertThat(mute.isBound()).isTrue();
    }
  }

  /** The second one lists only itself, so nothing but the first one's own check can find it. */
  @Test
  void start_twoClustersFormAtTheSameTime_theFirstFindsTheSecondBeforeThePeriodicCheck() {
    var two = start(2, 2);
    await().until(() -> two.up().size() == 1);

    var one =
        start(
            "akka.discovery.config.class = \"%s\"".formatted(LateCompetitor.class.getName()), 1, 1);

    await().until(() -> one.up().size() == 2 && two.up().size() == 2);
  }

  /** Lists node 2 only once node 1 has formed its cluster, however slowly either of them starts. */
  public static final class LateCompetitor extends ServiceDiscovery {
    private final ExtendedActorSystem system;

    /** Called by Akka Discovery through reflection. */
    public LateCompetitor(ExtendedActorSystem system) {
      this.system = system;
    }

    @Override
    public Future<Resolved> lookup(Lookup lookup, FiniteDuration timeout) {
      boolean formed = Cluster.get(system).selfMember().status().equals(MemberStatus.up());
      int port = system.settings().config().getInt("akka.management.http.port");
      var targets =
          (formed ? Stream.of(1, 2) : Stream.of(1))
              .map(n -> new ResolvedTarget(Loopback.host(n), Option.apply(port), Option.empty()))
              .toList();
      return Futures.successful(
          new Resolved(lookup.serviceName(), CollectionConverters.asScala(targets).toVector()));
    }
  }

  @Test
  void start_listedNodeDropsConnectionAttempts_othersFormOneCluster() throws IOException {
    var waiting = new ArrayList<Socket>();
    try (var hole = listen(1, 1)) {
      fill(hole, waiting);
      var two = start(2, 1, 2, 3);
      var three = start(3, 1, 2, 3);

      await().until(() -> two.up().size() == 2 && three.up().size() == 2);
    } finally {
      for (var socket : waiting) {
        socket.close();
      }
    }
  }

  /** The first line of a request, if a client has connected and has not given up. */
  private static Optional<String> request(ServerSocket server) {
    try {
      server.setSoTimeout(10);
      try (var client = server.accept();
          var request =
              new BufferedReader(
                  new InputStreamReader(client.getInputStream(), StandardCharsets.UTF_8))) {
        return Optional.ofNullable(request.readLine());
      }
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  private ServerSocket listen(int number, int backlog) throws IOException {
    return new ServerSocket(
        network.managementPort(), backlog, InetAddress.getByName(Loopback.host(number)));
  }

  /** Once the accept queue is full, the kernel ignores further connection attempts. */
  private static void fill(ServerSocket hole, List<Socket> waiting) throws IOException {
    while (true) {
      var socket = new Socket();
      waiting.add(socket);
      try {
        socket.connect(hole.getLocalSocketAddress(), 300);
      } catch (SocketTimeoutException e) {
        return;
      }
    }
  }

  private SpeakerThread start(int number, int... listed) {
    return start("", number, listed);
  }

  private SpeakerThread start(String settings, int number, int... listed) {
    var speaker = new SpeakerThread(network.settings(settings, number, listed));
    speakers.add(speaker);
    return speaker;
  }
}
