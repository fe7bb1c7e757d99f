package io.herald.health.forwarding;

import static io.herald.health.forwarding.SimulatedLan.API;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.health.forwarding.CiliumTakeover.Probes;
import io.herald.model.report.DataPlane;
import io.herald.model.report.ServiceProxies;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CiliumTakeoverTest {

  private static final long SECOND = Duration.ofSeconds(1).toNanos();
  private static final List<String> NODES = List.of("n1", "n2", "n3");

  /** A step is a test's result, an answer of kube-proxy, or some seconds of probes. */
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          no translation          | plain MISSING:600                                     | false
          no answer yet           | failed MISSING:600                                    | false
          too early               | translated MISSING:15                                 | false
          an unused kube-proxy    | translated MISSING:25                                 | true
          a working kube-proxy    | translated MISSING:15 RETURNED:600                    | false
          a short outage          | translated RETURNED:600 MISSING:290                   | false
          a later takeover        | translated RETURNED:600 MISSING:310                   | true
          a stale success         | translated RETURNED:10 MISSING:25                     | true
          a single node           | translated IMPOSSIBLE:600                             | false
          the API server is down  | translated RETURNED:60 failed MISSING:600             | false
          the last answer remains | translated MISSING:25 failed IMPOSSIBLE:600           | true
          kube-proxy restarts     | translated MISSING:25 RUNS MISSING:5 CILIUM_HEALTHY MISSING:1 | true
          Cilium gives way        | translated MISSING:25 plain MISSING:1                 | false
          kube-proxy starts       | translated RUNS MISSING:60 CILIUM_HEALTHY MISSING:15  | false
          kube-proxy is removed   | translated ONLY_EBPF MISSING:25                       | true
          kube-proxy has crashed  | translated absent RETURNED:600                        | false
          no kube-proxy           | translated absent IMPOSSIBLE:1                        | true
          neither of them         | plain absent MISSING:600                              | false
          kube-proxy comes late   | translated absent MISSING:60 CILIUM_HEALTHY MISSING:9 | false
          """)
  void translation_countsUnlessProbesReturn(String name, String steps, boolean expected) {
    var takeover = new CiliumTakeover();
    ProxyAnswer answer = ProxyAnswer.CILIUM_HEALTHY;
    boolean absent = false;
    boolean replaced = false;
    long now = 0;
    for (String step : steps.split(" ", -1)) {
      String[] parts = step.split(":", -1);
      if (parts.length == 2) {
        for (int i = 0; i < Integer.parseInt(parts[1]); i++) {
          now += SECOND;
          replaced = takeover.decide(answer, absent, Probes.valueOf(parts[0]), now);
        }
      } else if (step.equals("failed")) {
        takeover.tested(Optional.empty(), now);
      } else if (step.equals("plain") || step.equals("translated")) {
        takeover.tested(Optional.of(step.equals("translated")), now);
      } else {
        absent = step.equals("absent");
        answer = absent ? ProxyAnswer.ONLY_EBPF : ProxyAnswer.valueOf(step);
      }
    }

    assertThat(replaced).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({"CILIUM_HEALTHY, 3", "ONLY_EBPF, 3", "CILIUM_ALONE, 0", "HEALTHY, 0", "NONE, 0"})
  void test_runsOnceAMinute_whereCiliumsRoleIsOpen(ProxyAnswer answer, long tests) {
    var takeover = new CiliumTakeover();
    takeover.decide(answer, false, Probes.MISSING, 0);

    assertThat(IntStream.range(0, 180).filter(i -> takeover.startTest(i * SECOND)).count())
        .isEqualTo(tests);
  }

  @ParameterizedTest
  @CsvSource({"true, CILIUM_AND_KUBE_PROXY", "false, CILIUM"})
  void kubeProxyRuns_theProbesDecide_alsoForANodeThatIsLast(boolean forwards, DataPlane plane) {
    var lan = new SimulatedLan(3, 1);
    lan.network =
        (from, via, address) -> Optional.of(via).filter(node -> forwards || !address.equals(API));

    runBesideKubeProxy(lan, List.of("n1", "n2"), 60);
    runBesideKubeProxy(lan, NODES, 30);

    assertThat(NODES).allMatch(node -> DataPlane.of(node, lan.reports()) == plane);
  }

  @Test
  void migratedNode_isNotKubeProxyDown() {
    var lan = new SimulatedLan(3, 1);
    lan.network =
        (from, via, address) ->
            Optional.of(via).filter(node -> !node.equals("n1") || !address.equals(API));
    lan.kubeProxyAnswers("n1", ProxyAnswer.ONLY_EBPF)
        .kubeProxyAnswers("n2", ProxyAnswer.CILIUM_HEALTHY)
        .run(2);
    assertThat(ServiceProxies.of(lan.reports().values()).down()).containsOnlyKeys("n1");

    lan.translatesSockets("n1");
    lan.kubeProxyAnswers("n1", ProxyAnswer.ONLY_EBPF).run(2);

    assertThat(ServiceProxies.of(lan.reports().values()).down()).isEmpty();
    assertThat(DataPlane.of("n1", lan.reports())).isEqualTo(DataPlane.CILIUM);
  }

  private static void runBesideKubeProxy(SimulatedLan lan, List<String> translating, int seconds) {
    for (int i = 0; i < seconds; i += 3) {
      NODES.forEach(node -> lan.kubeProxyAnswers(node, ProxyAnswer.CILIUM_HEALTHY));
      translating.forEach(lan::translatesSockets);
      lan.run(3);
    }
  }
}
