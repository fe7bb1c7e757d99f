package io.herald.bootstrap.connections;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HandshakeRateTest {
  private long now;
  private final HandshakeRate rate =
      new HandshakeRate(host -> host.startsWith("speaker"), () -> now);

  /**
   * Opens connections that begin a handshake and abandon it, and returns how many were admitted.
   */
  private int abandon(int count, IntFunction<String> host) {
    int admitted = 0;
    for (int i = 0; i < count; i++) {
      if (rate.admits(host.apply(i))) {
        rate.onStart();
        admitted++;
      }
    }
    return admitted;
  }

  @Test
  void successfulHandshakes_andProbesThatSendNothing_areNeverLimited() {
    for (int i = 0; i < 10 * HandshakeRate.MAX_UNFINISHED; i++) {
      assertThat(rate.admits("new node")).isTrue();
      rate.onStart();
      rate.onSuccess();
      assertThat(rate.admits("prober")).isTrue();
    }
  }

  @Test
  void floodFromManyAddresses_isLimited_andSpeakersStillConnect() {
    assertThat(abandon(10_000, i -> "pod " + i))
        .isEqualTo(HandshakeRate.MAX_UNFINISHED + HandshakeRate.BURST);

    now += Duration.ofSeconds(1).toNanos();

    assertThat(abandon(10_000, i -> "pod " + i)).isEqualTo(HandshakeRate.PER_SECOND);
    assertThat(IntStream.range(0, 4)).allMatch(i -> rate.admits("speaker 1"));
  }

  /** The traffic of a pod usually has the address of its node. */
  @Test
  void floodFromASpeakersAddress_locksOutNoOtherSpeaker_andEndsWithTheFlood() {
    abandon(10_000, i -> "speaker 1");

    assertThat(rate.admits("speaker 1")).isFalse();
    assertThat(rate.admits("speaker 2")).isTrue();
    now += Duration.ofSeconds(1).toNanos();
    assertThat(rate.admits("speaker 1")).isTrue();
  }
}
