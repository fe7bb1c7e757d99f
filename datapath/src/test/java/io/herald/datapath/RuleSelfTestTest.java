package io.herald.datapath;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.herald.datapath.kernel.Nft;
import io.herald.model.problem.Problem;
import io.herald.model.report.CheckReport.KubeProxy;
import io.herald.model.state.NodeProblems;
import io.herald.model.state.StateDocument;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the self-test with a substitute for nft that refuses the scripts with a certain word. */
@Tag("io")
class RuleSelfTestTest {
  private static List<Problem> problems(String refused, boolean skipsPods) {
    return problems(refused, skipsPods, false);
  }

  private static List<Problem> problems(String refused, boolean skipsPods, boolean ruledOut) {
    var nft =
        new Nft(
            List.of(
                "sh",
                "-c",
                "if grep -q \"$0\"; then echo 'Error: Could not process rule'; exit 1; fi",
                refused));
    try (var test =
        new RuleSelfTest(
            new AddressRules.Options(skipsPods, true, false, Duration.ofSeconds(5)),
            nft,
            () -> ruledOut)) {
      test.start();
      var rules =
          new StateDocument.Rules(
              0,
              List.of(),
              List.of(),
              List.of(),
              List.of(),
              await().until(test::result, StateDocument.SelfTest::done));
      // The test of conntrack asks the real kernel, which answers only root.
      return NodeProblems.ofRules(
              "n1", rules, new StateDocument.Rings(true, "", List.of(), false), "")
          .stream()
          .filter(problem -> !problem.message().contains("conntrack"))
          .toList();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "numgen, skip dead pods",
    "jhash, skip dead pods",
    "dnat, skip dead pods",
    "masquerade, skip dead pods",
    "herald-held, wait for the pods"
  })
  void ruleThatOnlyAFailureNeeds_isReportedAtTheStart(String refused, String purpose) {
    assertThat(problems(refused, true))
        .map(Problem::line)
        .singleElement()
        .asString()
        .contains("it cannot " + purpose, "SELinux", "nft_numgen");
  }

  @Test
  void featureThatIsTurnedOff_isNotTested() {
    assertThat(problems("numgen", false)).isEmpty();
  }

  @Test
  void nodeThatLoadsNoRules_hasAProblem_alsoWithoutSpreading() {
    var rings = new StateDocument.Rings(true, "no nft", List.of(), false);

    assertThat(NodeProblems.ofRules("n1", StateDocument.EMPTY.rules(), rings, ""))
        .map(Problem::code)
        .containsExactly("RulesFailed");
  }

  @Test
  void featureThatTheDataPlaneRulesOut_isNotTested() {
    assertThat(problems("numgen", true, true)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {KubeProxy.REPLACED, NodeProblems.NO_DUP_MODULE})
  void limitOfTheNode_isNoProblem_butHidesNoFault(String reason) {
    var failures =
        List.of(
            new StateDocument.Failure("skip", reason), new StateDocument.Failure("ping", "no nft"));
    var rules =
        new StateDocument.Rules(
            0, List.of(), List.of(), List.of(), failures, StateDocument.EMPTY.rules().selfTest());
    var rings = new StateDocument.Rings(true, reason, List.of(), false);

    assertThat(NodeProblems.ofRules("n1", rules, rings, reason))
        .map(Problem::message)
        .containsExactly("it cannot ping: no nft");
  }

  @Test
  void manual_listsTheModulesOfTheMessage() throws IOException {
    assertThat(Files.readString(Path.of("../docs/failover.md")))
        .contains(NodeProblems.KERNEL_MODULES);
  }
}
