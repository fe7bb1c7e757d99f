package io.herald.health.heartbeat;

import static io.herald.health.heartbeat.Heartbeats.KEYS;
import static io.herald.health.heartbeat.Heartbeats.at;
import static io.herald.health.heartbeat.Heartbeats.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;

import io.herald.model.testing.FreePorts;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.Pipe;
import java.nio.channels.SelectionKey;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Real datagrams and real ICMP between addresses of the loopback network. */
@Tag("io")
@Tag("slow")
class HeartbeatServiceTest {
  /** Each test has a port of its own, so that late datagrams of an earlier test do not count. */
  private final int port = FreePorts.next();

  private final int secondPort = FreePorts.next();
  private final InetSocketAddress a = at("127.46.0.1", port);
  private final InetSocketAddress b = at("127.46.0.2", port);
  private final InetSocketAddress c = at("127.46.0.3", port);

  /**
   * No peer is suspected for silence here, because a thread on a starved machine can be silent for
   * the deadline of a real speaker. PeerTableTest covers that in virtual time.
   */
  private static final HeartbeatSettings PATIENT =
      new HeartbeatSettings(Duration.ofMillis(50), Duration.ofHours(1), Duration.ofHours(1));

  private final Map<InetSocketAddress, HeartbeatService> services = new HashMap<>();
  private final Queue<Observation> told = new ConcurrentLinkedQueue<>();
  private long incarnations;

  @AfterEach
  void closeAll() {
    services.values().forEach(HeartbeatService::close);
  }

  @Test
  void start_threeNodes_findEachOtherAndReportNothingElse() throws IOException {
    meet();
    // A heartbeat can be rejected while the nodes are still connecting their sockets.
    HeartbeatStats before = services.get(a).stats();

    await().until(() -> services.get(a).stats().received() > before.received() + 60);

    assertThat(told).hasSize(2);
    HeartbeatStats stats = services.get(a).stats();
    assertThat(stats.rejected()).isEqualTo(before.rejected());
    assertThat(stats.sendErrors()).isZero();
  }

  @Test
  void close_peerGone_isDetectedByIcmpWellBeforeTheDeadline() throws IOException {
    meet();

    services.remove(b).close();
    await()
        .pollInterval(Duration.ofMillis(1))
        .until(() -> told.contains(new Observation.Suspected(b, 2, Suspicion.PORT_UNREACHABLE)));

    assertThat(services.get(a).stats().refusals()).isBetween(1L, 20L);
  }

  @Test
  void start_again_isANewIncarnation() throws IOException {
    meet();
    services.remove(b).close();
    start(b, KEYS);
    services.get(b).updatePeers(PeerSet.watchAll(Set.of(a, c)));
    await().until(() -> told.contains(new Observation.Alive(b, 4)));

    assertThat(told).anyMatch(o -> o instanceof Observation.Suspected s && s.incarnation() == 2);
  }

  @Test
  void sendMessage_knownPeer_receivesIt() throws IOException {
    meet();
    byte[] content = "claims".getBytes(StandardCharsets.US_ASCII);

    await()
        .until(
            () -> {
              services.get(b).sendMessage(a, content);
              return told.stream()
                  .anyMatch(
                      seen ->
                          seen instanceof Observation.MessageReceived noted
                              && noted.peer().equals(b)
                              && Arrays.equals(noted.content(), content));
            });
  }

  @Test
  void everyRound_withoutPeers_beatsAtLeastOnceAnInterval() throws IOException {
    start(a, KEYS);
    AtomicInteger beats = new AtomicInteger();
    services.get(a).everyRound(beats::incrementAndGet);

    await().until(() -> beats.get() > 20);
  }

  @Test
  void setLeaving_peersAreNotifiedAndCloseFollows() throws IOException {
    meet();
    services.get(b).setLeaving(true);
    await().until(() -> told.contains(new Observation.Leaving(b, 2)));
    services.remove(b).close();

    await().until(() -> told.contains(new Observation.Suspected(b, 2, Suspicion.PORT_UNREACHABLE)));
  }

  @Test
  void updateCluster_anotherIdentity_isForeign() throws IOException {
    meet();
    ClusterIdentity other = new ClusterIdentity(2, 2);
    services.get(a).updateCluster(new ClusterIdentity(1, 1));
    services.get(b).updateCluster(other);

    await().until(() -> told.contains(new Observation.ForeignCluster(b, other)));
  }

