package io.herald.speaker.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.report.DataPlane;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PrematureTakeoversTest {
  @ParameterizedTest
  @CsvSource({
    "KUBE_PROXY, false, turn on the node rules",
    "KUBE_PROXY, true,  delay takeovers",
    "CILIUM,     false, let Cilium use DSR",
    "CILIUM,     true,  let Cilium use DSR"
  })
  void advice_beginsWithWhatHelps(DataPlane dataPlane, boolean hasNodeRules, String first) {
    assertThat(PrematureTakeovers.advice(dataPlane, hasNodeRules).orElseThrow())
        .startsWith("to keep them, " + first)
        .endsWith("HERALD_LIVENESS_TAKEOVER_DELAY");
  }

  @Test
  void withDsr_nothingIsReported() {
    assertThat(PrematureTakeovers.advice(DataPlane.CILIUM_DSR, true)).isEmpty();
  }
}
