package io.herald.announcer.takeover;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.Claim;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReceivedClaimsTest {
  private static final IpAddress ADDRESS = IpAddress.parse("192.168.1.200");

  @ParameterizedTest
  @CsvSource({"1, false, silent", "3, false, other", "3, true, other"})
  void claimOfASilentNode_isReplacedOnlyByALaterEpoch(long epoch, boolean inDoubt, String holder) {
    ReceivedClaims claims = new ReceivedClaims(() -> 0);
    claims.record(new Claim(ADDRESS, "silent", 2, true), Optional.empty());
    claims.suspend("silent");

    claims.record(new Claim(ADDRESS, "other", epoch, true, inDoubt), Optional.empty());

    assertThat(claims.current(ADDRESS).or(() -> claims.suspended(ADDRESS)).map(Claim::node))
        .contains(holder);
  }
}
