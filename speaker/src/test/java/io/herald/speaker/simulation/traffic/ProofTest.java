package io.herald.speaker.simulation.traffic;

import static io.herald.speaker.simulation.VirtualTime.MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.speaker.simulation.FaultPeriod;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProofTest {

  /** Each outage is its kind, its start and its end. All times are in milliseconds. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          SILENT 0 5000                    | 0    | 9000 | true
          SILENT 0 4000                    | 0    | 9000 | false
          SILENT 0 9000                    | 0    | 1000 | false
          SILENT 0 5000                    | 6000 | 9000 | false
          SILENT 0 3000, HUNG 2000 5000    | 0    | 9000 | true
          SILENT 0 3000, SILENT 3100 5000  | 0    | 9000 | true
          SILENT 0 3000, SILENT 3500 7000  | 0    | 9000 | false
          NO_SPEAKER 0 9000                | 0    | 9000 | false
          DROPS_PROBES 0 9000              | 0    | 9000 | false
          """)
  void failureAtOnce(String history, long from, long until, boolean proven) {
    List<FaultPeriod> outages = new ArrayList<>();
    for (String outage : history.split(", ", -1)) {
      String[] words = outage.split(" ", -1);
      outages.add(
          new FaultPeriod(
              FaultPeriod.Kind.valueOf(words[0]),
              Long.parseLong(words[1]) * MS,
              Long.parseLong(words[2]) * MS));
    }

    assertThat(Proof.existed(outages, Proof.AT_ONCE, from * MS, until * MS)).isEqualTo(proven);
  }

  @ParameterizedTest
  @CsvSource({"8, 4500, true", "6, 4500, false", "30, 12000, false"})
  void silencesOfFourSeconds_addUpWithinAMinute(int count, long period, boolean proven) {
    List<FaultPeriod> outages = new ArrayList<>();
    for (long from = 0; outages.size() < count; from += period * MS) {
      outages.add(new FaultPeriod(FaultPeriod.Kind.SILENT, from, from + 4000 * MS));
    }

    assertThat(Proof.existed(outages, Proof.AT_ONCE, 0, Long.MAX_VALUE)).isEqualTo(proven);
  }
}
