package io.herald.kubernetes.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ServerClockTest {
  private static final Instant TIME = Instant.parse("2030-01-31T12:00:00Z");

  private final AtomicReference<Instant> own = new AtomicReference<>(TIME);
  private final AtomicLong nanos = new AtomicLong(-5);
  private final ServerClock clock = new ServerClock(own::get, nanos::get);

  /**
   * A key that has been in use since yesterday must not be treated as the next or the previous key.
   */
  @ParameterizedTest
  @ValueSource(longs = {-9000, -1, 1, 400})
  void now_localClockJumpsByDays_returnsServerTime(long days) {
    own.set(TIME.minusSeconds(300));
    clock.set(TIME);

    own.set(TIME.plus(Duration.ofDays(days)));
    nanos.addAndGet(Duration.ofMinutes(5).toNanos());

    assertThat(clock.now()).isEqualTo(TIME.plusSeconds(300));
  }

  @Test
  void now_serverHasNotAnswered_returnsLocalTime() {
    assertThat(clock.now()).isEqualTo(TIME);
  }
}
