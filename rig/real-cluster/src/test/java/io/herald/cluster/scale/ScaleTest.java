package io.herald.cluster.scale;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ScaleTest {
  @Test
  void ticks_processWithChildren_countsTheirTimeToo() {
    assertThat(Speakers.ticks("7 (a) b) S 1 7 7 0 -1 4194560 9 9 9 9 1000 200 30 4 20 0 25"))
        .isEqualTo(1234);
  }

  @Test
  void longestPauseMillis_logOfTheCollector_ignoresOtherLines() {
    var log =
        List.of(
            "[0.004s][info][gc] Using Serial",
            "[9.100s][info][gc] GC(8) Pause Full (Allocation Failure) 90M->60M(99M) 480.250ms",
            "[9.900s][info][gc] GC(9) Pause Young (Allocation Failure) 70M->62M(99M) 9.125ms");
    assertThat(Speakers.longestPauseMillis(log)).hasValue(480.25);
    assertThat(Speakers.longestPauseMillis(log.subList(0, 1))).isEmpty();
  }

  @Test
  void table_someFiguresAreMissing_hasOnlyTheMeasuredRows() {
    var columns = new LinkedHashMap<String, Map<Figure, Double>>();
    columns.put("old", Map.of(Figure.ANSWER, 1700.4, Figure.BULK_CPU, 83.04));
    columns.put("new", Map.of(Figure.ANSWER, 210.0));
    assertThat(ScaleCommand.table(columns).replaceAll(" +", " ").lines().skip(2))
        .containsExactly(
            "| A new Service answers ARP after, ms | 1,700 | 210 |",
            "| Their CPU time until then, s | 83.0 | |");
  }
}
