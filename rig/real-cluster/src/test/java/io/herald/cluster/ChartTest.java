package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.herald.lab.Checkout;
import io.herald.lab.Kubectl;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.network.ProgramResult;
import io.herald.model.testing.Prerequisites;
import io.herald.speaker.settings.SettingsException;
import io.herald.speaker.settings.SettingsLoader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.aggregator.ArgumentsAccessor;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how Helm renders the chart, without a cluster. */
@Tag("io")
@Tag("tools")
final class ChartTest {
  private static final String FOLDER = Checkout.file("rig/real-cluster/target").toString();
  private static final String FILE = FOLDER + "/herald-0.9.0.tgz";
  private static Kubectl helm;

  @BeforeAll
  static void makeChart() {
    var found = Chart.helm(Checkout.file("rig/real-cluster/target/no-kubeconfig"));
    Prerequisites.require(found.isPresent(), Chart.MISSING);
    helm = found.orElseThrow();
    var made = Chart.script("chart", "--to", FOLDER);
    Prerequisites.require(made.exit() != 69, made.output());
    made.orThrow("bin/chart");
  }

  private static ProgramResult template(String options) {
    var arguments = new ArrayList<>(List.of("template", "herald", FILE, "-n", "herald-system"));
    Stream.of(options.split(" ")).filter(word -> !word.isEmpty()).forEach(arguments::add);
    return helm.run("", arguments.toArray(String[]::new));
  }

  private static List<ObjectNode> objects(String options) {
    return Json.readAll(template(options).orThrow("helm template"));
  }

  private static List<ObjectNode> kustomize(String... arguments) {
    var kubectl = Programs.installed().map(folder -> folder + "/kubectl").orElse("kubectl");
    var command = Stream.concat(Stream.of("kustomize"), Stream.of(arguments));
    return Json.readAll(
        new Kubectl(kubectl, Checkout.file("rig/real-cluster/target/no-kubeconfig"))
            .run("", command.toArray(String[]::new))
            .orThrow("kubectl kustomize"));
  }

  private static JsonNode find(List<ObjectNode> objects, String kind) {
    return objects.stream()
        .filter(object -> Json.text(object, "kind").equals(kind) && !isFrr(object))
        .findFirst()
        .orElseThrow(() -> new AssertionError("no " + kind));
  }

  private static boolean isFrr(JsonNode object) {
    return object.at("/metadata/name").asText().equals("herald-frr");
  }

  private static JsonNode frrPod(String options) {
    return objects("--set speaker.frr.enabled=true " + options).stream()
        .filter(ChartTest::isFrr)
        .findFirst()
        .orElseThrow()
        .at("/spec/template");
  }

  @Test
  void frrPods_areNotReplacedForTheSpeakersSake() {
    assertThat(
            frrPod(
                "--set speaker.image.tag=9.9.9,speaker.logLevel=debug,speaker.spread.enabled=true"
                    + " --set speaker.labels.version=nine,speaker.podAnnotations.checksum=abc"
                    + " --set speaker.resources.limits.memory=1Gi"))
        .isEqualTo(frrPod(""));
  }

  @ParameterizedTest
  @CsvSource({
    "speaker.frr.image.tag=1.2.3, initContainers/0/image, herald-frr:1.2.3",
    "speaker.frr.image.tag=1.2.3, containers/3/image, herald-frr:1.2.3",
    "speaker.nodeSelector.role=edge, nodeSelector/role, edge",
    "speaker.tolerations[0].key=edge, tolerations/4/key, edge",
    "speaker.affinity.nodeAffinity.x=edge, affinity/nodeAffinity/x, edge",
    "speaker.serviceAccount.name=other, serviceAccountName, other",
    "imagePullSecrets[0].name=key, imagePullSecrets/0/name, key"
  })
  void frrPods_getTheirImage_andRunWhereTheSpeakersDo(String value, String place, String expected) {
    assertThat(frrPod("--set " + value).at("/spec/" + place).asText()).isEqualTo(expected);
  }

  @Test
  void chart_passesStrictHelmLint() {
    helm.run("", "lint", "--strict", FILE).orThrow("helm lint");
  }

