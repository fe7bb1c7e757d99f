package io.herald.lab.bench.speakers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.herald.lab.bench.ProcessMemory;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The figures that the benchmark reads from {@code /proc}. */
class ProcessUsageTest {
  private static final String ROLLUP =
      """
      00400000-7ffe1b6f2000 ---p 00000000 00:00 0                              [rollup]
      Rss:              155000 kB
      Pss:              106000 kB
      Pss_Anon:          86000 kB
      Shared_Clean:      63000 kB
      Shared_Dirty:          0 kB
      Private_Clean:      4368 kB
      Private_Dirty:     86676 kB
      Referenced:       150000 kB
      Anonymous:         86672 kB
      """;

  @Test
  void parse_rollup_readsPrivateMemory() {
    assertThat(ProcessMemory.parse(ROLLUP))
        .isEqualTo(new ProcessMemory(155000, 106000, 86672, 4368 + 86676));
  }

  @Test
  void parse_lineMissing_namesIt() {
    assertThatThrownBy(() -> ProcessMemory.parse("Rss: 1 kB\n"))
        .hasMessage("no line Pss: in smaps_rollup");
  }

  @Test
  void ticks_nameWithSpacesAndParentheses_isSkipped() {
    var stat = "42 (C1 (x) thread) S 1 42 42 0 -1 4194368 10 0 0 0 17 5 0 0 20 0 24 0 100 0 0";
    assertThat(ProcessUsage.ticks(stat)).isEqualTo(22);
  }

  @Test
  void sent_readsTheTransmitCountersOfTheInterface() {
    var netDev =
        """
            lo: 1 2 0 0 0 0 0 0 3 4 0 0 0 0 0 0
          eth0:5000 60 0 0 0 0 0 0 7000 80 0 0 0 0 0 0
        """;
    assertThat(ProcessUsage.Sent.parse(netDev, "eth0")).isEqualTo(new ProcessUsage.Sent(80, 7000));
  }

  @Test
  void footprint_isTheDifferencePerSecond() {
    var memory = ProcessMemory.parse(ROLLUP);
    var before =
        new ProcessUsage(memory, 9, 100, Map.of("a", 100L), new ProcessUsage.Sent(10, 100), 0);
    var after =
        new ProcessUsage(
            memory,
            9,
            150,
            Map.of("a", 100L, "b", 50L),
            new ProcessUsage.Sent(210, 5100),
            10_000_000_000L);

    assertThat(Footprint.between("n", false, 1, before, after))
        .isEqualTo(new Footprint("n", false, 1, memory, 9, 0.05, Map.of("b", 0.05), 20, 500));
  }

  @Test
  void machineTime_countsIdleAndIoWaitAsNotBusy() {
    var before = MachineTime.parse("cpu  0 0 0 0 0 0 0 0 0 0");
    var after = MachineTime.parse("cpu  50 0 20 20 5 0 5 0 0 0");
    assertThat(after.busyPercentSince(before)).isEqualTo(75);
  }
}