  @Test
  void updateKeys_rotation_losesNoPeer() throws IOException {
    meet();
    MeshKey old = key("the secret of this mesh");
    MeshKey fresh = key("the secret of next year");
    rotate(MeshKeys.of(old, fresh));
    rotate(MeshKeys.of(fresh, old));
    rotate(MeshKeys.of(fresh));

    assertThat(told).hasSize(2);
    assertThat(services.get(a).stats().rejected().get(Rejection.UNKNOWN_KEY)).isZero();
  }

  @Test
  void updatePeers_oneCannotBeConnectedTo_othersAreWatchedAndItIsRetried() throws IOException {
    InetSocketAddress elsewhere = at("192.0.2.1", port);
    FaultySockets sockets = new FaultySockets(a);
    services.put(a, service(sockets, a));
    start(b, KEYS);
    services.get(b).updatePeers(PeerSet.watchAll(Set.of(a)));

    services.get(a).updatePeers(PeerSet.watchAll(Set.of(b, elsewhere)));

    await().until(() -> told.contains(new Observation.Alive(b, 2)));
    await().until(() -> sockets.connects.get() > 2);
    assertThat(services.get(a).peers().toCompletableFuture().join()).hasSize(2);
  }

  @Test
  void round_thatFails_skipsTheHeartbeatAndIsFollowedByTheNext() throws IOException {
    FaultySockets sockets = meetWith(new FaultySockets(a));
    sockets.faults.set(20);
    AtomicInteger beats = new AtomicInteger();
    AtomicInteger beatsAmongFaults = new AtomicInteger();
    services
        .get(a)
        .everyRound(
            () -> {
              beats.incrementAndGet();
              beatsAmongFaults.addAndGet(sockets.faults.get() < 20 && sockets.faulty() ? 1 : 0);
            });

    await().until(() -> !sockets.faulty() && beats.get() > 3);

    assertThat(beatsAmongFaults).hasValue(0);
    awaitMoreFromB();
    assertThat(services.get(a).stuck()).isEmpty();
  }

  @Test
  void socket_thatCannotBeRead_doesNotBlockOtherPeers() throws IOException {
    FaultySockets sockets = meetWith(new FaultySockets(a));
    Pipe pipe = Pipe.open();
    pipe.sink().write(ByteBuffer.allocate(1));
    pipe.source().configureBlocking(false);
    pipe.source().register(sockets.selector(), SelectionKey.OP_READ, "no datagrams");
    sockets.selector().wakeup();

    awaitMoreFromB();
    pipe.sink().close();
    pipe.source().close();
  }

  @Test
  void selector_lost_socketsAreReopened() throws IOException {
    FaultySockets sockets = meetWith(new FaultySockets(a));

    sockets.selector().close();

    awaitMoreFromB();
    services.remove(b).close();
    await().until(() -> told.contains(new Observation.Suspected(b, 2, Suspicion.PORT_UNREACHABLE)));
  }

  @Test
  void stuck_threadHasEnded_isReported() throws IOException {
    start(a, KEYS);
    assertThat(services.get(a).stuck()).isEmpty();

    services.get(a).close();

    assertThat(services.get(a).stuck()).isEqualTo("herald-hello has ended");
  }

  /** Starts node a with these sockets, and lets a and b watch each other. */
  private FaultySockets meetWith(FaultySockets sockets) throws IOException {
    services.put(a, service(sockets, a));
    start(b, KEYS);
    services.get(a).updatePeers(PeerSet.watchAll(Set.of(b)));
    services.get(b).updatePeers(PeerSet.watchAll(Set.of(a)));
    await().until(() -> told.contains(new Observation.Alive(b, 2)));
    return sockets;
  }

  private void awaitMoreFromB() {
    long received = services.get(a).stats().received();
    long sent = services.get(a).stats().sent();
    await()
        .until(
            () ->
                services.get(a).stats().received() > received + 10
                    && services.get(a).stats().sent() > sent + 10);
  }

  /** Sockets that can be made to fail in the middle of a round. */
  private static final class FaultySockets extends HeartbeatSockets {
    final AtomicInteger faults = new AtomicInteger();
    final AtomicInteger connects = new AtomicInteger();

    FaultySockets(InetSocketAddress local) throws IOException {
      super(local);
    }

    boolean faulty() {
      return faults.get() > 0;
    }

    @Override
    DatagramChannel channelTo(InetSocketAddress peer) {
      if (faults.getAndUpdate(left -> Math.max(0, left - 1)) > 0) {
        throw new IllegalStateException("a fault of the test");
      }
      return super.channelTo(peer);
    }

