package io.herald.lab.probe;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Uses frames sent by the node 02:00:00:00:00:12, some of them on behalf of 02:00:00:00:00:11. */
class ClaimsTest {
  private static final String ADVERTISEMENT =
      "333300000001 020000000012 86dd 6000000000203aff fe800000000000000000000000000001"
          + "ff020000000000000000000000000001 88005410 20000000 fd000192016800010000000000000201";

  @ParameterizedTest
  @CsvSource({
    "0201020000000011, 02:00:00:00:00:11",
    "0201020000000012, 02:00:00:00:00:12",
    "'', 02:00:00:00:00:12"
  })
  void of_advertisement_isAttributedToTheAdvertisedMac(String option, String mac) {
    assertThat(claim(ADVERTISEMENT + option))
        .isEqualTo(new Claim(1, "fd00:192:168:1::201", mac, Claim.Kind.ANNOUNCEMENT));
  }

  @Test
  void of_arpReply_isAttributedToTheAdvertisedMac() {
    assertThat(
            claim(
                "020000000099 020000000012 0806 0001080006040002"
                    + "020000000011 c0a801c8 020000000099 c0a80163"))
        .isEqualTo(new Claim(1, "192.168.1.200", "02:00:00:00:00:11", Claim.Kind.ANSWER));
  }

  private static @Nullable Claim claim(String frame) {
    return Claims.of(HexFormat.of().parseHex(frame.replace(" ", "")), 1);
  }
}
