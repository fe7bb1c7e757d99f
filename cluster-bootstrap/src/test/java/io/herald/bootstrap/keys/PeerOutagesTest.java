package io.herald.bootstrap.keys;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PeerOutagesTest {

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "a long outage,                    a,   0, 30, 999, true",
    "a long outage that has ended,     a,   0, 30,  26, true",
    "not long yet,                     a,   0, 24, 999, false",
    "a short outage,                   a,   0, 99,  24, false",
    "a connection opened since,        a,  20, 99, 999, false",
    "a connection to a reachable host, b,   0, 99, 999, false",
  })
  void isConnectionStale_hostIsUnreachableFromSecondTen_dependsOnTheConnectionAge(
      String description, String host, int openedAt, int now, int backAt, boolean stale) {
    var outages = new PeerOutages();
    for (int second = 0; second <= now; second++) {
      outages.update(second >= 10 && second < backAt ? Set.of("a") : Set.of(), nanos(second));
    }
    assertThat(outages.isConnectionStale(host, nanos(openedAt))).isEqualTo(stale);
  }

  private static long nanos(int seconds) {
    return Duration.ofSeconds(seconds).toNanos();
  }
}