    @Override
    boolean connectTo(Set<InetSocketAddress> peers) {
      connects.incrementAndGet();
      return super.connectTo(peers);
    }
  }

  private void rotate(MeshKeys keys) {
    Map<HeartbeatService, Long> before = new HashMap<>();
    for (HeartbeatService service : services.values()) {
      service.updateKeys(keys);
      before.put(service, service.stats().received());
    }
    before.forEach(
        (service, count) -> await().until(() -> service.stats().received() > count + 10));
  }

  @Test
  void start_otherMesh_isHeardByNoPeer() throws IOException {
    meet();
    services.remove(b).close();
    start(b, MeshKeys.of(key("the secret of another mesh")));
    services.get(b).updatePeers(PeerSet.watchAll(Set.of(a)));
    await().until(() -> services.get(a).stats().rejected().get(Rejection.UNKNOWN_KEY) > 3);

    assertThat(told).doesNotContain(new Observation.Alive(b, 4));
  }

  @Test
  void noise_onThePort_isCountedAndHarmless() throws IOException {
    meet();
    try (DatagramSocket other = new DatagramSocket(0, at("127.46.0.9").getAddress())) {
      for (int length = 0; length < 300; length += 7) {
        other.send(new DatagramPacket(new byte[length], length, a));
      }
    }
    await().until(() -> services.get(a).stats().rejected().get(Rejection.LENGTH) >= 20);
    long before = services.get(a).stats().received();
    await().until(() -> services.get(a).stats().received() > before + 10);

    assertThat(told).hasSize(2);
  }

  @Test
  void start_portTaken_namesPortAndFix() throws IOException {
    start(a, KEYS);

    assertThatIOException()
        .isThrownBy(() -> service(a, KEYS))
        .withMessageContaining("127.46.0.1:" + port)
        .withMessageContaining("stop it");
  }

  @Test
  void start_addressOfAnotherNode_namesTheFix() {
    assertThatIOException()
        .isThrownBy(() -> service(at("192.0.2.1", port), KEYS))
        .withMessageContaining("192.0.2.1 must be an address of this node");
  }

  @Test
  void start_ipv6Loopback_findsThePeerAndDetectsItsDeath() throws IOException {
    InetSocketAddress one = at("::1", port);
    InetSocketAddress two = at("::1", secondPort);
    start(one, KEYS);
    start(two, KEYS);
    services.get(one).updatePeers(PeerSet.watchAll(Set.of(two)));
    await().until(() -> told.stream().anyMatch(Observation.Unlisted.class::isInstance));
  }

  @Test
  void peers_afterFirstContact_showsTheWatchRelations() throws IOException {
    meet();
    List<PeerView> views = services.get(a).peers().toCompletableFuture().join();

    assertThat(views).hasSize(2).allMatch(PeerView::watched).allMatch(PeerView::watchesUs);
  }

  /** Lets three nodes watch each other. Only the observations of node a are kept. */
  private void meet() throws IOException {
    for (InetSocketAddress node : List.of(a, b, c)) {
      start(node, KEYS);
    }
    for (InetSocketAddress node : List.of(a, b, c)) {
      Set<InetSocketAddress> others = new HashSet<>(List.of(a, b, c));
      others.remove(node);
      services.get(node).updatePeers(PeerSet.watchAll(others));
    }
    await().until(() -> told.stream().filter(Observation.Alive.class::isInstance).count() == 2);
    // A peer whose heartbeat arrives before this node has its peer list counts as unlisted until
    // then.
    told.removeIf(Observation.Unlisted.class::isInstance);
    await()
        .until(
            () ->
                services.get(a).peers().toCompletableFuture().join().stream()
                    .allMatch(PeerView::watchesUs));
  }

  private void start(InetSocketAddress node, MeshKeys keys) throws IOException {
    services.put(node, service(node, keys));
  }

  private HeartbeatService service(InetSocketAddress node, MeshKeys keys) throws IOException {
    boolean keep = node.equals(a) || node.getPort() == secondPort;
    return HeartbeatService.start(
        node, ++incarnations, keys, PATIENT, keep ? told::add : observation -> {});
  }

  private HeartbeatService service(HeartbeatSockets sockets, InetSocketAddress node) {
    return HeartbeatService.start(sockets, node, ++incarnations, KEYS, PATIENT, told::add);
  }
}
