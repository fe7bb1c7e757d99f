package io.herald.lab.manifests;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.gson.JsonParser;
import com.typesafe.config.ConfigFactory;
import io.herald.lab.Checkout;
import io.kubernetes.client.common.KubernetesObject;
import io.kubernetes.client.openapi.models.V1ClusterRole;
import io.kubernetes.client.openapi.models.V1CustomResourceDefinition;
import io.kubernetes.client.openapi.models.V1DaemonSet;
import io.kubernetes.client.openapi.models.V1PodSpec;
import io.kubernetes.client.openapi.models.V1PolicyRule;
import io.kubernetes.client.openapi.models.V1Role;
import io.kubernetes.client.openapi.models.V1Volume;
import io.kubernetes.client.openapi.models.V1VolumeMount;
import io.kubernetes.client.util.Yaml;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ManifestsTest {
  /** The create verb cannot be restricted to a resource name. */
  private static final List<String> CREATE = List.of("create");

  /**
   * Returns the files whose objects have model classes in the client. These classes reject unknown
   * fields.
   */
  static Stream<Path> coreFiles() {
    return ManifestFiles.ofObjects().stream()
        .filter(
            file ->
                ManifestFiles.documents(file).stream()
                    .map(object -> object.get("apiVersion").asText())
                    .noneMatch(
                        version ->
                            version.startsWith("metallb.io/")
                                || version.startsWith("apiextensions.k8s.io/")));
  }

  @ParameterizedTest
  @MethodSource("coreFiles")
  void file_loadedByTheStrictClient_isAccepted(Path file) throws IOException {
    assertThat(Yaml.loadAll(file.toFile()))
        .isNotEmpty()
        .allSatisfy(
            object -> assertThat(((KubernetesObject) object).getMetadata().getName()).isNotEmpty());
  }

  static List<JsonNode> definitions() {
    return ManifestFiles.definitions();
  }

  /**
   * Uses JSON, because the client's YAML reader supports x-kubernetes-validations only in some
   * places.
   */
  @ParameterizedTest
  @MethodSource("definitions")
  void definition_loadedByTheStrictClient_isAccepted(JsonNode definition) throws IOException {
    V1CustomResourceDefinition.validateJsonElement(JsonParser.parseString(definition.toString()));
    assertThat(V1CustomResourceDefinition.fromJson(definition.toString()).getSpec().getGroup())
        .isEqualTo("metallb.io");
  }

  @Test
  void base_everyFile_isNamedInTheKustomization() {
    var base = ManifestFiles.ROOT.resolve("base");
    var listed =
        StreamSupport.stream(
                ManifestFiles.documents(base.resolve("kustomization.yaml"))
                    .get(0)
                    .get("resources")
                    .spliterator(),
                false)
            .map(JsonNode::asText)
            .map(base::resolve)
            .toList();
    assertThat(ManifestFiles.ofObjects())
        .filteredOn(file -> file.startsWith(base))
        .containsExactlyInAnyOrderElementsOf(listed);
  }

  /** Debian 12 has kubectl 1.20, which supports no other ways to change an object. */
  @ParameterizedTest
  @ValueSource(
      strings = {"base", "overlays/metallb-system", "uninstall", "keep-pools", "openshift"})
  void kustomization_isUnderstoodByKubectl120(String folder) {
    var kustomization =
        ManifestFiles.documents(ManifestFiles.ROOT.resolve(folder).resolve("kustomization.yaml"))
            .get(0);
    assertThat(kustomization.fieldNames())
        .toIterable()
        .isSubsetOf(
            "apiVersion", "kind", "namespace", "resources", "bases", "patchesJson6902", "images");
  }

  @Test
  void definitionsNamespaceAndDeadEndpointsPolicy_areNeverPrunedByGitOps() {
    assertThat(ManifestFiles.ofObjects().stream().flatMap(f -> ManifestFiles.documents(f).stream()))
        .filteredOn(
            object ->
                Set.of("CustomResourceDefinition", "Namespace")
                        .contains(object.get("kind").asText())
                    || (object.get("kind").asText().startsWith("ValidatingAdmissionPolicy")
                        && object.at("/metadata/name").asText().equals("herald-dead-endpoints")))
        .hasSizeGreaterThan(11)
        .allSatisfy(
            object -> {
              var annotations = object.at("/metadata/annotations");
              assertThat(annotations.path("argocd.argoproj.io/sync-options").asText())
                  .isEqualTo("Prune=false,Delete=false");
              assertThat(annotations.path("kustomize.toolkit.fluxcd.io/prune").asText())
                  .isEqualTo("disabled");
            });
  }

  /** Argo CD would wait for the speakers before such an object, and apply no revert meanwhile. */
  @Test
  void syncWaves_putNothingAfterTheDaemonSet() {
    assertThat(ManifestFiles.ofObjects().stream().flatMap(f -> ManifestFiles.documents(f).stream()))
        .allMatch(
            object ->
                object.at("/metadata/annotations/argocd.argoproj.io~1sync-wave").asInt() <= 0);
  }

  @Test
  void uninstall_listsEverythingExceptWhatThePoolsNeed() {
    assertThat(identities(List.of("uninstall/objects.yaml")))
        .containsExactlyInAnyOrderElementsOf(
            identities(
                ManifestFiles.ofObjects().stream()
                    .map(file -> ManifestFiles.ROOT.relativize(file).toString())
                    .filter(
                        file ->
                            file.startsWith("base/rbac")
                                || file.matches("base/[^/]*")
                                || file.startsWith("base/dead-endpoints/")
                                || file.startsWith("openshift/")
                                || file.equals("components/frr/daemonset.yaml")
                                || file.startsWith("components/bgp/role"))
                    .filter(file -> !file.equals("base/namespace.yaml"))
                    .toList()));
  }

  private static List<String> identities(List<String> files) {
    return files.stream()
        .flatMap(file -> ManifestFiles.documents(ManifestFiles.ROOT.resolve(file)).stream())
        .map(
            object ->
                "%s %s %s/%s"
                    .formatted(
                        object.get("apiVersion").asText(),
                        object.get("kind").asText(),
                        object.at("/metadata/namespace").asText(),
                        object.at("/metadata/name").asText()))
        .toList();
  }

  @Test
  void base_everyNamespacedObject_namesTheNamespace() throws IOException {
    for (Path file : ManifestFiles.ofObjects()) {
      for (JsonNode object : ManifestFiles.documents(file)) {
        var clusterWide =
            List.of(
                    "Namespace",
                    "CustomResourceDefinition",
                    "ClusterRole",
                    "ClusterRoleBinding",
                    "ValidatingAdmissionPolicy",
                    "ValidatingAdmissionPolicyBinding")
                .contains(object.get("kind").asText());
        assertThat(object.get("metadata").hasNonNull("namespace"))
            .as("%s in %s", object.get("kind"), file)
            .isNotEqualTo(clusterWide);
      }
    }
  }

  @Test
  void roles_everyRule_grantsNoWildcard_andNoSecretsExceptHeraldsOwn() throws IOException {
    var cluster = (V1ClusterRole) load("base/rbac/cluster-role.yaml");
    var namespaced = (V1Role) load("base/rbac/role.yaml");
    assertThat(Stream.concat(cluster.getRules().stream(), namespaced.getRules().stream()))
        .allSatisfy(
            (V1PolicyRule rule) -> {
              assertThat(rule.getVerbs()).doesNotContain("*");
              assertThat(rule.getResources()).doesNotContain("*");
              assertThat(rule.getApiGroups()).doesNotContain("*");
              if (rule.getResources().contains("secrets") && !rule.getVerbs().equals(CREATE)) {
                assertThat(rule.getResourceNames())
                    .isNotEmpty()
                    .isSubsetOf("herald-speakers", "herald-token", "herald-addresses");
              }
            });
  }

  /** Even with BGP, Secrets are only read by the names that BGPPeers specify, and never listed. */
  @Test
  void secrets_withBgp_mayOnlyBeReadByName() throws IOException {
    var rules = ((V1Role) load("components/bgp/role.yaml")).getRules();
    assertThat(rules)
        .filteredOn(rule -> rule.getResources().contains("secrets"))
        .singleElement()
        .satisfies(rule -> assertThat(rule.getVerbs()).containsExactly("get"));
  }

  /**
   * The chart omitted the Communities, and the log filled with "Failed to watch" (0.13.3 #1487).
   */
  @Test
  void bug1487_everyDefinedKind_mayBeListed() throws IOException {
    var listed =
        ((V1Role) load("base/rbac/role.yaml"))
            .getRules().stream()
                .filter(rule -> rule.getVerbs().contains("list"))
                .flatMap(rule -> rule.getResources().stream())
                .toList();
    assertThat(ManifestFiles.definitions())
        .extracting(definition -> definition.at("/spec/names/plural").asText())
        .isSubsetOf(listed);
  }

  /** The only ConfigMap that speakers can read is the configuration. */
  @Test
  void roles_configMaps_allowOnlyTheConfiguration() throws IOException {
    var namespaced = (V1Role) load("base/rbac/role.yaml");
    assertThat(namespaced.getRules())
        .filteredOn(rule -> rule.getResources().contains("configmaps"))
        .singleElement()
        .satisfies(rule -> assertThat(rule.getResourceNames()).containsExactly("config"));
  }

  @Test
  void extras_withBgp_areTheOnlyOtherConfigMap() throws IOException {
    assertThat(((V1Role) load("components/bgp/role.yaml")).getRules())
        .filteredOn(rule -> rule.getResources().contains("configmaps"))
        .singleElement()
        .satisfies(
            rule -> {
              assertThat(rule.getResourceNames()).containsExactly("bgpextras");
              assertThat(rule.getVerbs()).containsExactly("get");
            });
  }

  /**
   * A missing parameter would block all writes, including those of cloud controllers and kubelets.
   * For a built-in kind, the API server also keeps a stale parameter when a policy is recreated.
   */
  @Test
  void policies_withAParameter_allowRequestsIfItIsMissingOrStale() {
    var objects =
        ManifestFiles.ofObjects().stream()
            .flatMap(file -> ManifestFiles.documents(file).stream())
            .toList();
    assertThat(objects)
        .filteredOn(object -> object.at("/spec").has("paramKind"))
        .isNotEmpty()
        .allSatisfy(
            policy -> {
              assertThat(policy.at("/spec/failurePolicy").asText()).isEqualTo("Ignore");
              assertThat(policy.at("/spec/paramKind/apiVersion").asText())
                  .startsWith("metallb.io/");
            });
    assertThat(objects)
        .filteredOn(object -> object.at("/spec").has("paramRef"))
        .isNotEmpty()
        .allSatisfy(
            binding ->
                assertThat(binding.at("/spec/paramRef/parameterNotFoundAction").asText())
                    .isEqualTo("Allow"));
  }

  /** The base has no controller, webhook, NetworkPolicy or Secret. */
  @Test
  void base_objects_haveOnlyTheExpectedKinds() {
    assertThat(
            ManifestFiles.ofObjects().stream()
                .filter(file -> file.startsWith(ManifestFiles.ROOT.resolve("base")))
                .flatMap(file -> ManifestFiles.documents(file).stream())
                .map(object -> object.get("kind").asText())
                .distinct())
        .containsExactlyInAnyOrder(
            "Namespace",
            "CustomResourceDefinition",
            "ServiceAccount",
            "ClusterRole",
            "ClusterRoleBinding",
            "Role",
            "RoleBinding",
            "ValidatingAdmissionPolicy",
            "ValidatingAdmissionPolicyBinding",
            "Service",
            "DaemonSet");
  }

  @Test
  void daemonSet_labels_areHeraldsAndNotMetalLbs() throws IOException {
    var daemonSet = (V1DaemonSet) load("base/daemonset.yaml");
    var labels =
        Map.of("app.kubernetes.io/name", "herald", "app.kubernetes.io/component", "speaker");
    assertThat(daemonSet.getMetadata().getName()).isEqualTo("speaker");
    assertThat(daemonSet.getSpec().getSelector().getMatchLabels()).isEqualTo(labels);
    assertThat(daemonSet.getSpec().getTemplate().getMetadata().getLabels()).isEqualTo(labels);
  }

  @Test
  void daemonSet_pod_hasTimeToHandOverAndStaysOnAnUnreachableNode() throws IOException {
    var pod = ((V1DaemonSet) load("base/daemonset.yaml")).getSpec().getTemplate().getSpec();
    // The last speaker waits for three quarters of this timeout, and on busy nodes the next speaker
    // can take 100 s.
    var leaveTimeout =
        ConfigFactory.parseFile(
                Checkout.file("speaker/src/main/resources/herald-settings.conf").toFile())
            .getDuration("herald.cluster.leave-timeout");
    assertThat(leaveTimeout.toSeconds())
        .isGreaterThanOrEqualTo(160)
        .isLessThan(pod.getTerminationGracePeriodSeconds());
    assertThat(pod.getContainers().get(0).getLivenessProbe().getTerminationGracePeriodSeconds())
        .as("for a speaker that hangs")
        .isEqualTo(30);
    assertThat(pod.getTolerations())
        .extracting(toleration -> toleration.getKey() + " " + toleration.getEffect())
        .containsExactlyInAnyOrder(
            "node-role.kubernetes.io/control-plane NoSchedule",
            "node-role.kubernetes.io/master NoSchedule",
            "node.kubernetes.io/not-ready NoExecute",
            "node.kubernetes.io/unreachable NoExecute");
  }

  @Test
  void daemonSet_container_hasOnlyTheCapabilityToOpenRawSockets() throws IOException {
    var pod = ((V1DaemonSet) load("base/daemonset.yaml")).getSpec().getTemplate().getSpec();
    var container = pod.getContainers().get(0);
    var security = Objects.requireNonNull(container.getSecurityContext());
    assertThat(security.getCapabilities().getAdd()).containsExactly("NET_RAW");
    assertThat(security.getCapabilities().getDrop()).containsExactly("ALL");
    assertThat(security.getReadOnlyRootFilesystem()).isTrue();
    assertThat(security.getAllowPrivilegeEscalation()).isFalse();
    assertThat(container.getVolumeMounts())
        .filteredOn(mount -> !Boolean.TRUE.equals(mount.getReadOnly()))
        .extracting(V1VolumeMount::getMountPath)
        .containsExactlyInAnyOrder("/tmp", "/run/herald");
    assertThat(pod.getHostNetwork()).isTrue();
  }

  @Test
  void daemonSet_container_canRestartWithoutTheApiServer() throws IOException {
    var pod = ((V1DaemonSet) load("base/daemonset.yaml")).getSpec().getTemplate().getSpec();
    var container = pod.getContainers().get(0);
    assertThat(container.getEnv())
        .filteredOn(variable -> variable.getName().equals("HERALD_CLUSTER_STATE_FOLDER"))
        .singleElement()
        .satisfies(
            folder ->
                assertThat(volumeAt(folder.getValue(), pod).getEmptyDir().getMedium())
                    .isEqualTo("Memory"));
    assertThat(container.getEnvFrom())
        .extracting(source -> source.getConfigMapRef().getName())
        .as("the kubelet forgets a ConfigMap that is no mounted volume")
        .containsExactly(volumeAt("/run/herald-settings", pod).getConfigMap().getName());
  }

  private static V1Volume volumeAt(String path, V1PodSpec pod) {
    return pod.getContainers().get(0).getVolumeMounts().stream()
        .filter(mount -> mount.getMountPath().equals(path))
        .flatMap(
            mount -> pod.getVolumes().stream().filter(v -> v.getName().equals(mount.getName())))
        .findFirst()
        .orElseThrow();
  }

  private static Object load(String file) throws IOException {
    return Yaml.load(ManifestFiles.ROOT.resolve(file).toFile());
  }
}
