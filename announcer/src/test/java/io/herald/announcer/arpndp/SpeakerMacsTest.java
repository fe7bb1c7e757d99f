package io.herald.announcer.arpndp;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.MacAddress;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SpeakerMacsTest {

  private static final MacAddress ONE = new MacAddress(1);
  private static final MacAddress OTHER = new MacAddress(2);
  private static final long TERM = SpeakerMacs.RETENTION.toNanos();

  private final SpeakerMacs macs = new SpeakerMacs();

  @Test
  void reported_belongsToASpeakerRegardlessOfAge() {
    macs.update(Set.of(ONE), 0);

    assertThat(macs.contains(ONE, 100 * TERM)).isTrue();
    assertThat(macs.contains(OTHER, 0)).isFalse();
  }

  @Test
  void noLongerReported_belongsToAnotherHostAfterAWhile() {
    macs.update(Set.of(ONE, OTHER), 0);
    macs.update(Set.of(ONE), 5 * TERM);

    assertThat(macs.contains(OTHER, 6 * TERM)).isTrue();
    assertThat(macs.contains(OTHER, 6 * TERM + 1)).isFalse();
    assertThat(macs.contains(ONE, 6 * TERM + 1)).isTrue();
  }

  @Test
  void reportedAgainOneAfterTheOther_belongToSpeakersThroughout() {
    macs.update(Set.of(ONE, OTHER), 0);
    macs.update(Set.of(), 1);
    macs.update(Set.of(ONE), TERM);
    assertThat(macs.contains(OTHER, TERM)).isTrue();
    macs.update(Set.of(ONE, OTHER), TERM);

    assertThat(macs.contains(ONE, 9 * TERM)).isTrue();
    assertThat(macs.contains(OTHER, 9 * TERM)).isTrue();
  }

  @Test
  void notReported_otherUpdatesDoNotDelayItsExpiry() {
    macs.update(Set.of(OTHER), 0);
    macs.update(Set.of(), 0);
    macs.update(Set.of(ONE), TERM / 2);

    assertThat(macs.contains(OTHER, TERM + 1)).isFalse();
  }
}
