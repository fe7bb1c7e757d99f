package io.herald.commands;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import io.herald.commands.FakeCluster.Answer;
import io.herald.commands.access.ClusterAccess;
import io.herald.commands.client.ManagingTool;
import io.herald.kubernetes.client.Kubeconfig;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("io")
class ManagingToolTest {
  private static final Map<String, String> ANNOTATIONS =
      Map.of(
          "helm", "meta.helm.sh/release-name: lb",
          "argo", "argocd.argoproj.io/tracking-id: 'lb:apps/DaemonSet:herald-system/speaker'",
          "argo-team",
              "argocd.argoproj.io/tracking-id: 'team_lb:apps/DaemonSet:herald-system/speaker'",
          "marker", "herald.io/bin-install: base");
  private static final Map<String, String> LABELS =
      Map.of(
          "flux", "helm.toolkit.fluxcd.io/name: lb, helm.toolkit.fluxcd.io/namespace: ops",
          "kustomize",
              "kustomize.toolkit.fluxcd.io/name: lb, kustomize.toolkit.fluxcd.io/namespace: ops",
          "argo-label", "argocd.argoproj.io/instance: lb",
          "instance", "app.kubernetes.io/instance: lb");

  @TempDir private Path folder;

  @ParameterizedTest
  @CsvSource({
    // The DaemonSet's metadata, what the cluster has, and the result.
    "none,             none,                      MANIFESTS,          '',            true",
    "marker,           none,                      INSTALLER,          '',            true",
    "helm,             secrets/herald-system,     HELM,               herald-system, true",
    "helm,             secrets/ops,               HELM,               ops,           true",
    "helm,             configmaps/ops,            HELM,               ops,           true",
    "helm,             secrets/other-chart,       MANIFESTS,          '',            true",
    "helm,             !secrets,                  HELM,               herald-system, false",
    "helm marker,      none,                      INSTALLER,          '',            true",
    "helm flux,        apis helmreleases/ops,     FLUX_HELM_RELEASE,  ops,           true",
    "helm flux,        secrets/ops,               FLUX_HELM_RELEASE,  ops,           false",
    "helm flux,        apis secrets/ops,          HELM,               ops,           true",
    "helm flux,        none,                      MANIFESTS,          '',            true",
    "kustomize marker, apis kustomizations/ops,   FLUX_KUSTOMIZATION, ops,           true",
    "kustomize,        apis kustomizations/team,  MANIFESTS,          '',            true",
    "kustomize,        apis !kustomizations,      FLUX_KUSTOMIZATION, ops,           false",
    "kustomize,        none,                      FLUX_KUSTOMIZATION, ops,           false",
    "argo,             apis applications/ops,     ARGO_CD,            ops,           true",
    "argo,             apis,                      MANIFESTS,          '',            true",
    "argo,             none,                      ARGO_CD,            '',            false",
    "argo-team,        apis applications/team,    ARGO_CD,            team,          true",
    "argo-team,        apis applications/ops,     MANIFESTS,          '',            true",
    "argo-label,       none,                      ARGO_CD,            '',            false",
    "argo helm,        secrets/herald-system,     HELM,               herald-system, true",
    "instance,         apis applications/ops,     ARGO_CD,            ops,           true",
    "instance,         apis applications/remote,  MANIFESTS,          '',            true",
    "instance helm,    apis applications/remote secrets/ops, HELM,    ops,           true",
    "argo,             apis applications/remote,  ARGO_CD,            remote,        false",
    "instance,         none,                      MANIFESTS,          '',            true",
  })
  void metadata_counts_unlessItsObjectIsKnownToBeGone(
      String marks, String contents, ManagingTool.Kind kind, String namespace, boolean confirmed)
      throws IOException {
    assertThat(find(marks, contents, false))
        .returns(kind, ManagingTool::kind)
        .returns(namespace, ManagingTool::namespace)
        .returns(confirmed, ManagingTool::confirmed);
  }

  @ParameterizedTest
  @CsvSource({
    "helm,        secrets/herald-system, HELM,      false",
    "helm marker, secrets/herald-system, HELM,      true",
    "helm marker, none,                  INSTALLER, true",
  })
  void advice_readsHelmsRecords_onlyIfTheInstallerHasMarkedTheDaemonSetToo(
      String marks, String contents, ManagingTool.Kind kind, boolean confirmed) throws IOException {
    assertThat(find(marks, contents, true))
        .returns(kind, ManagingTool::kind)
        .returns(confirmed, ManagingTool::confirmed);
  }

  private ManagingTool find(String marks, String contents, boolean forAdvice) throws IOException {
    try (FakeCluster cluster = new FakeCluster((pod, token) -> new Answer(404, "{}"))) {
      for (String item : contents.split(" ", -1)) {
        add(cluster, item);
      }
      cluster.put(
          "daemonsets/speaker",
          "metadata: {namespace: herald-system, annotations: {%s}, labels: {%s}}"
              .formatted(select(marks, ANNOTATIONS), select(marks, LABELS)));
      Path file = Path.of(cluster.option(folder).replace("--kubeconfig=", ""));
      try (ClusterAccess access = ClusterAccess.open(Kubeconfig.at(file))) {
        JsonObject daemonSet = cluster.get("daemonsets/speaker");
        return forAdvice
            ? ManagingTool.forAdvice(access, daemonSet)
            : ManagingTool.of(access, daemonSet);
      }
    }
  }

  private static String select(String marks, Map<String, String> entries) {
    return Stream.of(marks.split(" ", -1))
        .filter(entries::containsKey)
        .map(entries::get)
        .collect(Collectors.joining(", "));
  }

  /** Adds the tools' APIs, denies a !RESOURCE, or adds the object lb as RESOURCE/NAMESPACE. */
  private static void add(FakeCluster cluster, String item) throws IOException {
    if (item.equals("apis")) {
      for (String group :
          new String[] {"helm.toolkit.fluxcd.io", "kustomize.toolkit.fluxcd.io", "argoproj.io"}) {
        cluster.put("/apis/" + group, "preferredVersion: {groupVersion: %s/v1}".formatted(group));
      }
    } else if (item.startsWith("!")) {
      cluster.forbid(item.substring(1));
    } else if (item.contains("/")) {
      String[] parts = item.split("/", -1);
      ByteArrayOutputStream release = new ByteArrayOutputStream();
      try (OutputStream zip = new GZIPOutputStream(release)) {
        String variable = parts[1].equals("other-chart") ? "PORT" : "HERALD_NODE_NAME";
        zip.write("{\"manifest\": \"- name: %s\"}".formatted(variable).getBytes(UTF_8));
      }
      byte[] data = Base64.getEncoder().encode(release.toByteArray());
      String text =
          new String(parts[0].equals("secrets") ? Base64.getEncoder().encode(data) : data, UTF_8);
      String server = parts[1].equals("remote") ? "edge.example" : "kubernetes.default.svc";
      cluster.put(
          parts[0] + "/lb",
          "{metadata: {name: lb, namespace: %s}, data: {release: '%s'}, spec: {destination: {server: 'https://%s'}}}"
              .formatted(parts[1], text, server));
    }
  }
}