  @ParameterizedTest
  @CsvSource({
    "'', overlays/node-rules",
    "--set speaker.nodeRules.enabled=false, base",
    "--set speaker.frr.enabled=true, overlays/bgp-node-rules",
    "--set speaker.frr.enabled=true --set speaker.nodeRules.enabled=false, overlays/bgp",
    "--set speaker.frr.enabled=true --set speaker.frr.onNode=true, overlays/bgp-frr-on-node-node-rules",
    "--set speaker.nodeRules.enabled=true, overlays/node-rules",
    "--set speaker.nodeRules.enabled=true --set speaker.frr.enabled=true, overlays/bgp-node-rules",
    "--set speaker.nodeRules.enabled=true --set speaker.spread.enabled=true, overlays/spread",
    "--set speaker.spread.enabled=true, overlays/spread",
    "--set speaker.spread.enabled=true --set speaker.frr.enabled=true, overlays/bgp-spread",
    "--set speaker.spread.enabled=true --set speaker.frr.enabled=true --set speaker.frr.onNode=true, overlays/bgp-frr-on-node-spread"
  })
  void objects_withDefaultValues_matchTheKustomization(String options, String overlay) {
    var expected = kustomize(Checkout.file("manifests/" + overlay).toString());
    expected.removeIf(object -> Json.text(object, "kind").equals("Namespace"));
    for (var object : expected) {
      if (Json.text(object, "kind")
          .matches("CustomResourceDefinition|ValidatingAdmissionPolicy.*")) {
        Json.child(object, "metadata", "annotations").put("helm.sh/resource-policy", "keep");
      } else if (Json.text(object, "kind").equals("DaemonSet") && !isFrr(object)) {
        Json.child(object, "metadata", "annotations").put("herald.io/chart-dhcp", "disabled");
        // The chart annotates the pods only with prometheus.scrapeAnnotations.
        var pod = Json.child(object, "spec", "template", "metadata");
        assertThat(pod.remove("annotations").path("prometheus.io/port").asText()).isEqualTo("8558");
      }
    }

    // The chart knows the speakers' namespace, so its policy restricts no other account.
    var rendered =
        template(options).orThrow("helm template").replace(":herald-system:speaker", ":speaker");
    assertThat(Json.readAll(rendered)).containsExactlyInAnyOrderElementsOf(expected);
  }

  @ParameterizedTest
  @CsvSource({
    "spread, base, NET_RAW",
    "bgp-spread, overlays/bgp, NET_RAW",
    "bgp-frr-on-node-spread, overlays/bgp-frr-on-node, NET_RAW DAC_OVERRIDE",
    "metallb-system-spread, overlays/metallb-system, NET_RAW",
    "metallb-system-node-rules, overlays/metallb-system, NET_RAW",
    "metallb-system-bgp-node-rules, overlays/metallb-system-bgp, NET_RAW"
  })
  void spreadOrNodeRulesOverlay_addsOnlyNetAdminAndTheSetting(
      String overlay, String base, String capabilities) {
    var expected = kustomize(Checkout.file("manifests/" + base).toString());
    var speaker = find(expected, "DaemonSet").at("/spec/template/spec/containers/0");
    var granted = (ArrayNode) speaker.at("/securityContext/capabilities/add");
    assertThat(Json.texts(granted)).containsExactly(capabilities.split(" "));
    granted.add("NET_ADMIN");
    ((ArrayNode) speaker.get("env"))
        .addObject()
        .put(
            "name",
            overlay.endsWith("spread") ? "HERALD_SPREAD_ENABLED" : "HERALD_NODE_RULES_ENABLED")
        .put("value", "true");

    assertThat(kustomize(Checkout.file("manifests/overlays/" + overlay).toString()))
        .isEqualTo(expected);
  }

  private static boolean isAboutDeadEndpoints(JsonNode object) {
    return object.at("/metadata/name").asText().equals("herald-dead-endpoints");
  }

  private static String annotation(JsonNode object, String name) {
    return object.at("/metadata/annotations").path(name).asText("-");
  }

  /**
   * Flux refuses an object that is rendered twice. Argo CD applies no revert while a later hook or
   * sync wave waits for the speakers. ChartLifecycleIT covers a Helm that is connected.
   */
  @ParameterizedTest
  @ValueSource(strings = {"", "--is-upgrade", "--set dhcp.enabled=true,speaker.frr.enabled=true"})
  void objects_areRenderedOnce_andNoneWaitsForTheDaemonSet(String options) {
    var objects = objects(options);

    assertThat(objects)
        .extracting(object -> Json.text(object, "kind") + object.at("/metadata/name"))
        .doesNotHaveDuplicates();
    for (var object : objects) {
      assertThat(annotation(object, "argocd.argoproj.io/sync-wave")).startsWith("-");
      if (annotation(object, "helm.sh/hook").contains("post-")) {
        assertThat(annotation(object, "argocd.argoproj.io/hook")).isEqualTo("Sync");
        assertThat(annotation(object, "argocd.argoproj.io/sync-wave")).isEqualTo("-1");
      }
    }
  }

