package io.herald.model.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.report.CheckReport.KubeProxy;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServiceProxiesTest {

  /**
   * Each node is described by the state of kube-proxy, the result of the forwarding check, and the
   * state of Cilium's agent. ALONE means that Cilium serves kube-proxy's port.
   */
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          kube-proxy is down              | DOWN UNKNOWN UNKNOWN    | HEALTHY UNKNOWN UNKNOWN | {a=KUBE_PROXY}
          all of them are down            | DOWN UNKNOWN UNKNOWN    | DOWN UNKNOWN UNKNOWN    | {}
          Cilium is healthy               | ABSENT UNKNOWN HEALTHY  | ABSENT UNKNOWN HEALTHY  | {}
          its agent is down               | ABSENT UNKNOWN DOWN     | ABSENT UNKNOWN HEALTHY  | {a=CILIUM}
          its agent has never started     | DOWN UNKNOWN UNKNOWN    | ABSENT UNKNOWN HEALTHY  | {a=CILIUM}
          it uses another health port     | ABSENT UNKNOWN DOWN     | ABSENT UNKNOWN DOWN     | {}
          an unused kube-proxy still runs | HEALTHY UNKNOWN DOWN    | HEALTHY UNKNOWN HEALTHY | {a=CILIUM}
          beside it, another health port  | HEALTHY UNKNOWN DOWN    | HEALTHY WORKS DOWN      | {}
          kube-proxy does the work        | HEALTHY WORKS DOWN      | HEALTHY WORKS HEALTHY   | {}
          kube-proxy has never started    | ABSENT UNKNOWN HEALTHY  | HEALTHY WORKS HEALTHY   | {a=KUBE_PROXY}
          one node has migrated           | ALONE UNKNOWN HEALTHY   | HEALTHY WORKS HEALTHY   | {}
          the migrated agent is down      | ALONE UNKNOWN DOWN      | HEALTHY WORKS HEALTHY   | {a=CILIUM}
          """)
  void down(String name, String a, String b, String expected) {
    assertThat(ServiceProxies.of(Map.of("a", report(a), "b", report(b))).down())
        .hasToString(expected);
  }

  private static CheckReport report(String node) {
    String[] words = node.split(" ", -1);
    CiliumAgent agent = CiliumAgent.valueOf(words[2]);
    boolean alone = words[0].equals("ALONE");
    DataPlane plane =
        agent == CiliumAgent.UNKNOWN ? DataPlane.KUBE_PROXY : DataPlane.CILIUM_AND_KUBE_PROXY;
    return new CheckReport(
            CheckReport.Result.valueOf(words[1]),
            alone ? KubeProxy.ABSENT : KubeProxy.valueOf(words[0]),
            Map.of(),
            List.of(),
            List.of(),
            alone ? DataPlane.CILIUM : plane,
            List.of())
        .withCilium(agent);
  }
}
