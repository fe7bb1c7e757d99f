package io.herald.lab.probe;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.lab.probe.AnswerReport.Stretch;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PowerOffReportTest {
  private static final long MS = 1_000_000;

  /** The power fails at time 0. */
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      textBlock =
          """
      # case,                      dead until, other from, other until, gap, outage,   stale
      ordinary takeover,           -10,        230,        2000,        240, 240,      0
      a stand-in hides the outage, 618,        600,        2000,        32,  600,      618
      only a stand-in answers,     2000,       -900,       -800,        5,   Infinity, 2000
      """)
  void outage_endsWithTheFirstAnswerForARunningNode(
      String name,
      long deadUntil,
      long otherFrom,
      long otherUntil,
      double gap,
      double outage,
      double stale) {
    var stretches =
        List.of(
            new Stretch("dead", -500 * MS, deadUntil * MS, 100),
            new Stretch("other", otherFrom * MS, otherUntil * MS, 100));

    var report = PowerOffReport.of(new AnswerReport(stretches, 1, 0, 0), gap, "dead", 0);

    assertThat(report).isEqualTo(new PowerOffReport(outage, stale));
  }
}
