package io.herald.placement.owners;

import static io.herald.model.testing.ServiceBuilder.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.report.CheckReport;
import io.herald.model.report.CiliumReport;
import io.herald.model.report.CiliumReport.Agent;
import io.herald.model.report.CiliumReport.Mode;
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
    "REPLACES_KUBE_PROXY, STARTING, b",
    "REPLACES_KUBE_PROXY, HEALTHY,  a",
    "DSR_WITH_MAGLEV,     STARTING, b",
    "BESIDE_KUBE_PROXY,   STARTING, a"
  })
  void nodeGetsTheAddress_onlyWhenCiliumHasStarted(Mode mode, Agent agent, String owner) {
    run(mode, agent);

    assertThat(site.place().owner(ADDRESS)).isEqualTo(owner);
  }

  @Test
  void onlyNode_getsTheAddressAtOnce() {
    run(Mode.REPLACES_KUBE_PROXY, Agent.STARTING);

    assertThat(site.dies("b").place().owner(ADDRESS)).isEqualTo("a");
  }

  @Test
  void startingNode_keepsItsOwnAddress() {
    site.place();
    run(Mode.REPLACES_KUBE_PROXY, Agent.STARTING);

    assertThat(site.place().owner(ADDRESS)).isEqualTo("a");
  }

  @Test
  void takeoverByAStartingNode_isNotUndone() {
    site.service(service("web"), ADDRESS).claim(ADDRESS, "b", 1).place();
    run(Mode.REPLACES_KUBE_PROXY, Agent.STARTING);

    assertThat(site.claim(ADDRESS, "a", 2).place().place().owner(ADDRESS)).isEqualTo("a");
  }

  private void run(Mode mode, Agent onA) {
    var checks =
        new CheckReport(
            CheckReport.Result.UNKNOWN, CheckReport.KubeProxy.HEALTHY, Map.of(), List.of());
    site.speakers.replaceAll(
        (node, report) ->
            report.withChecks(
                Optional.empty(),
                checks.withCilium(new CiliumReport(mode, node.equals("a") ? onA : Agent.HEALTHY))));
  }
}
