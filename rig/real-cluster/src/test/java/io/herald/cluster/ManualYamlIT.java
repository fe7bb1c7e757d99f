package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.herald.lab.Checkout;
import io.herald.lab.Kubectl;
import io.herald.lab.apiserver.json.Json;
import io.herald.model.testing.Prerequisites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks every YAML block of the manual, with a real API server that has no nodes. */
@Tag("cluster")
final class ManualYamlIT {
  private static RealCluster cluster;
  private static Kubectl helm;
  private static String chart;

  @TempDir private Path folder;

  @BeforeAll
  static void start(@TempDir Path charts) {
    SharedCluster.requirePrerequisites();
    Prerequisites.require(
        Programs.installedBy("rig/real-cluster/helm/install").isPresent(), Chart.MISSING);
    chart = Chart.script("chart", "--to", charts.toString()).orThrow("bin/chart").strip();
    cluster = RealCluster.start(ClusterOptions.withoutNodes(""));
    helm = Chart.helm(cluster.controlPlane().kubeconfig()).orElseThrow();
    kubectl("", "apply -k manifests/base");
    kubectl("", "create namespace metallb-system --save-config");
    kubectl("", "wait --for=condition=Established crd --all --timeout=120s");
  }

  @AfterAll
  static void stop() {
    if (cluster != null) {
      cluster.close();
    }
  }

  /** Leaves out the page about Flux, which {@link FluxIT} applies. */
  static Stream<CodeBlock> blocks() throws IOException {
    return CodeBlock.all().stream()
        .filter(block -> !block.page().endsWith(FluxIT.PAGE))
        .filter(block -> block.language().matches("ya?ml"));
  }

  @ParameterizedTest
  @MethodSource("blocks")
  void block_isValid(CodeBlock block) throws IOException {
    var first = Json.readAll(block.text()).get(0);
    if (first.path("resources").isArray()) {
      checkKustomization(block);
    } else if (Json.text(first, "kind").equals("Application")) {
      // This cluster lacks Argo CD's CRDs, so only the chart's values are checked.
      first.findValues("valuesObject").forEach(values -> checkValues(block, values));
    } else if (first.has("apiVersion") || first.has("kind")) {
      checkObjects(block);
    } else if (first.has("scrape_configs")) {
      checkScraping(first.at("/scrape_configs/0"));
    } else {
      // The chart rejects unknown values, so a block of any other kind fails here.
      checkValues(block, first);
    }
  }

  private void checkObjects(CodeBlock block) {
    var objects = Json.readAll(block.text());
    try {
      cluster
          .kubectlWithInput(block.text(), "apply", "--validate=strict", "-f", "-")
          .orThrow("applying " + block);
    } finally {
      // Pages reuse names, and each block must be complete by itself.
      var created =
          objects.stream()
              .filter(object -> !Json.text(object, "kind").equals("Namespace"))
              .map(Json::write)
              .collect(Collectors.joining("\n"));
      cluster.kubectlWithInput(created, "delete", "--wait=false", "-f", "-");
    }
  }

  private void checkKustomization(CodeBlock block) throws IOException {
    Files.createSymbolicLink(folder.resolve("herald"), Checkout.file(".").toAbsolutePath());
    Files.writeString(folder.resolve("kustomization.yaml"), block.text());
    cluster
        .kubectl("apply", "--dry-run=server", "-k", folder.toString())
        .orThrow("applying " + block);
  }

  private static void checkValues(CodeBlock block, JsonNode values) {
    helm.run(Json.write(values), "template", "herald", chart, "-n", "herald-system", "-f", "-")
        .orThrow("rendering the chart with " + block);
  }

  /** Prometheus does not run here, so this checks only that the job selects a speaker's port. */
  private static void checkScraping(JsonNode job) {
    var namespace = job.at("/kubernetes_sd_configs/0/namespaces/names/0").asText();
    var ports = kubectl("", "-n " + namespace + " get ds/speaker -o jsonpath={..ports[*].name}");
    assertThat(ports.split(" ")).contains(job.at("/relabel_configs/0/regex").asText());
  }

  private static String kubectl(String input, String command) {
    return cluster.kubectlWithInput(input, command.split(" ")).orThrow("kubectl " + command);
  }
}
