package io.herald.lab.bench.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.lab.bench.cluster.Outages.Loss;
import io.herald.lab.probe.ProbeResult;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ClusterResultsTest {
  private static final long CUT_AT = 7_000_000_000L;

  private static ProbeResult probe(int sent, int lost, long lastLost) {
    return new ProbeResult(
        sent, sent - lost, lost, lastLost, 0, Map.of(), 250, CUT_AT, List.of(), 1, 2, 3, Map.of());
  }

  private static String markdown(Loss... users) {
    return new ClusterResults(
            "herald:1",
            List.of(),
            List.of(),
            List.of(),
            List.of(users),
            List.of(),
            List.of(),
            null,
            null,
            null,
            null)
        .markdown();
  }

  @Test
  void loss_userRequests_isMeasuredFromThePowerCut() {
    assertThat(Loss.of(probe(3000, 30, CUT_AT + 1_200_000_000L), CUT_AT))
        .isEqualTo(new Loss(3000, 30, 1200));
    assertThat(Loss.of(probe(3000, 0, 0), CUT_AT)).isEqualTo(new Loss(3000, 0, 0));
  }

  @Test
  void markdown_afterPowerCuts_reportsLostRequestsAndTimeOfLastLoss() {
    assertThat(markdown(new Loss(3000, 30, 1200), new Loss(3000, 900, 50_100)))
        .containsPattern("last failed request to a Service with pods on every node.* 50100 ")
        .contains("of 3000 to a Service with pods on every node")
        .contains("900 at worst");
  }

  @Test
  void markdown_withoutPowerCutCommand_omitsLostRequests() {
    assertThat(markdown()).doesNotContain("pods on every node");
  }
}
