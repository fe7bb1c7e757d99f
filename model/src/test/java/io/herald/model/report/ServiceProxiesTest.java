package io.herald.model.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.report.CheckReport.KubeProxy;
import io.herald.model.report.CiliumReport.Agent;
import io.herald.model.report.CiliumReport.Mode;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServiceProxiesTest {

  /**
   * Each node is described by the state of kube-proxy, Cilium's mode, and the state of its agent.
   */
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          kube-proxy is down             | DOWN UNKNOWN UNKNOWN               | HEALTHY UNKNOWN UNKNOWN             | {a=KUBE_PROXY}
          all of them are down           | DOWN UNKNOWN UNKNOWN               | DOWN UNKNOWN UNKNOWN                | {}
          Cilium is healthy              | ABSENT REPLACES_KUBE_PROXY HEALTHY | ABSENT REPLACES_KUBE_PROXY HEALTHY  | {}
          its agent is down              | ABSENT DSR_WITH_MAGLEV DOWN        | ABSENT DSR_WITH_MAGLEV HEALTHY      | {a=CILIUM}
          its ConfigMap is unreadable    | ABSENT UNKNOWN DOWN                | ABSENT UNKNOWN HEALTHY              | {a=CILIUM}
          its agent has never started    | DOWN UNKNOWN UNKNOWN               | ABSENT REPLACES_KUBE_PROXY HEALTHY  | {a=CILIUM}
          it uses another health port    | ABSENT REPLACES_KUBE_PROXY DOWN    | ABSENT REPLACES_KUBE_PROXY DOWN     | {}
          an unused kube-proxy still runs| HEALTHY REPLACES_KUBE_PROXY DOWN   | HEALTHY REPLACES_KUBE_PROXY HEALTHY | {a=CILIUM}
          it is being removed            | DOWN REPLACES_KUBE_PROXY HEALTHY   | HEALTHY REPLACES_KUBE_PROXY HEALTHY | {}
          kube-proxy does the work       | HEALTHY BESIDE_KUBE_PROXY DOWN     | HEALTHY BESIDE_KUBE_PROXY HEALTHY   | {}
          the speaker is of 0.7.0        | ABSENT UNKNOWN UNKNOWN             | ABSENT REPLACES_KUBE_PROXY HEALTHY  | {}
          """)
  void down(String name, String a, String b, String expected) {
    assertThat(ServiceProxies.of(Map.of("a", report(a), "b", report(b))).down())
        .hasToString(expected);
  }

  private static CheckReport report(String node) {
    String[] words = node.split(" ", -1);
    return new CheckReport(
            CheckReport.Result.UNKNOWN, KubeProxy.valueOf(words[0]), Map.of(), List.of())
        .withCilium(new CiliumReport(Mode.valueOf(words[1]), Agent.valueOf(words[2])));
  }
}
