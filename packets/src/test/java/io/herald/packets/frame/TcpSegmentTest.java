package io.herald.packets.frame;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The checksums are verified by real kernels, in {@code ProbeWireIT}. */
class TcpSegmentTest {
  private static final MacAddress MAC = MacAddress.parse("02:00:00:00:00:0a");
  private static final TcpSegment V4 = syn("192.0.2.1");
  private static final TcpSegment V6 = syn("2001:db8::1");

  private static TcpSegment syn(String source) {
    IpAddress address = IpAddress.parse(source);
    return TcpSegment.syn(
        new Endpoint(MAC, address, 64000),
        new Endpoint(MacAddress.parse("02:00:00:00:00:0b"), address.next(), 80),
        -2);
  }

  @Test
  void syn_hasAnMssOption_andDecodesToItself() {
    for (TcpSegment syn : List.of(V4, V6)) {
      assertThat(syn.encode()).endsWith(2, 4, 1220 >> 8, 1220 & 0xff);
      assertThat(TcpSegment.decode(syn.encode())).isEqualTo(syn);
      assertThat(EthernetFrame.decode(syn.encode())).isNull();
    }
  }

  @Test
  void wrongChecksum_isIgnored() {
    assertThat(TcpSegment.decode(changed(V4, 50, 0))).isEqualTo(V4);
  }

  @Test
  void truncatedHeader_isRejected() {
    for (TcpSegment syn : List.of(V4, V6)) {
      byte[] frame = syn.encode();
      for (int length = 0; length < frame.length - 4; length++) {
        assertThat(TcpSegment.decode(Arrays.copyOf(frame, length))).isNull();
      }
    }
  }

  @Test
  void otherOrMalformedPackets_areRejected() {
    assertThat(TcpSegment.decode(changed(V4, 23, 17))).as("UDP").isNull();
    assertThat(TcpSegment.decode(changed(V6, 20, 58))).as("ICMPv6").isNull();
    assertThat(TcpSegment.decode(changed(V4, 21, 1))).as("a later fragment").isNull();
    assertThat(TcpSegment.decode(changed(V4, 14, 0x44))).as("header too short").isNull();
    assertThat(TcpSegment.decode(changed(V4, 14, 0x4f))).as("header too long").isNull();
    assertThat(TcpSegment.decode(changed(V4, 6, 1))).as("multicast source").isNull();
    assertThat(TcpSegment.decode(ArpPacket.probe(MAC, V4.source().address()).encode())).isNull();
  }

  private static byte[] changed(TcpSegment segment, int offset, int value) {
    byte[] frame = segment.encode();
    frame[offset] = (byte) value;
    return frame;
  }
}
