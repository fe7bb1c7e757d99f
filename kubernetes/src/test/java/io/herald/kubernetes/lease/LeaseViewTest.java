package io.herald.kubernetes.lease;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.herald.kubernetes.client.KubernetesSettings.LeaseSettings;
import java.time.Duration;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** These tests run in virtual time, in milliseconds. */
@Tag("slow")
class LeaseViewTest {
  private static final Duration OWN = Duration.ofSeconds(5);

  /**
   * The Lease is read at 1000 and again at 2000, changed or not. The result is how long to wait at
   * {@code now}.
   */
  @ParameterizedTest(name = "{0} for {1} s, then {2} renewed {3}: at {4} wait {5}")
  @CsvSource({
    // If the Lease is unchanged, the wait counts from the first read, regardless of what the holder
    // wrote.
    "a, 5, a, 1, 2000, 4000",
    "a, 5, a, 1, 5999, 1",
    "a, 5, a, 1, 6000, 0",
    "a, 5, a, 1, 9000, -3000",
    // If the Lease was renewed or has another holder, the wait counts from the second read.
    "a, 5, a, 2, 2000, 5000",
    "a, 5, b, 1, 6000, 1000",
    // The longer of the holder's duration and the local duration applies.
    "a, 8, a, 1, 6000, 3000",
    "a, 2, a, 1, 5000, 1000",
    // The Lease was released, or was held by an earlier process with the same identity.
    "a, 5, '', 1, 2000, 0",
    "a, 5, me, 1, 2000, 0",
  })
  void nanosToWait_table(
      String first, int seconds, String second, int renewal, long now, long expected) {
    LeaseView view =
        LeaseView.NONE
            .observe(lease(first, seconds, 1), ns(1000))
            .observe(lease(second, seconds, renewal), ns(2000));

    assertThat(view.nanosToWait("me", OWN, ns(now))).isEqualTo(ns(expected));
  }

  /** The Lease is read every second from 1000 on, and each read shows the next of the renewals. */
  @ParameterizedTest(name = "{0} has stopped, renewals {1}: {2}")
  @CsvSource({
    "b, 1,       false",
    "b, 1 1 1 1, true",
    "a, 1,       true",
    "a, 1 1,     true",
    // The holder renews the Lease, so it has not stopped.
    "a, 1 2,     false",
    "a, 1 2 2,   false",
    // That renewal was its last one, and does not make it a slow holder.
    "a, 1 2 2 2 2, true",
  })
  void holderSeemsToHaveStopped_leaseIsUncontestedUntilItChanges_butNotFree(
      String stopped, String renewals, boolean expected) {
    LeaseSettings settings = LeaseSettings.heldBy("me");
    var observed = new LeaseState.Observed(LeaseView.NONE, 0, 0, false, false, false);
    long now = 0;
    for (String renewal : renewals.split(" ", -1)) {
      now += 1000;
      LeaseRecord read = lease("a", 15, Integer.parseInt(renewal));
      observed = observed.after(read, Set.of(stopped), settings, ns(now));
    }

    assertThat(observed.seemsUncontested()).isEqualTo(expected);
    assertThat(observed.nanosUntilFree(settings)).isGreaterThanOrEqualTo(ns(12_000));
  }

  @ParameterizedTest(name = "held by {0}: at {1} wait {2}")
  @CsvSource({"a, 1000, 2600", "a, 3600, 0", "'', 1000, 0", "me, 1000, 0"})
  void nanosUntilOverdue_isLittleMoreThanOneInterval(String holder, long now, long expected) {
    LeaseView view = LeaseView.NONE.observe(lease(holder, 15, 1), ns(1000));

    assertThat(view.nanosUntilOverdue(LeaseSettings.heldBy("me"), ns(now))).isEqualTo(ns(expected));
  }

  @Test
  void nanosToWait_neverRead_isAWholeDuration() {
    assertThat(LeaseView.NONE.nanosToWait("me", OWN, ns(77))).isEqualTo(OWN.toNanos());
  }

  /**
   * A holder renews until it dies or is paused. It considers the Lease held until the duration,
   * minus a margin, has passed since it sent the last renewal. An observer never tries to acquire
   * the Lease during that time, regardless of when it starts observing and when it reads the Lease.
   */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void observer_anyHistory_neverAcquiresWhileTheHolderConsidersItHeld(long seed) {
    Random random = new Random(seed);
    for (int history = 0; history < 2000; history++) {
      long died = 2000 + random.nextInt(10_000);
      long lastSent = 0;
      int renewal = 0;
      LeaseView view = LeaseView.NONE;
      long nextRenewal = 0;
      long nextLook = random.nextInt(12_000);
      boolean wanted = false;
      for (long now = 0; now < 30_000 && !wanted; now++) {
        if (now == nextRenewal && now < died) {
          lastSent = now;
          renewal++;
          nextRenewal = now + 800 + random.nextInt(3000);
        }
        if (now == nextLook) {
          // The response is delayed, so its content is stale by that delay.
          long answered = now + random.nextInt(200);
          view = view.observe(lease("a", 5, renewal), ns(answered));
          nextLook = answered + 1 + random.nextInt(1000);
          wanted = view.nanosToWait("me", OWN, ns(answered)) <= 0;
          if (wanted) {
            assertThat(answered).isGreaterThanOrEqualTo(lastSent + OWN.toMillis());
          }
        }
      }
      assertThat(wanted).as("a dead holder is succeeded").isTrue();
    }
  }

  private static long ns(long millis) {
    return millis * 1_000_000;
  }

  private static LeaseRecord lease(String holder, int seconds, int renewal) {
    return new LeaseRecord(
        JsonParser.parseString(
                """
                {"spec":{"holderIdentity":"%s","leaseDurationSeconds":%d,"leaseTransitions":3,
                 "renewTime":"2001-01-01T00:00:00.%06dZ"}}
                """
                    .formatted(holder, seconds, renewal))
            .getAsJsonObject());
  }
}