  /** Argo CD passes the cluster's API versions, and would replace a hook at each sync. */
  @Test
  void dhcpPool_onceItsCrdExists_isAnOrdinaryObjectThatIsNeverPruned() {
    var pool =
        find(
            objects("--set dhcp.enabled=true -a metallb.io/v1beta1/IPAddressPool"),
            "IPAddressPool");

    assertThat(pool.at("/metadata/annotations").toString())
        .doesNotContain("hook")
        .contains("Prune=false,Delete=false");
  }

  /** A tool that prunes deletes the permission, and keeps the policy. */
  @Test
  void deadEndpoints_rendered_neverLeaveThePermissionWithoutThePolicy() {
    var objects =
        objects("-n other --set speaker.serviceAccount.name=mine").stream()
            .filter(ChartTest::isAboutDeadEndpoints)
            .toList();
    assertThat(objects)
        .extracting(
            object ->
                Json.text(object, "kind")
                    + " "
                    + annotation(object, "argocd.argoproj.io/sync-wave"))
        .containsExactlyInAnyOrder(
            "ValidatingAdmissionPolicy -2",
            "ValidatingAdmissionPolicyBinding -2",
            "ClusterRole -1",
            "ClusterRoleBinding -1");

    assertThat(find(objects, "ClusterRole").at("/metadata/annotations")).hasSize(1);
    for (var kind : List.of("ValidatingAdmissionPolicy", "ValidatingAdmissionPolicyBinding")) {
      assertThat(find(objects, kind).at("/metadata/annotations").toString())
          .contains(
              "\"helm.sh/resource-policy\":\"keep\"",
              "\"argocd.argoproj.io/sync-options\":\"Prune=false,Delete=false\"",
              "\"kustomize.toolkit.fluxcd.io/prune\":\"disabled\"");
    }
    assertThat(find(objects, "ValidatingAdmissionPolicy").at("/spec/matchConditions/0").toString())
        .contains("':other:mine'");
    assertThat(find(objects, "ClusterRoleBinding").at("/subjects/0").toString())
        .contains("\"mine\"", "\"other\"");
  }

  /** Kustomize refuses an object that is rendered twice. */
  @Test
  void chart_throughKustomize_hasTheObjectsOfHelmTemplate(@TempDir Path folder) throws IOException {
    Assumptions.assumeTrue(Chart.HELM == 3, "kubectl's kustomize passes a flag that Helm 4 lacks");
    var charts = Files.createDirectory(folder.resolve("charts"));
    Chart.run("tar", "-C", charts.toString(), "-xf", FILE).orThrow("tar");
    Files.writeString(
        folder.resolve("kustomization.yaml"),
        "helmCharts: [{name: herald, releaseName: herald, namespace: herald-system}]");

    assertThat(kustomize("--enable-helm", "--helm-command=" + helm.program(), folder.toString()))
        .containsExactlyInAnyOrderElementsOf(objects(""))
        .doesNotHaveDuplicates();
  }

  @ParameterizedTest
  @CsvSource({
    "--kube-version 1.29.4, requires kubeVersion",
    "--set speaker.resources.limits.memory=100Mi --set speaker.resources.requests.memory=50Mi, no speaker can start"
  })
  void installationThatCannotWork_isRefused(String options, String reason) {
    var result = template(options);
    assertThat(result.succeeded()).isFalse();
    assertThat(result.output()).contains(reason);
  }

  @Test
  void deadEndpoints_disabled_areOmittedWithTheSetting() {
    var objects = objects("--set withdrawDeadEndpoints=false");
    assertThat(objects).noneMatch(ChartTest::isAboutDeadEndpoints);
    assertThat(find(objects, "ConfigMap").at("/data").toString())
        .isEqualTo("{\"HERALD_KUBERNETES_WITHDRAW_DEAD_ENDPOINTS\":\"false\"}");
  }

