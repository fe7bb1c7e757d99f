package io.herald.runtime.threads;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Random;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;

class BackOffTest {

  @Property
  void next_afterAnyNumberOfFailures_staysBetweenHalfAndFullDelay(
      @ForAll @IntRange(min = 1, max = 200) int failures, @ForAll long seed) {
    BackOff backOff =
        BackOff.withJitter(Duration.ofMillis(100), Duration.ofSeconds(5), new Random(seed));
    Duration last = Duration.ZERO;
    for (int i = 0; i < failures; i++) {
      last = backOff.next();
      Duration whole = Duration.ofMillis(Math.min(5000, 100L << Math.min(i, 20)));
      assertThat(last).isBetween(whole.dividedBy(2), whole);
    }
    backOff.reset();
    assertThat(backOff.next()).isLessThanOrEqualTo(Duration.ofMillis(100));
  }

  @Test
  void next_twoClients_waitDifferently() {
    BackOff one = BackOff.withJitter(Duration.ofSeconds(1), Duration.ofSeconds(9), new Random(1));
    BackOff other = BackOff.withJitter(Duration.ofSeconds(1), Duration.ofSeconds(9), new Random(2));
    assertThat(one.next()).isNotEqualTo(other.next());
  }

  @Test
  void exact_doublesUpToTheMaximum() {
    BackOff backOff = BackOff.exact(Duration.ofSeconds(1), Duration.ofSeconds(5));

    assertThat(Stream.generate(backOff::next).limit(5).map(Duration::toSeconds))
        .containsExactly(1L, 2L, 4L, 5L, 5L);
  }
}
