package io.herald.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.json.Json;
import io.herald.model.json.Records;
import io.herald.model.plan.Plan;
import io.herald.model.problem.Problem;
import io.herald.model.report.SpeakerReport;
import io.herald.model.state.PlanEntry;
import io.herald.model.state.ReportEntry;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DuplicateMacsTest {

  private static SpeakerReport report(int node, String subnet) {
    String json =
        """
        {"node": "n%1$d", "lane": "192.168.1.%1$d:7946#1", "interfaces": [
          {"name": "eth0", "mac": "02:00:00:00:00:01", "subnets": ["%2$s", "fe80::1/64"]}]}
        """
            .formatted(node, subnet);
    return Records.read(Json.parse(json), ReportEntry.class).toReport().orElseThrow();
  }

  private static Plan plan(String address, String interfaces) {
    String json =
        """
        {"assignments": [{"address": "%s", "epoch": 1, "services": ["a/b"],
          "candidates": [{"node": "n1", "interfaces": "%s"}]}]}
        """
            .formatted(address, interfaces);
    return Records.read(Json.parse(json), PlanEntry.class).toPlan();
  }

  @ParameterizedTest
  @CsvSource({
    // The addresses of both cards, the announced address, its interfaces, and the severity.
    "10.0.2.15/24,   10.0.2.15/24,   192.168.1.200, eth1, ''",
    "10.0.2.15/24,   10.0.2.15/24,   172.16.0.1,    all,  ''",
    "10.0.2.15/24,   10.0.2.15/24,   10.0.2.200,    eth0, error",
    "10.0.2.1/24,    10.0.2.2/24,    192.168.1.200, eth1, warning",
    "10.0.2.1/24,    10.0.2.2/24,    172.16.0.1,    eth0, error",
    "10.0.2.1/24,    10.0.2.2/24,    172.16.0.1,    all,  error",
    "192.168.1.1/24, 192.168.1.2/24, 172.16.0.1,    eth1, error",
  })
  void aDuplicate_isAnError_onlyOnACardThatHeraldUses(
      String first, String second, String address, String interfaces, String severity) {
    List<Problem> problems =
        DuplicateMacs.of(List.of(report(1, first), report(2, second)), plan(address, interfaces));

    assertThat(problems.stream().map(problem -> problem.severity().toString()))
        .isEqualTo(severity.isEmpty() ? List.of() : List.of(severity));
    assertThat(problems).allMatch(problem -> problem.message().contains("eth0 of n1, eth0 of n2"));
  }
}
