package io.herald.speaker;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HeapTrimmerTest {

  @ParameterizedTest
  @CsvSource({"6, 17, 17", "6, 18, 6", "100, 158, 158", "100, 159, 100", "200, 256, 256"})
  void check_collectsOnlyAfterGrowthByHalf(long liveMb, long grownMb, long afterwardsMb) {
    var used = new AtomicLong((liveMb + 10) << 20);
    var trimmer = new HeapTrimmer(used::get, () -> used.set(liveMb << 20));
    trimmer.check();

    used.set(grownMb << 20);
    trimmer.check();

    assertThat(used.get() >> 20).isEqualTo(afterwardsMb);
  }
}