  @ParameterizedTest(name = "{0}: {2}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      speaker.image.repository=r.example:5000/herald | DaemonSet | containers/0/image | "r.example:5000/herald:0.9.0"
      speaker.image.tag=1.2.3 | DaemonSet | containers/0/image | "herald:1.2.3"
      speaker.image.pullPolicy=Always | DaemonSet | containers/0/imagePullPolicy | "Always"
      speaker.resources.limits.memory=1Gi | DaemonSet | containers/0/resources | {"limits":{"memory":"1Gi"},"requests":{"cpu":"200m","memory":"160Mi"}}
      speaker.nodeSelector.edge= | DaemonSet | nodeSelector | {"edge":"","kubernetes.io/os":"linux"}
      speaker.tolerations[0].operator=Exists | DaemonSet | tolerations/4 | {"operator":"Exists"}
      speaker.tolerateMaster=false | DaemonSet | tolerations/0/key | "node.kubernetes.io/not-ready"
      speaker.affinity.podAffinity.x=1 | DaemonSet | affinity/podAffinity | {"x":1}
      speaker.priorityClassName=low | DaemonSet | priorityClassName | "low"
      speaker.serviceAccount.name=other | DaemonSet | serviceAccountName | "other"
      speaker.serviceAccount.name=other | ServiceAccount | /metadata/name | "other"
      speaker.serviceAccount.name=other | ClusterRoleBinding | /subjects/0/name | "other"
      speaker.labels.team=net | DaemonSet | /spec/template/metadata/labels/team | "net"
      speaker.podAnnotations.team=net | DaemonSet | /spec/template/metadata/annotations | {"team":"net"}
      speaker.updateStrategy.rollingUpdate.maxUnavailable=3 | DaemonSet | /spec/updateStrategy | {"type":"RollingUpdate","rollingUpdate":{"maxUnavailable":3}}
      speaker.updateStrategy.rollingUpdate.maxUnavailable=10% | DaemonSet | /spec/updateStrategy/rollingUpdate | {"maxUnavailable":"10%"}
      speaker.updateStrategy.type=OnDelete | DaemonSet | /spec/updateStrategy | {"type":"OnDelete"}
      speaker.readinessProbe.enabled=true,speaker.readinessProbe.timeoutSeconds=9 | DaemonSet | containers/0/readinessProbe | {"httpGet":{"path":"/ready","port":"management"},"periodSeconds":4,"timeoutSeconds":9,"failureThreshold":4}
      speaker.runtimeClassName=crun | DaemonSet | runtimeClassName | "crun"
      speaker.securityContext.fsGroup=7 | DaemonSet | securityContext | {"fsGroup":7}
      speaker.extraContainers[0].name=more,speaker.extraContainers[0].image=a | DaemonSet | containers/1 | {"name":"more","image":"a"}
      speaker.image.repository=r:5000/h,speaker.image.tag=1@sha256:ab | DaemonSet | containers/0/image | "r:5000/h:1@sha256:ab"
      speaker.serviceAccount.annotations.team=net | ServiceAccount | /metadata/annotations | {"team":"net"}
      speaker.memberlist.mlBindPort=17946 | ConfigMap | /data | {"HERALD_NETWORK_MESH_PORT":"17946"}
      imagePullSecrets[0].name=key | DaemonSet | imagePullSecrets | [{"name":"key"}]
      loadBalancerClass=lan | ConfigMap | /data | {"HERALD_SERVICES_LOAD_BALANCER_CLASS":"lan"}
      speaker.logLevel=debug | ConfigMap | /data | {"HERALD_LOG_LEVEL":"debug"}
      speaker.ignoreExcludeLB=true | ConfigMap | /data | {"HERALD_SERVICES_IGNORE_EXCLUDE_LABEL":"true"}
      prometheus.metricsPort=7472 | ConfigMap | /data | {"HERALD_METRICS_PORT":"7472"}
      settings.HERALD_NETWORK_PROMISCUOUS=true | ConfigMap | /data | {"HERALD_NETWORK_PROMISCUOUS":"true"}
      settings.HERALD_NETWORK_MANAGEMENT_PORT=18558 | DaemonSet | containers/0/ports/0/containerPort | 18558
      settings.HERALD_NETWORK_MESH_PORT=17946 | DaemonSet | containers/0/ports/2/containerPort | 17946
      prometheus.scrapeAnnotations=true | DaemonSet | /spec/template/metadata/annotations | {"prometheus.io/port":"8558","prometheus.io/scrape":"true"}
      prometheus.scrapeAnnotations=true,prometheus.metricsPort=7472 | DaemonSet | /spec/template/metadata/annotations/prometheus.io~1port | "7472"
      prometheus.podMonitor.enabled=true | PodMonitor | /spec/podMetricsEndpoints | [{"authorization":{"credentials":{"key":"token","name":"herald-token"}},"path":"/metrics","port":"management","scheme":"https","tlsConfig":{"insecureSkipVerify":true}}]
      prometheus.podMonitor.enabled=true,prometheus.podMonitor.interval=5s | PodMonitor | /spec/podMetricsEndpoints/0/interval | "5s"
      prometheus.serviceMonitor.enabled=true | ServiceMonitor | /spec/endpoints | [{"authorization":{"credentials":{"key":"token","name":"herald-token"}},"path":"/metrics","port":"management","scheme":"https","tlsConfig":{"insecureSkipVerify":true}}]
      prometheus.prometheusRule.enabled=true | PrometheusRule | /spec/groups/0/name | "herald"
      """)
  void value_whenSet_isRenderedInTheRightField(
      String value, String kind, String place, String expected) {
    var pointer = place.startsWith("/") ? place : "/spec/template/spec/" + place;
    var found = find(objects("--set crds.enabled=false," + value), kind).at(pointer);
    assertThat(found).isEqualTo(Json.read("{v: " + expected + "}").get("v"));
  }

  @Test
  void openShift_letsTheSpeakersUseThePrivilegedScc() {
    var options = "-n other --set crds.enabled=false,speaker.serviceAccount.name=mine";
    var added = new ArrayList<>(objects(options + " --api-versions security.openshift.io/v1"));
    added.removeAll(objects(options));

    assertThat(added).hasSize(1);
    var binding = find(added, "RoleBinding");
    assertThat(binding.at("/roleRef/name").asText()).isEqualTo("system:openshift:scc:privileged");
    assertThat(binding.at("/metadata/namespace").asText()).isEqualTo("other");
    assertThat(binding.at("/subjects/0").toString()).contains("\"mine\"", "\"other\"");
  }

  /** The FRR image is not rebuilt for each version. */
  @Test
  void builtChart_referencesTheBuiltImage() throws IOException {
    var base = Checkout.file(TestCluster.BASE).resolve("daemonset.yaml");
    Prerequisites.require(Files.exists(base), "run bin/image first");
    var file = Chart.script("chart", "--built", "--to", FOLDER).orThrow("bin/chart").strip();
    var made =
        Json.readAll(
            helm.run("", "template", "herald", file, "--set", "speaker.frr.enabled=true")
                .orThrow("helm template"));

    var images =
        made.stream().flatMap(object -> object.findValuesAsText("image").stream()).toList();
    var built = Json.YAML.readTree(base.toFile()).findValuesAsText("image").get(0);
    assertThat(built).startsWith("herald:0.9.0-");
    assertThat(images).containsOnly(built, "herald-frr:10.3-1");
    assertThat(file).endsWith("/" + built.replace(':', '-') + ".tgz");
  }

  /** A setting that names an object is useless without permission to access that object. */
  @Test
  void objectNames_changedBySettings_areUpdatedInTheRole() {
    var role =
        find(
            objects(
                "--set settings.HERALD_SERVICES_CONFIG_MAP=metallb"
                    + " --set settings.HERALD_ALLOCATOR_LEASE_NAME=ours"),
            "Role");
    assertThat(role.path("rules").findValues("resourceNames").stream().map(JsonNode::toString))
        .contains("[\"metallb\"]", "[\"ours\"]")
        .doesNotContain("[\"config\"]", "[\"herald-allocator\"]");
  }

  @Test
  void namespace_whenSet_isUsedEverywhere() {
    // YAML would read this name as a number. If an option is given twice, the last one applies.
    assertThat(template("-n 123").orThrow("helm template"))
        .contains("namespace: \"123\"")
        .doesNotContain("namespace: herald-system", "namespace: 123");
  }

  @Test
  void settings_changed_restartTheSpeakers() {
    var pod = "/spec/template/metadata/annotations/checksum~1settings";
    var first = find(objects("--set speaker.logLevel=debug"), "DaemonSet").at(pod);
    var second = find(objects("--set speaker.logLevel=warn"), "DaemonSet").at(pod);
    assertThat(first.asText()).isNotEmpty().isNotEqualTo(second.asText());
  }

  @ParameterizedTest
  @CsvSource({
    "crds.enabled=false, CustomResourceDefinition",
    "rbac.create=false, Role",
    "rbac.create=false, ClusterRoleBinding",
    "speaker.serviceAccount.create=false, ServiceAccount"
  })
  void kind_disabled_isOmitted(String value, String kind) {
    assertThat(objects("--set " + value))
        .isNotEmpty()
        .noneMatch(object -> Json.text(object, "kind").equals(kind));
  }

  @ParameterizedTest
  @CsvSource({
    "speaker.resorces.limits.memory=1Gi, resorces",
    "speaker.memberlist.enabeld=false, enabeld",
    "speaker.enabled=false, speaker.enabled is false",
    "configInline.peers=none, configInline is not supported",
    "speaker.updateStrategy.rollingUpdate.maxSurge=1, maxSurge",
    "speaker.updateStrategy.rollingUpdate.maxUnavailable=0, maxUnavailable",
    "speaker.resources.limits.memory=100Mi, 'limits.memory is 100Mi, less than the request of 160Mi: set it to 320Mi'",
    "speaker.resources.limits.cpu=0.1, 'limits.cpu is 0.1, less than the request of 200m: remove the limit'",
    "speaker.logLevel=loud, /speaker/logLevel",
    "frrk8s.enabled=true, set speaker.frr.enabled=true for BGP",
    "settings.HERALD_LOG_LEVLE=debug, HERALD_LOG_LEVLE",
    "settings.HERALD_NODE_NAME=a, settings.HERALD_NODE_NAME has no effect",
    "'speaker.logLevel=debug,settings.HERALD_LOG_LEVEL=warn', speaker.logLevel and settings.HERALD_LOG_LEVEL",
    "settings.HERALD_KUBERNETES_WITHDRAW_DEAD_ENDPOINTS=false, give withdrawDeadEndpoints instead",
    "settings.HERALD_NODE_RULES_ENABLED=true, speaker.nodeRules.enabled",
    "settings.HERALD_SPREAD_ENABLED=true, HERALD_SPREAD_ENABLED",
    "speaker.frr.onNode=true, speaker.frr.onNode has no effect without speaker.frr.enabled",
    "prometheus.serviceAccount=prometheus, prometheus.namespace is missing"
  })
  void value_misspelledOrWithoutEffect_isRejectedByName(String value, String message) {
    var refused = template("--set " + value);
    assertThat(refused.succeeded()).isFalse();
    assertThat(refused.output()).contains(message);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      speaker.securityContext.runAsNonRoot=true | false | runAsNonRoot is true
      speaker.securityContext.sysctls[0].name=net.ipv4.ip_forward | false | set it on the nodes
      speaker.labels.app\\.kubernetes\\.io/name=metallb | false | speaker.labels changes
      speaker.nodeSelector.kubernetes\\.io/os=windows | false | only on linux
      speaker.resources.requests.memory=512Mi | false | more than the limit of 320Mi
      speaker.livenessProbe.successThreshold=2 | false | successThreshold must be 1
      speaker.image.repository=r.example/herald:1.0 | false | invalid image
      speaker.image.tag=sha256:ab | false | invalid image
      speaker.extraContainers[0].name=speaker | false | repeats the name speaker
      speaker.extraContainers[0].name=a | false | a name and an image
      speaker.extraContainers[0].ports[0].containerPort=8558 | false | 8558/TCP of speaker
      prometheus.metricsPort=8558 | false | are both 8558
      speaker.securityContext.runAsUser=1500 | true | must run as root
      speaker.securityContext.readOnlyRootFilesystem=true | true | is not a field of a pod
      speaker.nodeSelector.kubernetes\\.io/arch=arm | true | has no image
      prometheus.metricsPort=80 | true | prometheus.metricsPort is 80
      settings.HERALD_METRICS_TLS_FOLDER=/tls | true | mounts nothing there
      settings.HERALD_NETWORK_BIND_HOST=127.0.0.1 | true | applies to all nodes
      speaker.extraContainers[0].name=a,speaker.extraContainers[0].image=a,speaker.extraContainers[0].volumeMounts[0].name=b | true | which the pod lacks
      speaker.serviceAccount.create=false | true | only if the ServiceAccount exists
      speaker.runtimeClassName=kata | true | only if the RuntimeClass exists
      """)
  void value_thatKeepsThePodFromStarting_isRefusedOrExplained(
      String value, boolean accepted, String message) {
    var result = template("--set crds.enabled=false," + value);
    assertThat(result.output()).contains(message);
    assertThat(result.succeeded()).isEqualTo(accepted);
  }

