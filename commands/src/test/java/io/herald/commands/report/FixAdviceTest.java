package io.herald.commands.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.commands.client.ManagingTool;
import io.herald.commands.client.ManagingTool.Kind;
import io.herald.model.problem.Problem;
import io.herald.model.problem.ProblemCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FixAdviceTest {
  private static final Map<String, String> FIXES =
      Map.of(
          "spread", "run bin/install --spread, or set the Helm value speaker.spread.enabled",
          "taints",
              "run bin/install --tolerate a --tolerate b, or add it to the Helm value speaker.tolerations; wait",
          "bgp",
              "add FRR with bin/install --bgp, the Helm value speaker.frr.enabled=true or the overlay bgp",
          "right",
              "kubectl apply -k manifests/dead-endpoints/policy && kubectl apply -k manifests/dead-endpoints/right",
          "setting", "set HERALD_X=true in the ConfigMap herald-settings",
          "restart", "run kubectl rollout restart daemonset/speaker",
          "other", "check the cable");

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
          bgp     | INSTALLER          | clone           | add FRR with bin/install --bgp
          bgp     | ARGO_CD            | chart           | add FRR with the Helm value speaker.frr.enabled=true. Change Herald's Helm values in Git, because Argo CD's Application ops/lb manages Herald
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
          restart | HELM               | chart           | run kubectl rollout restart daemonset/speaker
          restart | FLUX_KUSTOMIZATION | clone           | run kubectl rollout restart daemonset/speaker --field-manager=flux-client-side-apply
          other   | ARGO_CD            | chart           | check the cable
          """)
  void aFix_fitsTheInstallation(String fix, Kind kind, String flags, String expected) {
    String text = Objects.requireNonNull(FIXES.get(fix));

    assertThat(
            advice(kind, flags).adapt(Problem.error(ProblemCode.SPEAKER_DOWN, "n1", "why", text)))
        .isEqualTo(Problem.error(ProblemCode.SPEAKER_DOWN, "n1", "why", expected));
  }

  /** Fails if advice anywhere in the product is worded so that it is no longer recognized. */
  @Test
  @Tag("io")
  void allAdviceThatNeedsAClone_isRecognized() throws IOException {
    List<String> lines = new ArrayList<>();
    for (String module : List.of("allocator", "commands", "kubernetes", "placement", "speaker")) {
      try (Stream<Path> files = Files.walk(Path.of("..", module, "src/main/java"))) {
        for (Path file : files.filter(path -> path.toString().endsWith(".java")).toList()) {
          lines.addAll(Files.readAllLines(file));
        }
      }
    }

    assertThat(lines)
        .filteredOn(line -> line.matches(".*\".*(bin/install --|apply manifests/).*"))
        .hasSizeGreaterThan(5)
        .allSatisfy(
            line ->
                assertThat(advice(Kind.HELM, "chart").adapt(line))
                    .doesNotContain("bin/install", "manifests/", "overlay"));
  }
}
