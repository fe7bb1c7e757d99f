package io.herald.kubernetes.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.kubernetes.client.KubernetesSettings.LeaseSettings;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LeaseTimesTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # duration | margin | renew  | grace | timeout | long timeout | silence
          15000      | 5000   | 10000  | 4000  | 6000    | 15000        | 35000
          60000      | 10000  | 50000  | 9000  | 30000   | 60000        | 125000
          5000       | 1500   | 3500   | 500   | 2100    | 5000         | 15000
          5000       | 1000   | 4000   | 0     | 2400    | 5000         | 15000
          1000       | 200    | 800    | 0     | 2000    | 2000         | 7000
          3000       | 0      | 3000   | 0     | 2000    | 3000         | 11000
          """)
  void times_followFromTheDurationAndTheMargin(
      long duration,
      long margin,
      long renewDeadline,
      long grace,
      long timeout,
      long longTimeout,
      long silence) {
    var times =
        new LeaseTimes(
            new LeaseSettings(
                "lease",
                "node-a",
                Duration.ofMillis(duration),
                Duration.ofMillis(100),
                Duration.ofMillis(margin)));

    assertThat(times.renewDeadline()).hasMillis(renewDeadline);
    assertThat(times.writeGrace()).hasMillis(grace);
    assertThat(times.timeout()).hasMillis(timeout);
    assertThat(times.longTimeout()).hasMillis(longTimeout);
    assertThat(times.maxSilence()).hasMillis(silence);
  }

  @Test
  void defaults_theLastWriteEndsASecondBeforeTheLeaseExpires() {
    LeaseSettings settings = LeaseSettings.heldBy("node-a");
    var times = new LeaseTimes(settings);

    assertThat(times.writeGrace()).hasSeconds(4);
    assertThat(settings.duration().minus(times.renewDeadline()).minus(times.writeGrace()))
        .hasSeconds(1);
  }
}
