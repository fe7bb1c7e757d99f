package io.herald.lab.bench.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.lab.bench.peers.Series.Measure;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class SeriesComparisonTest {
  @Test
  void ratio_isTheMedianDividedByHeraldsMedian() {
    var series =
        series(measurement("Herald", 300), measurement("Herald", 500), measurement("slow", 4000));
    assertThat(series.ratio("slow", Measure.TAKEOVER)).isEqualTo(10);
    assertThat(series.better("slow")).isEmpty();
  }

  @Test
  void better_fasterInEveryMeasure_namesEachMeasure() {
    var series = series(measurement("Herald", 300), measurement("quick", 100));
    assertThat(series.better("quick"))
        .containsExactly(
            "another node announces", "client with a warm cache waits", "nobody answers who has");
  }

  @Test
  void better_onlyTheWorstCaseIsFaster_reportsTheWorstCase() {
    var series =
        series(
            measurement("Herald", 100),
            measurement("Herald", 100),
            measurement("Herald", 900),
            measurement("steady", 500),
            measurement("steady", 500),
            measurement("steady", 500));
    assertThat(series.better("steady")).contains("another node announces (worst)");
  }

  @Test
  void better_shorterTimeWithTwoResponders_isReported() {
    var series =
        series(new Measurement("Herald", 1, 1, 1, 0, 50), new Measurement("single", 2, 2, 2, 0, 0));
    assertThat(series.better("single")).containsExactly("two answerers");
  }

  @Test
  void page_productNeverTookOver_showsNever() {
    var series = series(measurement("Herald", 300), measurement("dead", Double.POSITIVE_INFINITY));
    assertThat(new PeersPage(List.of(series), List.of()).markdown())
        .contains("| F1 | idle | dead    |    1 | never");
  }

  @Test
  void page_flaps_areCounted() {
    var quiet = new QuietPeriod("keepalived", true, 60, 7, 400, 12000, 12);
    assertThat(new PeersPage(List.of(), List.of(quiet)).markdown())
        .contains("| 4 busy loops | keepalived |      60 |     7 |")
        .contains("12 of 12000");
  }

  @Test
  void keepalived_configuration_containsIntervalPriorityAndAddress() {
    var keepalived = new Keepalived(List.of(), Path.of("/tmp"), 0.1, "10.20.90.2", 52);
    assertThat(keepalived.configuration("k8s-node", 100))
        .contains("advert_int 0.10", "priority 100", "10.20.90.2/32 dev eth0", "vrrp_version 3");
  }

  private static Series series(Measurement... sights) {
    return new Series("F1", "power-off", false, List.of(sights));
  }

  private static Measurement measurement(String contender, double millis) {
    return new Measurement(contender, millis, millis, millis, 0, 0);
  }
}