  @ParameterizedTest
  @CsvSource({
    "speaker.livenessProbe.port=17472, speaker.livenessProbe.port",
    "speaker.readinessProbe.port=17472, speaker.readinessProbe.port",
    "prometheus.podMonitor.tlsConfig.insecureSkipVerify=true, prometheus.podMonitor.tlsConfig",
    "speaker.wanConfig=true, speaker.wanConfig",
    "speaker.command=/speaker, speaker.command",
    "speaker.image.tag=v0.14.3, looks like a version of MetalLB",
    "settings.HERALD_NODE_RULES_SILENT_NODE_TIMEOUT=10, which means 10 milliseconds"
  })
  void valueThatIsProbablyNotMeant_isAcceptedWithANote(String value, String note) {
    var result = template("--set crds.enabled=false," + value);

    assertThat(result.succeeded()).as(result.output()).isTrue();
    assertThat(result.output()).contains(note).doesNotContain("17472");
  }

  /** The speaker refuses this value for every flag, number and duration. */
  @Test
  void everySettingWithBounds_hasARuleInTheChart() throws IOException {
    var rules =
        Files.readString(Checkout.file("manifests/chart/setting-rules.yaml"))
            + Files.readString(Checkout.file("manifests/chart/templates/_settings.tpl"));

    assertThat(SettingsLoader.variables())
        .filteredOn(
            name ->
                speakerProblems(name + "=x").stream()
                    .anyMatch(problem -> problem.contains("environment")))
        .hasSizeGreaterThan(30)
        .allMatch(rules::contains);
  }

