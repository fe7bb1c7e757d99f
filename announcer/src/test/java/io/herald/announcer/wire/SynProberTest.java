package io.herald.announcer.wire;

import static io.herald.packets.frame.TcpSegment.ACK;
import static io.herald.packets.frame.TcpSegment.RST;
import static io.herald.packets.frame.TcpSegment.SYN;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.announcer.arpndp.RecordingPort;
import io.herald.health.forwarding.ProbeWire.Reply;
import io.herald.health.forwarding.ProbeWire.Syn;
import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;
import io.herald.packets.frame.ArpPacket;
import io.herald.packets.frame.Endpoint;
import io.herald.packets.frame.TcpSegment;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SynProberTest {
  private static final MacAddress NODE = MacAddress.parse("02:00:00:00:00:0b");
  private static final IpAddress SERVICE = IpAddress.parse("192.0.2.210");
  private static final Endpoint SELF =
      new Endpoint(RecordingPort.MAC, RecordingPort.OWN_IPV4, 64000);
  private static final Endpoint SERVER = new Endpoint(NODE, SERVICE, 80);

  private final RecordingPort eth0 = new RecordingPort("eth0");
  private final List<Reply> replies = new ArrayList<>();
  private OptionalInt sourcePort = OptionalInt.of(SELF.port());
  private long now;
  private final SynProber prober = new SynProber(() -> List.of(eth0), () -> sourcePort, () -> now);

  @BeforeEach
  void sendProbe() {
    prober.onReply(replies::add);
    assertThat(prober.send(probe(7, "eth0"))).isTrue();
    assertThat(eth0.raw).containsExactly(TcpSegment.syn(SELF, SERVER, 7).encode());
    eth0.raw.clear();
  }

  private static Syn probe(int id, String link) {
    return new Syn(id, link, SELF.address(), NODE, SERVICE, 80);
  }

  private void receive(Endpoint from, int id, int flags, int ttl) {
    byte[] frame = new TcpSegment(from, SELF, 1000, id + 1, flags, ttl).encode();
    assertThat(prober.onFrame(eth0, frame)).isTrue();
  }

  @Test
  void synAck_onAnyInterface_isResetWhereItCameFrom_andReported() {
    RecordingPort eth1 = new RecordingPort("eth1");
    Endpoint other = new Endpoint(MacAddress.parse("02:00:00:00:00:0c"), SERVICE, 80);

    prober.onFrame(eth1, new TcpSegment(other, SELF, 1000, 8, SYN | ACK, 64).encode());

    assertThat(eth1.raw).containsExactly(TcpSegment.reset(SELF, other, 8).encode());
    assertThat(replies).containsExactly(new Reply(7, other.mac(), true, false, false));
  }

  @Test
  void reset_countsAsForwardedUnlessItHasAnInitialTtl() {
    receive(SERVER, 7, RST | ACK, 64);
    receive(SERVER, 7, RST | ACK, 255);
    receive(SERVER, 7, RST | ACK, 63);

    assertThat(replies).map(Reply::forwarded).containsExactly(false, false, true);
    assertThat(replies).noneMatch(Reply::accepted);
    assertThat(eth0.raw).isEmpty();
  }

  @Test
  void segmentThatAnswersNoRecentProbe_isIgnored() {
    receive(SERVER, 8, SYN | ACK, 63);
    receive(SERVER, 7, SYN, 63);
    receive(new Endpoint(NODE, SERVICE, 81), 7, SYN | ACK, 63);
    receive(new Endpoint(NODE, SERVICE.next(), 80), 7, SYN | ACK, 63);
    now += SynProber.REPLY_TIMEOUT.toNanos() + 1;
    receive(SERVER, 7, SYN | ACK, 63);

    assertThat(replies).isEmpty();
    assertThat(eth0.raw).isEmpty();
  }

  @Test
  void replyThatHasPassedTwoRouters_comesFromAnotherNodesPod() {
    prober.send(probe(100, "eth0"));
    receive(SERVER, 100, SYN | ACK, 62);

    assertThat(replies).containsExactly(new Reply(100, NODE, true, true, true));
  }

  @Test
  void tooManyProbes_theOldestIsForgotten() {
    for (int i = 0; i < SynProber.MAX_REMEMBERED; i++) {
      prober.send(probe(100 + i, "eth0"));
    }
    receive(SERVER, 7, SYN | ACK, 63);
    receive(SERVER, 100, SYN | ACK, 63);

    assertThat(replies).containsExactly(new Reply(100, NODE, true, true, false));
  }

  @Test
  void cancel_resetsFromTheProbesSourcePort() {
    sourcePort = OptionalInt.of(64001);
    prober.cancel(probe(7, "eth0"));
    prober.cancel(probe(9, "eth0"));

    assertThat(eth0.raw).containsExactly(TcpSegment.reset(SELF, SERVER, 8).encode());
  }

  @Test
  void send_withoutInterfaceCarrierOrSourcePort_fails() {
    assertThat(prober.send(probe(1, "eth9"))).isFalse();
    eth0.carrier(false);
    assertThat(prober.send(probe(2, "eth0"))).isFalse();
    eth0.carrier(true);
    sourcePort = OptionalInt.empty();
    assertThat(prober.send(probe(3, "eth0"))).isFalse();
  }

  @Test
  void arp_isLeftToTheResponders() {
    assertThat(prober.onFrame(eth0, ArpPacket.probe(NODE, SERVICE).encode())).isFalse();
  }
}
