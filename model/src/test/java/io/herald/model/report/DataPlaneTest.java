package io.herald.model.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.IpFamily;
import io.herald.model.plan.MemberId;
import io.herald.model.report.DataPlane.Feature;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DataPlaneTest {

  @Test
  void manual_showsTheSameTable() throws IOException {
    StringBuilder table =
        new StringBuilder(row("Feature", DataPlane::title) + row("---", plane -> "---"));
    for (Feature feature : Feature.values()) {
      table.append(
          row(feature.title(), plane -> plane.support(feature).name().toLowerCase(Locale.ROOT)));
    }

    assertThat(Files.readString(Path.of("../docs/limits.md"))).contains("\n\n" + table + "\n");
  }

  @ParameterizedTest
  @CsvSource({
    "CILIUM,                UNKNOWN, '',     true,  false",
    "CILIUM_AND_KUBE_PROXY, UNKNOWN, '',     false, false",
    "CILIUM_AND_KUBE_PROXY, UNKNOWN, '',     true,  true",
    "CILIUM_AND_KUBE_PROXY, UNKNOWN, no dup, true,  false",
    "CILIUM_AND_KUBE_PROXY, WORKS,   no dup, false, true",
    "KUBE_PROXY,            UNKNOWN, no dup, true,  true"
  })
  void connections_areCounted_onlyWhereKubeProxyIsKnownToForward(
      DataPlane plane,
      CheckReport.Result result,
      String problem,
      boolean returns,
      boolean counted) {
    var checks =
        new CheckReport(
            result,
            CheckReport.KubeProxy.HEALTHY,
            Map.of(),
            List.of(),
            List.of(),
            plane,
            List.of());
    var ring = new RingReport("eth0", IpFamily.IPV4, returns ? List.of("b") : List.of());
    var rules =
        new NodeRulesStatus(problem, true, Set.of(), Set.of(), Map.of()).withRings(List.of(ring));
    var report =
        new SpeakerReport("a", new MemberId("a:1#1"), List.of(), false)
            .withChecks(Optional.empty(), checks)
            .withNodeRules(Optional.of(rules));

    assertThat(DataPlane.tracksConnections("a", Map.of("a", report))).isEqualTo(counted);
  }

  private static String row(String first, Function<DataPlane, String> cell) {
    return Stream.of(DataPlane.values())
        .map(cell)
        .collect(Collectors.joining(" | ", "| " + first + " | ", " |\n"));
  }
}
