package io.herald.dynamicpools.prefix;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.HexFormat;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RouterAdvertisementTest {
  private static byte[] frame() {
    return HexFormat.of()
        .parseHex(
            """
        333300000001 020000000001 86dd
        60000000 0030 3a ff fe800000000000000000000000000001 ff020000000000000000000000000001
        8600 0000 4000 0708 00000000 00000000
        0304 40c0 00000100 000000f0 00000000 20010db8000a00000000000000000001
        """
                .replaceAll("\\s", ""));
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "unchanged, 0, 51, [2001:db8:a::/64]",
    "withdrawn, 81, 0, []",
    "preferred for longer than valid, 78, 1, []",
    "another prefix length, 72, 56, []",
    "forwarded by a router, 21, 254, rejected",
    "from a global address, 22, 32, rejected",
    "an option of length zero, 71, 0, rejected",
    "an option that ends after the message, 71, 5, rejected"
  })
  void oneByteChanged(String name, int offset, int value, String prefixes) {
    byte[] frame = frame();
    frame[offset] = (byte) value;

    assertThat(
            RouterAdvertisement.parse(frame)
                .map(advertisement -> advertisement.preferred().toString())
                .orElse("rejected"))
        .isEqualTo(prefixes);
  }

  @Test
  void routerLifetimeOfZero_isNoDefaultRouter() {
    byte[] frame = frame();
    assertThat(RouterAdvertisement.parse(frame).orElseThrow().defaultRouter()).isTrue();

    Arrays.fill(frame, 60, 62, (byte) 0);
    assertThat(RouterAdvertisement.parse(frame).orElseThrow().defaultRouter()).isFalse();
  }

  @Property
  void truncatedFrame_isRejected(@ForAll @IntRange(max = 101) int length) {
    assertThat(RouterAdvertisement.parse(Arrays.copyOf(frame(), length))).isEmpty();
  }

  @Property(tries = 5000)
  void damagedFrame_hasAtMostItsOnePrefix(
      @ForAll @IntRange(max = 101) int offset, @ForAll byte value) {
    byte[] frame = frame();
    frame[offset] = value;

    assertThat(RouterAdvertisement.parse(frame).stream())
        .noneMatch(advertisement -> advertisement.preferred().size() > 1);
  }
}
