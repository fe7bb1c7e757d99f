package io.herald.placement.owners;

import static io.herald.model.testing.ServiceBuilder.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.report.CheckReport;
import io.herald.model.report.CheckReport.KubeProxy;
import io.herald.model.report.CheckReport.Result;
import io.herald.model.report.CiliumAgent;
import io.herald.model.report.DataPlane;
import io.herald.model.snapshot.ServiceAnnotation;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Node "a" is the preferred node of an address, and Cilium's agent may be starting there. */
class RebootWithCiliumTest {

  private static final String ADDRESS = "192.168.1.1";

  private final Site site =
      Site.with("a", "b")
          .service(service("web").annotation(ServiceAnnotation.PREFERRED_NODE.key(), "a"), ADDRESS);

  @ParameterizedTest
  @CsvSource({
    "ABSENT,  UNKNOWN, STARTING, b",
    "ABSENT,  UNKNOWN, HEALTHY,  a",
    "HEALTHY, UNKNOWN, STARTING, b",
    "HEALTHY, WORKS,   STARTING, a"
  })
  void nodeGetsTheAddress_onlyWhenCiliumHasStarted(
      KubeProxy kubeProxy, Result result, CiliumAgent agent, String owner) {
    run(kubeProxy, result, agent);

    assertThat(site.place().owner(ADDRESS)).isEqualTo(owner);
  }

  @Test
  void onlyNode_getsTheAddressAtOnce() {
    run(KubeProxy.ABSENT, Result.UNKNOWN, CiliumAgent.STARTING);

    assertThat(site.dies("b").place().owner(ADDRESS)).isEqualTo("a");
  }

  @Test
  void startingNode_keepsItsOwnAddress() {
    site.place();
    run(KubeProxy.ABSENT, Result.UNKNOWN, CiliumAgent.STARTING);

    assertThat(site.place().owner(ADDRESS)).isEqualTo("a");
  }

  @Test
  void takeoverByAStartingNode_isNotUndone() {
    site.service(service("web"), ADDRESS).claim(ADDRESS, "b", 1).place();
    run(KubeProxy.ABSENT, Result.UNKNOWN, CiliumAgent.STARTING);

    assertThat(site.claim(ADDRESS, "a", 2).place().place().owner(ADDRESS)).isEqualTo("a");
  }

  private void run(KubeProxy kubeProxy, Result result, CiliumAgent onA) {
    var checks =
        new CheckReport(
            result,
            kubeProxy,
            Map.of(),
            List.of(),
            List.of(),
            DataPlane.CILIUM_AND_KUBE_PROXY,
            List.of());
    site.speakers.replaceAll(
        (node, report) ->
            report.withChecks(
                Optional.empty(), checks.withCilium(node.equals("a") ? onA : CiliumAgent.HEALTHY)));
  }
}