  /** Gives each setting that has a rule the same value, and compares which ones are refused. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "on", "True", "-", "0", "9", "19", "20", "99", "100", "499", "0.5s", "999ms", "1second",
        "5s", "5001", "1m", "60001", "65536", "5m", "301s", "10m", "601s", "1h", "61m", "1m30s"
      })
  void settingRules_agreeWithTheSpeaker(String value) throws IOException {
    var rules = Files.readString(Checkout.file("manifests/chart/setting-rules.yaml"));
    var names =
        Pattern.compile("HERALD_\\w+").matcher(rules).results().map(MatchResult::group).toList();
    var output = template(options(names.stream().map(name -> name + "=" + value))).output();

    for (var name : names) {
      var ownProblems =
          speakerProblems(name + "=" + value).stream()
              .filter(one -> !one.contains("is less than"))
              .toList();
      assertThat(output.contains("settings." + name + " is "))
          .as("%s: %s%n%s", name, ownProblems, output)
          .isEqualTo(!ownProblems.isEmpty());
    }
  }

  @ParameterizedTest
  @CsvSource({
    "HERALD_LIVENESS_HELLO_INTERVAL=51ms, false",
    "HERALD_LIVENESS_HELLO_INTERVAL=300ms HERALD_LIVENESS_HELLO_DEADLINE=1.5s, true",
    "HERALD_LIVENESS_HELLO_DEADLINE=1501ms, false",
    "HERALD_ALLOCATOR_LEASE_DURATION=2s, true",
    "HERALD_ALLOCATOR_LEASE_DURATION=2s HERALD_ALLOCATOR_LEASE_RETRY_PERIOD=2s, false",
    "HERALD_NETWORK_MESH_PORT=8558, false",
    "HERALD_NETWORK_EXCLUDED_INTERFACES=*wlan, false",
    "HERALD_DISCOVERY_METHOD=list, false"
  })
  void settingsTogether_areAcceptedExactlyIfTheSpeakerAcceptsThem(String settings, boolean valid) {
    assertThat(speakerProblems(settings.split(" ")).isEmpty()).isEqualTo(valid);
    assertThat(template(options(Stream.of(settings.split(" ")))).output())
        .contains(valid ? "kind: DaemonSet" : "could not start");
  }

  private static String options(Stream<String> settings) {
    return settings.collect(
        Collectors.joining(",settings.", "--set crds.enabled=false --set-string settings.", ""));
  }

  private static List<String> speakerProblems(String... settings) {
    var variables =
        new HashMap<>(Map.of("HERALD_NODE_NAME", "a", "HERALD_NETWORK_HOST", "192.0.2.1"));
    Stream.of(settings).map(one -> one.split("=", 2)).forEach(one -> variables.put(one[0], one[1]));
    try {
      new SettingsLoader(variables, Map.of(), Optional.empty()).load();
      return List.of();
    } catch (SettingsException e) {
      return e.problems();
    }
  }

  @Test
  void probe_disabled_isOmitted() {
    var pod = find(objects("--set speaker.livenessProbe.enabled=false"), "DaemonSet");
    assertThat(pod.at("/spec/template/spec/containers/0").fieldNames())
        .toIterable()
        .contains("startupProbe", "readinessProbe")
        .doesNotContain("livenessProbe");
  }

  @ParameterizedTest
  @CsvSource({
    "nodeRules.enabled=false, true",
    "nodeRules.enabled=true, false",
    "spread.enabled=true, false"
  })
  void nodeRules_whenOff_causeANote(String value, boolean off) {
    var rendered = template("--set crds.enabled=false,speaker." + value).orThrow("helm template");

    assertThat(rendered.contains("\n# NOTE: The node rules are off")).isEqualTo(off);
  }

  @ParameterizedTest
  @CsvSource({
    "'', false",
    "--api-versions cilium.io/v2, true",
    "--api-versions cilium.io/v2 --set speaker.nodeRules.ebpf=false, false",
    "--api-versions cilium.io/v2 --set speaker.nodeRules.enabled=false, false",
    "--set speaker.nodeRules.ebpf=true --set speaker.spread.enabled=true, true"
  })
  void ebpfPrivileges_areGivenWithCiliumOrOnRequest(String options, boolean given) {
    var rendered = template(options).orThrow("helm template");

    assertThat(
            List.of(
                "- BPF\n",
                " mountPath: /sys/fs/bpf\n",
                " path: /sys/fs/bpf\n",
                "NOTE: The speakers have the capability BPF"))
        .allSatisfy(text -> assertThat(rendered.contains(text)).as(text).isEqualTo(given));
  }

  /** The notes as {@code helm template} prints them. */
  private static List<String> notes(String options) {
    return template(options)
        .orThrow("helm template")
        .lines()
        .filter(line -> line.startsWith("# WARNING") || line.startsWith("# Without effect"))
        .toList();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      speaker.image.tag=v0.16.2 | looks like a version of MetalLB
      speaker.image.repository=registry.example/metallb/speaker | looks like MetalLB's image
      speaker.frr.enabled=true,speaker.frr.image.repository=frrouting/frr | looks like the FRR of MetalLB
      speaker.frr.enabled=true,speaker.frr.image.tag=8.5.2 | looks like a tag of MetalLB's FRR
      speaker.resources.limits.memory=170Mi | expect it to stall
      """)
  void fatalValue_stopsAMigration_unlessItsCheckIsSkipped(String values, String reason) {
    var refused = template("--set migration.checks=true --set " + values);

    assertThat(refused.succeeded()).isFalse();
    assertThat(refused.output()).contains(reason, "add values to the list migration.skipChecks");
    assertThat(
            template(
                    "--set migration.checks=true --set migration.skipChecks={values} --set "
                        + values)
                .orThrow("helm template"))
        .contains(reason, "kind: Job");
  }

  @Test
  void valuesOfMetalLb0162_takeEffect() {
    var objects = objects("--set speaker.gratuitousARPInterval=30,speaker.revisionHistoryLimit=3");

    assertThat(find(objects, "DaemonSet").at("/spec/revisionHistoryLimit").asInt()).isEqualTo(3);
    assertThat(find(objects, "ConfigMap").at("/data/HERALD_ANNOUNCING_REFRESH_INTERVAL").asText())
        .isEqualTo("30s");
  }

  /** The files have the keys that users have written for MetalLB's chart. */
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      definitions |
      scraping | controller.tolerations
      monitors | controller.tolerations
      log-level | controller.logLevel
      small-limits | limits.memory is 128Mi;Set it to 320Mi;limits.cpu is 100m;set it to 500m
      enabled-and-limits |
      no-bgp | frrk8s
      probes | speaker.livenessProbe may fail;timeoutSeconds 10
      old-key | psp
      copied-defaults | nameOverride;memberlist.enabled;excludeInterfaces;looks like MetalLB's image
      as-a-dependency |
      """)
  void valuesForMetalLb_areAcceptedWithNotes(String file, ArgumentsAccessor row) {
    var notes = notes("-f rig/real-cluster/src/test/resources/metallb-values/" + file + ".yaml");
    if (row.get(1) == null) {
      assertThat(notes).isEmpty();
    } else {
      assertThat(String.join("\n", notes)).contains(row.getString(1).split(";"));
    }
  }

  @Test
  void ignoredValues_areAllAcceptedAndReported_andChangeNothing() throws IOException {
    var paths = new ArrayList<String>();
    Json.YAML
        .readTree(Checkout.file("manifests/chart/ignored-values.yaml").toFile())
        .forEach(group -> paths.addAll(Json.texts(group)));
    var options = "--set " + String.join(".x=1,", paths) + ".x=1";

    assertThat(String.join(" ", notes(options)).split(" ")).containsAll(paths);
    assertThat(objects(options)).isEqualTo(objects(""));
  }

  @ParameterizedTest
  @CsvSource({
    "memory=1G, 0",
    "memory=320Mi, 0",
    "memory=320M, 1",
    "memory=200000000, 1",
    "cpu=1, 0",
    "cpu=0.3, 1"
  })
  void limit_inAnyUnit_causesAWarningOnlyIfTooSmall(String limit, int warnings) {
    assertThat(notes("--set crds.enabled=false,speaker.resources.limits." + limit))
        .hasSize(warnings);
  }
}
