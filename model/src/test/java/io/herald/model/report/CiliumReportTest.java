package io.herald.model.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.report.CiliumReport.Mode;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CiliumReportTest {

  /** The last but one column names a further key whose value is "true". */
  @ParameterizedTest
  @CsvSource({
    "false,   dsr,    maglev, '',                          BESIDE_KUBE_PROXY",
    "true,    '',     '',     '',                          REPLACES_KUBE_PROXY",
    "strict,  dsr,    random, '',                          REPLACES_KUBE_PROXY",
    "true,    snat,   maglev, '',                          REPLACES_KUBE_PROXY",
    "true,    dsr,    maglev, '',                          DSR_WITH_MAGLEV",
    "true,    hybrid, maglev, '',                          DSR_WITH_MAGLEV",
    "true,    dsr,    maglev, bpf-lb-mode-annotation,      REPLACES_KUBE_PROXY",
    "true,    dsr,    maglev, bpf-lb-algorithm-annotation, REPLACES_KUBE_PROXY",
    "true,    dsr,    maglev, enable-service-topology,     REPLACES_KUBE_PROXY",
    "partial, dsr,    maglev, '',                          UNKNOWN"
  })
  void mode(String replacement, String forwarding, String algorithm, String option, Mode expected) {
    var config =
        new HashMap<>(
            Map.of(
                "kube-proxy-replacement",
                replacement,
                "bpf-lb-mode",
                forwarding,
                "bpf-lb-algorithm",
                algorithm));
    config.put(option, "true");

    assertThat(Mode.of(config)).isEqualTo(expected);
  }
}
