package io.herald.kubernetes.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import okhttp3.OkHttpClient;
import org.junit.jupiter.api.Test;

class ChannelTest {
  private static final long LATER = Channel.MIN_SLOW_TIME.toNanos();
  private static final long SECOND = 1_000_000_000L;

  private final Channel channel = new Channel(new OkHttpClient(), Duration.ofMillis(500));

  @Test
  void outage_keepsTheShortPingInterval() {
    channel.abandon(channel.client(), false, 0);

    assertThat(channel.client().pingIntervalMillis()).isEqualTo(500);
  }

  @Test
  void missedPing_lengthensTheInterval_untilALaterResponseIsFast() {
    channel.abandon(channel.client(), true, 0);
    channel.answered(SECOND, SECOND);
    channel.answered(LATER, LATER + SECOND);
    assertThat(channel.client().pingIntervalMillis()).isEqualTo(15_000);

    channel.answered(2 * LATER, 2 * LATER);
    assertThat(channel.client().pingIntervalMillis()).isEqualTo(500);
  }
}
