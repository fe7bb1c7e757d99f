package io.herald.dynamicpools.dhcp;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The parser reads frames from any host on the network. */
class DhcpReplyTest {
  private static final int BODY = 42;
  private static final String ACK = "350105" + "36040a000001" + "330400000078";
  private static final DhcpReply EXPECTED =
      new DhcpReply(
          DhcpReply.Type.ACK,
          7,
          MacAddress.parse("46:00:00:00:00:09"),
          IpAddress.parse("10.0.0.100"),
          IpAddress.parse("10.0.0.1"),
          MacAddress.parse("02:00:00:00:00:01"),
          120);

  private static byte[] hex(String text) {
    return HexFormat.of().parseHex(text.replace(" ", ""));
  }

  private static byte[] frame(String options) {
    byte[] tail = hex(options);
    return ByteBuffer.allocate(BODY + 240 + tail.length)
        .put(hex("ffffffffffff 020000000001 0800 4500"))
        .putChar((char) (268 + tail.length))
        .put(hex("00000000 4011 0000 0a000001 ffffffff 0043 0044"))
        .putChar((char) (248 + tail.length))
        .put(BODY, hex("02010600 00000007"))
        .put(BODY + 16, hex("0a000064"))
        .put(BODY + 28, hex("460000000009"))
        .put(BODY + 236, hex("63825363"))
        .put(BODY + 240, tail)
        .array();
  }

  @ParameterizedTest
  @ValueSource(strings = {ACK, ACK + "ff", "0000" + ACK + "ff350106", ACK + ACK, "0c00" + ACK})
  void wellFormedOptions_areRead(String options) {
    assertThat(DhcpReply.parse(frame(options))).contains(EXPECTED);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "350105 36040a000001",
        "350105 330400000078",
        "350105 36040a000001 330400000000",
        "350101 36040a000001",
        ACK + "0c",
        ACK + "350106"
      })
  void incompleteOrUnexpectedOptions_areRejected(String options) {
    assertThat(DhcpReply.parse(frame(options))).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"01, 108", "02, 44", "03, 44"})
  void overloadedFields_areReadAndMustAgree(String overload, int offset) {
    var agreeing = ByteBuffer.wrap(frame("3401" + overload)).put(BODY + offset, hex(ACK));
    var contradicting =
        ByteBuffer.wrap(frame("350106 3401" + overload)).put(BODY + offset, hex(ACK));

    assertThat(DhcpReply.parse(agreeing.array())).contains(EXPECTED);
    assertThat(DhcpReply.parse(contradicting.array())).isEmpty();
  }

  @Property
  void truncatedFrame_isRejected(@ForAll @IntRange(max = 296) int length) {
    assertThat(DhcpReply.parse(Arrays.copyOf(frame(ACK), length))).isEmpty();
  }

  @Property
  void optionThatEndsAfterTheMessage_isRejected(
      @ForAll @IntRange(min = 1, max = 254) int code,
      @ForAll @IntRange(min = 1, max = 255) int length) {
    byte[] frame = frame(ACK + "%02x%02x".formatted(code, length) + "00".repeat(length - 1));

    // The padding of the Ethernet frame must not complete the option.
    assertThat(DhcpReply.parse(Arrays.copyOf(frame, frame.length + 8))).isEmpty();
  }

  @Property
  void oversizedOption_isRejected(
      @ForAll @IntRange(min = 51, max = 54) int code,
      @ForAll @IntRange(min = 5, max = 255) int length) {
    assertThat(
            DhcpReply.parse(frame(ACK + "%02x%02x".formatted(code, length) + "00".repeat(length))))
        .isEmpty();
  }

  @Property
  void repeatedOption_isAcceptedOnlyWithTheSameValue(@ForAll int seconds, @ForAll boolean first) {
    String other = "3304%08x".formatted(seconds);

    assertThat(DhcpReply.parse(frame(first ? other + ACK : ACK + other)).isPresent())
        .isEqualTo(seconds == 120);
  }

  @Property(tries = 200)
  void unknownOptions_changeNothing(
      @ForAll @Size(max = 255) byte[] value, @ForAll @IntRange(max = 250) int count) {
    String option = "2b%02x".formatted(value.length) + HexFormat.of().formatHex(value);

    assertThat(DhcpReply.parse(frame(option.repeat(count) + ACK))).contains(EXPECTED);
  }

  @Property(tries = 5000)
  void damagedFrame_isRejectedOrComplete(@ForAll long seed) {
    Random random = new Random(seed);
    byte[] frame = frame("340103" + ACK + "ff");
    for (int i = random.nextInt(12); i >= 0; i--) {
      frame[random.nextInt(frame.length)] = (byte) random.nextInt();
    }

    assertThat(DhcpReply.parse(frame).stream())
        .noneMatch(
            reply ->
                reply.server().low() == 0
                    || (reply.type() == DhcpReply.Type.ACK && reply.seconds() <= 0));
  }
}
