package io.herald.speaker;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HeapTrimmerTest {

  @ParameterizedTest
  @CsvSource({"6, 20, 20", "6, 21, 6", "100, 208, 208", "100, 209, 100", "200, 256, 256"})
  void check_collectsOnlyAfterTheHeapHasDoubled(long liveMb, long grownMb, long afterwardsMb) {
    var used = new AtomicLong((liveMb + 10) << 20);
    var trimmer = new HeapTrimmer(used::get, () -> used.set(liveMb << 20));
    trimmer.check();

    used.set(grownMb << 20);
    trimmer.check();

    assertThat(used.get() >> 20).isEqualTo(afterwardsMb);
  }

  @Test
  void check_afterTheLiveObjectsHaveShrunk_collectsAtTheLowerThreshold() {
    var live = new AtomicLong(124L << 20);
    var used = new AtomicLong(live.get());
    var trimmer = new HeapTrimmer(used::get, () -> used.set(live.get()));
    trimmer.check();
    // The heap was full, so GraalVM has collected by itself.
    live.set(10 << 20);
    used.set(live.get());
    trimmer.check();

    used.set(40 << 20);
    trimmer.check();

    assertThat(used.get() >> 20).isEqualTo(10);
  }
}
