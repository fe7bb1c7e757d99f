package io.herald.placement.owners;

import static io.herald.model.testing.ServiceBuilder.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.report.CheckReport;
import io.herald.model.report.CiliumReport;
import io.herald.model.report.CiliumReport.Mode;
import io.herald.model.snapshot.ServiceAnnotation;
import io.herald.placement.plan.Planner;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Node "a" is the preferred node of an address, and is dead from second 10 to second 20. */
class RebootWithCiliumTest {
  private static final String ADDRESS = "192.168.1.1";

  private final Site site =
      Site.with("a", "b")
          .service(service("web").annotation(ServiceAnnotation.PREFERRED_NODE.key(), "a"), ADDRESS);
  private final Planner planner = site.planner(false);

  @ParameterizedTest
  @CsvSource({
    "REPLACES_KUBE_PROXY, 21, b",
    "REPLACES_KUBE_PROXY, 79, b",
    "REPLACES_KUBE_PROXY, 80, a",
    "DSR_WITH_MAGLEV,     21, b",
    "BESIDE_KUBE_PROXY,   21, a"
  })
  void addressReturns_onlyWhenCiliumHasHadTimeToStart(Mode mode, int second, String owner) {
    reboot(mode);

    site.place(planner, second);

    assertThat(site.owner(ADDRESS)).isEqualTo(owner);
  }

  @Test
  void onlyNodeLeft_getsTheAddressAtOnce() {
    reboot(Mode.REPLACES_KUBE_PROXY);

    site.dies("b").place(planner, 21);

    assertThat(site.owner(ADDRESS)).isEqualTo("a");
  }

  @Test
  void addressThatNoStandbyTookOver_staysOnTheNode() {
    run(Mode.REPLACES_KUBE_PROXY, 0);
    site.deadNodes.add("a");
    site.place(planner, 10);
    site.deadNodes.clear();

    site.place(planner, 11);

    assertThat(site.owner(ADDRESS)).isEqualTo("a");
  }

  private void reboot(Mode mode) {
    run(mode, 0);
    var report = site.speakers.remove("a");
    site.deadNodes.add("a");
    site.place(planner, 10);
    site.place(planner, 20);
    assertThat(site.owner(ADDRESS)).isEqualTo("b");
    site.deadNodes.clear();
    site.speakers.put("a", report);
  }

  private void run(Mode mode, int second) {
    var checks =
        new CheckReport(
                CheckReport.Result.UNKNOWN, CheckReport.KubeProxy.HEALTHY, Map.of(), List.of())
            .withCilium(new CiliumReport(mode, CiliumReport.Agent.HEALTHY));
    site.speakers.replaceAll((node, report) -> report.withChecks(Optional.empty(), checks));
    site.place(planner, second);
    assertThat(site.owner(ADDRESS)).isEqualTo("a");
  }
}
