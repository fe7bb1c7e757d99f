package io.herald.health.heartbeat;

import static io.herald.health.heartbeat.Heartbeats.KEYS;
import static io.herald.health.heartbeat.Heartbeats.at;
import static io.herald.health.heartbeat.Heartbeats.key;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the encoding of peer messages, and their exchange between two tables that know each other.
 */
class PeerMessageTest {
  private static final InetSocketAddress A = at("192.168.1.1");
  private static final InetSocketAddress B = at("192.168.1.2");
  private static final byte[] CONTENT = "claims".getBytes(StandardCharsets.US_ASCII);

  private final List<Observation> toldToB = new ArrayList<>();
  private final PeerTable a = table(A, 1, new ArrayList<>());
  private final PeerTable b = table(B, 2, toldToB);
  private final List<Heartbeat> sent = new ArrayList<>();

  private PeerTable table(InetSocketAddress at, long incarnation, List<Observation> told) {
    return new PeerTable(
        at,
        incarnation,
        Heartbeats.SETTINGS,
        0,
        new PeerTable.Output() {
          @Override
          public void send(InetSocketAddress peer, Heartbeat heartbeat) {
            sent.add(heartbeat);
          }

          @Override
          public void probe(InetSocketAddress peer) {}

          @Override
          public void observed(Observation observation) {
            told.add(observation);
          }
        });
  }

  @BeforeEach
  void meet() {
    a.peersChanged(PeerSet.watchAll(Set.of(B)), 0);
    b.peersChanged(PeerSet.watchAll(Set.of(A)), 0);
    a.wake(1);
    for (long now = 1000; !sent.isEmpty() && now < 100_000; now += 1000) {
      Heartbeat heartbeat = sent.remove(0);
      (heartbeat.sender().equals(A) ? b : a).received(heartbeat.sender(), heartbeat, now);
    }
    toldToB.clear();
  }

  private PeerMessage note() {
    return a.messageFor(B, CONTENT, 200_000).orElseThrow();
  }

  @Test
  void messageFor_unknownProcess_isEmpty() {
    assertThat(a.messageFor(at("192.168.1.9"), CONTENT, 200_000)).isEqualTo(Optional.empty());
  }

  @Test
  void received_fromAKnownProcess_isDelivered() {
    assertThat(b.received(A, note())).isInstanceOf(PeerMessage.class);

    assertThat(toldToB).containsExactly(new Observation.MessageReceived(A, CONTENT));
  }

  @Test
  void received_again_isAReplay() {
    PeerMessage note = note();
    PeerMessage later = note();
    b.received(A, note);
    b.received(A, later);

    assertThat(b.received(A, later)).isEqualTo(Rejection.REPLAYED);
    assertThat(b.received(A, note)).isEqualTo(Rejection.REPLAYED);
    assertThat(toldToB).hasSize(2);
  }

  @Test
  void received_forOrFromAnotherProcess_isRefused() {
    PeerMessage note = note();

    assertThat(b.received(A, new PeerMessage(note.sender(), 7, note.sequence(), CONTENT)))
        .isEqualTo(Rejection.WRONG_ADDRESS);
    assertThat(b.received(A, new PeerMessage(7, note.receiver(), note.sequence(), CONTENT)))
        .isEqualTo(Rejection.WRONG_ADDRESS);
    assertThat(b.received(at("192.168.1.9"), note)).isEqualTo(Rejection.WRONG_ADDRESS);
    assertThat(toldToB).isEmpty();
  }

  @Test
  void received_beforeTheHeartbeatOfAPeerConsideredDead_isRefused() {
    for (long now = 50_000_000; now < 3_000_000_000L; now += 50_000_000) {
      b.wake(now);
    }
    assertThat(toldToB).hasAtLeastOneElementOfType(Observation.Suspected.class);
    toldToB.clear();

    assertThat(b.received(A, note())).isEqualTo(Rejection.UNHEARD);
    assertThat(toldToB).isEmpty();
  }

  @Test
  void decode_encoded_isTheSame() {
    ByteBuffer datagram = encoded(new PeerMessageCodec(KEYS));

    assertThat(PeerMessageCodec.isPeerMessage(datagram)).isTrue();
    assertThat(new PeerMessageCodec(KEYS).decode(datagram))
        .isInstanceOfSatisfying(
            PeerMessage.class, read -> assertThat(read.content()).isEqualTo(CONTENT));
  }

  @Test
  void decode_anyBitChanged_isRefused() {
    PeerMessageCodec codec = new PeerMessageCodec(KEYS);
    ByteBuffer datagram = encoded(codec);
    for (int bit = 0; bit < datagram.limit() * 8; bit++) {
      byte good = datagram.get(bit / 8);
      datagram.put(bit / 8, (byte) (good ^ 1 << bit % 8));
      assertThat(codec.decode(datagram)).as("bit %d", bit).isInstanceOf(Rejection.class);
      datagram.put(bit / 8, good);
    }
  }

  @Test
  void decode_otherMesh_isRefused() {
    ByteBuffer datagram =
        encoded(new PeerMessageCodec(MeshKeys.of(key("the secret of another mesh"))));

    assertThat(new PeerMessageCodec(KEYS).decode(datagram)).isEqualTo(Rejection.UNKNOWN_KEY);
  }

  private ByteBuffer encoded(PeerMessageCodec codec) {
    ByteBuffer datagram = ByteBuffer.allocate(PeerMessageCodec.MAX_LENGTH);
    codec.encode(note(), datagram);
    return datagram.flip();
  }
}
