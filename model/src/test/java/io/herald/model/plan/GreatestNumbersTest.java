package io.herald.model.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.ServiceKey;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the highest plan versions and epochs. Counting never reaches them, but such a number may
 * arrive in a message, and must still have a successor.
 */
class GreatestNumbersTest {

  private static final IpAddress ADDRESS = IpAddress.parse("192.0.2.10");
  private static final long MAX_NUMBER = PlanVersion.LAST_TERM;

  @Test
  void planVersion_lastOfItsTerm_isFollowedByAnother() {
    PlanVersion last = new PlanVersion(7, MAX_NUMBER);

    assertThat(last.next()).isEqualTo(new PlanVersion(8, 1));
    assertThat(last.next().isAfter(last)).isTrue();
    assertThat(new PlanVersion(MAX_NUMBER, 1).next()).isEqualTo(new PlanVersion(MAX_NUMBER, 2));
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 1, Long.MAX_VALUE / 2 - 1, Long.MAX_VALUE / 2, Long.MAX_VALUE})
  void epoch_howeverLarge_allowsALaterClaim(long epoch) {
    Claim next = new Claim(ADDRESS, "n1", Claim.epochAfter(epoch), true);

    assertThat(next.epoch()).isEqualTo(Math.min(epoch, Long.MAX_VALUE / 2 - 1) + 1);
  }

  @ParameterizedTest
  @ValueSource(longs = {Long.MIN_VALUE, -1, Long.MAX_VALUE})
  void assignment_withAnEpochOutOfRange_canBeClaimed(long epoch) {
    Assignment read =
        new Assignment(
            ADDRESS, new TreeSet<>(List.of(new ServiceKey("default", "web"))), List.of(), epoch);

    assertThat(new Claim(ADDRESS, "n1", read.epoch(), false).epoch()).isNotNegative();
  }
}
