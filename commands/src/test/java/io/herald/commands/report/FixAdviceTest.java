package io.herald.commands.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.commands.client.ManagingTool;
import io.herald.commands.client.ManagingTool.Kind;
import io.herald.model.json.Json;
import io.herald.model.json.Records;
import io.herald.model.problem.Fix;
import io.herald.model.problem.Problem;
import io.herald.model.problem.ProblemCode;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class FixAdviceTest {
  private static final Map<String, Fix> FIXES =
      Map.of(
          "spread", Fix.ENABLE_SPREAD,
          "taints", Fix.tolerate(List.of("a", "b")).then("; wait"),
          "bgp", Fix.text("add FRR: ").then(Fix.ENABLE_BGP),
          "right", Fix.permitDeadEndpoints("herald-system"),
          "setting", Fix.setting("HERALD_X", "true"),
          "restart", Fix.restart("ns", "speaker"),
          "memory", Fix.RAISE_MEMORY_LIMIT,
          "again", Fix.REINSTALL,
          "other", Fix.text("check the cable"));

  private static FixAdvice advice(Kind kind, String flags) {
    return new FixAdvice(
        Optional.of(new ManagingTool(kind, "lb", "ops", true)),
        flags.contains("chart"),
        flags.contains("metallb")
            ? "metallb-system"
            : flags.contains("edge") ? "edge" : "herald-system",
        flags.contains("release"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          spread  | INSTALLER          | clone           | run bin/install --spread
          spread  | INSTALLER          | release         | run kubectl herald install --spread
          spread  | MANIFESTS          | clone           | use an overlay whose name includes spread
          spread  | HELM               | chart           | set the Helm value speaker.spread.enabled=true. Change Herald's values with helm upgrade, because the Helm release lb manages Herald
          taints  | INSTALLER          | release         | run kubectl herald install --tolerate a --tolerate b; wait
          taints  | ARGO_CD            | clone           | add it to the speakers' tolerations in your manifests; wait. Change Herald's manifests in Git, because Argo CD's Application ops/lb manages Herald
          bgp     | INSTALLER          | clone           | add FRR: run bin/install --bgp
          bgp     | ARGO_CD            | chart           | add FRR: set the Helm value speaker.frr.enabled=true. Change Herald's Helm values in Git, because Argo CD's Application ops/lb manages Herald
          right   | MANIFESTS          | clone           | kubectl apply -k manifests/dead-endpoints/policy && kubectl apply -k manifests/dead-endpoints/right
          right   | INSTALLER          | release         | run kubectl apply -f withdraw-dead-endpoints.yaml with that file of the release
          right   | MANIFESTS          | release metallb | run kubectl apply -f withdraw-dead-endpoints-metallb-system.yaml with that file of the release
          right   | INSTALLER          | release edge    | run kubectl herald install again
          right   | HELM               | chart           | run helm upgrade lb CHART -n ops --reuse-values with the installed chart
          right   | FLUX_HELM_RELEASE  | chart           | run flux reconcile helmrelease lb -n ops --force
          right   | ARGO_CD            | chart           | sync the whole Application lb in Argo CD
          right   | FLUX_KUSTOMIZATION | clone           | commit the release's withdraw-dead-endpoints.yaml unless Git has its objects, and run flux reconcile kustomization lb -n ops
          setting | INSTALLER          | clone           | set HERALD_X=true in the ConfigMap herald-settings
          setting | FLUX_HELM_RELEASE  | chart           | set HERALD_X=true in the Helm value settings. Change Herald's Helm values in Git, because Flux's HelmRelease ops/lb manages Herald
          restart | HELM               | chart           | run kubectl -n ns rollout restart daemonset/speaker
          restart | FLUX_KUSTOMIZATION | clone           | run kubectl -n ns rollout restart daemonset/speaker --field-manager=flux-client-side-apply
          memory  | INSTALLER          | clone           | raise resources.limits.memory in the DaemonSet herald-system/speaker; a speaker needs at least 320Mi
          memory  | HELM               | chart           | raise the Helm value speaker.resources.limits.memory; a speaker needs at least 320Mi. Change Herald's values with helm upgrade, because the Helm release lb manages Herald
          again   | INSTALLER          | clone           | install Herald again
          again   | FLUX_KUSTOMIZATION | clone           | run flux reconcile kustomization lb -n ops
          other   | ARGO_CD            | chart           | check the cable
          """)
  void aFix_fitsTheInstallation(String fix, Kind kind, String flags, String expected) {
    Problem problem =
        Problem.error(
            ProblemCode.SPEAKER_DOWN, "n1", "why", Objects.requireNonNull(FIXES.get(fix)));

    assertThat(advice(kind, flags).adapt(read(Records.write(problem).toString())))
        .isEqualTo(Problem.error(ProblemCode.SPEAKER_DOWN, "n1", "why", expected));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        ", 'fixParts': [{'kind': 'OF_A_LATER_RELEASE', 'arguments': ['a']}]",
        ", 'fixParts': [{'kind': 'FEATURE', 'arguments': []}]"
      })
  void aFixOfAnotherRelease_isShownAsItsText(String parts) {
    String json = "{'code': 'NotSpread', 'fix': 'run bin/install --spread'" + parts + "}";

    assertThat(advice(Kind.HELM, "chart").adapt(read(json.replace('\'', '"'))).fix())
        .isEqualTo("run bin/install --spread");
  }

  @Test
  void anUnknownInstallation_getsAllWays() {
    assertThat(new FixAdvice(Optional.empty(), false, "ns", false).word(Fix.ENABLE_SPREAD))
        .contains("bin/install --spread", "speaker.spread.enabled=true", "overlay");
  }

  private static Problem read(String json) {
    return Records.read(Json.parse(json), Problem.class);
  }
}
