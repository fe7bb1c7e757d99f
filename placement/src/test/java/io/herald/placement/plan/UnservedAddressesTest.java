package io.herald.placement.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.LinkSelection;
import io.herald.model.plan.MemberId;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.report.CheckReport;
import io.herald.model.report.SpeakerReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UnservedAddressesTest {

  private static final IpAddress ADDRESS = IpAddress.parse("192.0.2.200");

  /**
   * Each step lasts six minutes. It names the owner, and optionally a reporting node and the node
   * it reports as serving.
   */
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          the owner reports it              | a:ab                | b
          until it has moved                | a:ab a:ac b:ab      | b c -
          another node reports it           | a:cb                | -
          the overload follows the address  | a:ab b:bc b:bc b:ba | b - - -
          it is back on the first node      | a:ab b:bc a:ab      | b - -
          new trouble after a quiet period  | a:ab b b b:bc       | b - - c
          """)
  void address_movesOncePerIncident(String what, String steps, String expected) {
    UnservedAddresses unserved = new UnservedAddresses();
    List<String> moves = new ArrayList<>();
    long now = 0;

    for (String step : steps.split(" ")) {
      List<SpeakerReport> reports =
          step.length() == 1 ? List.of() : List.of(report(step.substring(2, 3), step.substring(3)));
      moves.add(
          unserved.update(reports, plan(step.substring(0, 1)), now).getOrDefault(ADDRESS, "-"));
      now += Duration.ofMinutes(6).toNanos();
    }

    assertThat(moves).containsExactly(expected.split(" "));
  }

  private static SpeakerReport report(String node, String serving) {
    return new SpeakerReport(node, new MemberId("192.0.2.1:7946#1"), List.of(), false)
        .withChecks(
            Optional.empty(),
            new CheckReport(
                CheckReport.Result.WORKS,
                CheckReport.KubeProxy.HEALTHY,
                Map.of(ADDRESS, serving),
                List.of()));
  }

  private static Plan plan(String owner) {
    List<Candidate> candidates = List.of(new Candidate(owner, LinkSelection.ALL));
    return Plan.of(
        PlanVersion.NONE,
        List.of(new Assignment(ADDRESS, new TreeSet<>(), candidates, 1)),
        List.of());
  }
}
