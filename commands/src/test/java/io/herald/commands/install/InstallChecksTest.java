package io.herald.commands.install;

import static io.herald.commands.install.InstallFixtures.daemonSet;
import static io.herald.commands.install.InstallFixtures.options;
import static io.herald.commands.install.InstallFixtures.yaml;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import io.herald.commands.doctor.CiliumConfigMap;
import io.herald.model.json.Json;
import io.herald.view.Speakers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InstallChecksTest {

  private static final String NODE =
      "{metadata: {name: %s, labels: {kubernetes.io/os: linux, kubernetes.io/arch: amd64}}, spec: {%s}}";

  private String version = "v1.31.0";
  private String kubeProxy = "mode: iptables";
  private final List<JsonObject> speakers = new ArrayList<>();
  private final List<JsonObject> workloads = new ArrayList<>();
  private final List<JsonObject> nodes = new ArrayList<>();
  private final List<String> finalized = new ArrayList<>();
  private final List<String> webhooks = new ArrayList<>();
  private final List<JsonObject> pools = new ArrayList<>();
  private JsonObject settings = new JsonObject();
  private String loadedImage = "";
  private CiliumConfigMap cilium = CiliumConfigMap.UNKNOWN;

  private ClusterFacts facts() {
    return new ClusterFacts(
        version,
        false,
        "herald-system",
        Optional.empty(),
        speakers,
        workloads,
        nodes,
        Set.of("a"),
        webhooks,
        kubeProxy,
        cilium,
        pools,
        false,
        settings,
        finalized);
  }

  private String check(String line) {
    InstallOptions options = options(line);
    JsonObject manifest =
        daemonSet(
            "nodeSelector: {kubernetes.io/os: linux}, tolerations: [{key: control-plane, operator: Exists}]");
    List<String> lines = new ArrayList<>();
    new InstallChecks(facts(), new InstallFindings(lines::add))
        .run(
            options,
            InstallFeatures.of(options, facts().installed()),
            new ManifestSource(Path.of(""), Path.of(""), loadedImage, "", Set.of("amd64")),
            OperatorEdits.addTo(manifest, Optional.empty(), options).daemonSet());
    return String.join("\n", lines);
  }

  @ParameterizedTest
  @CsvSource({
    "v1.9.3, true",
    "v1.25.16, true",
    "v1.26.8+k3s1, true",
    "v1.29.15-eks, true",
    "v1.30.0, false",
    "v1.100.0, false"
  })
  void kubernetesWithoutAdmissionPolicies_isAProblem(String given, boolean rejects) {
    version = given;

    assertThat(check("").startsWith("problem: Kubernetes 1.")).isEqualTo(rejects);
  }

  @ParameterizedTest
  @CsvSource({
    "quay.io/metallb/speaker:v0.14, true",
    "registry.example/metallb/herald:1.2.3, false",
    "registry.example/metallb/herald-frr:1.2.3, false",
    "ghcr.io/kube-vip/kube-vip:v1, false"
  })
  void anotherLoadBalancer_isAProblem(String image, boolean other) {
    workloads.add(daemonSet("containers: [{image: '" + image + "'}]"));

    assertThat(check("").contains("runs as well")).isEqualTo(other);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          mode: ""                        | ''
          mode: ipvs;ipvs:;  strictARP: true | ''
          mode: "ipvs"                    | problem: ConfigMap kube-system/kube-proxy has mode ipvs
          ''                              | note: not checked: kube-proxy's mode
          """)
  void kubeProxy_needsStrictArpWithIpvs(String config, String finding) {
    kubeProxy = config.replace(';', '\n');

    assertThat(check("").replaceFirst("( without|, which).*", "")).isEqualTo(finding);
  }

  @Test
  void settingThatTheDaemonSetOverrides_isNamedWithItsOption() {
    settings = yaml("{HERALD_SPREAD_ENABLED: 'off'}");

    assertThat(check("")).isEmpty();
    assertThat(check("--spread")).contains("overrides HERALD_SPREAD_ENABLED", "--no-spread");
  }

  @Test
  void ciliumReplacesKubeProxy_noModeIsMissed_andNoConnectionIsPromised() {
    kubeProxy = "";
    cilium = new CiliumConfigMap(yaml("{kube-proxy-replacement: 'true'}"));

    assertThat(check("")).isEmpty();
    var features = InstallFeatures.of(options(""), Optional.empty());
    assertThat(InstallSummary.nodeRules(features, new Speakers(List.of()), true))
        .startsWith("the node rules are on; kubectl herald doctor tells you");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # cilium-config | CiliumNodeConfig | workload | system | options | privileged
          {} | {} | dns | Debian 13 | '' | false
          {} | {} | dns | Talos (v1.11.0) | '' | true
          {} | {} | dns | Talos (v1.11.0) | --no-node-rules | false
          {} | {} | cilium | Debian 13 | '' | true
          {kube-proxy-replacement: "true"} | {} | dns | Debian 13 | --spread | true
          {kube-proxy-replacement: "false"} | {debug: "true"} | cilium | Debian 13 | '' | false
          {kube-proxy-replacement: "false"} | {} | cilium | Talos (v1.11.0) | '' | true
          {kube-proxy-replacement: "false"} | {kube-proxy-replacement: "true"} | cilium | Debian 13 | '' | true
          {kube-proxy-replacement: "false", enable-node-port: "true"} | {} | cilium | Debian 13 | '' | true
          """)
  void ebpfPrivileges_goOnlyToClustersThatMayNeedThem(
      String config, String override, String workload, String system, String line, boolean ebpf) {
    cilium =
        new CiliumConfigMap(
            Json.child(yaml("data: " + config), "data"),
            List.of(Json.child(yaml("data: " + override), "data")));
    workloads.add(yaml("metadata: {name: " + workload + "}"));
    nodes.add(yaml("status: {nodeInfo: {osImage: " + system + "}}"));

    InstallFeatures features = InstallFeatures.of(options(line), facts());

    assertThat(features.ebpf()).isEqualTo(ebpf);
    assertThat(InstallSummary.ebpf(features).isPresent()).isEqualTo(ebpf);
  }

  @ParameterizedTest
  @CsvSource({
    "true, NET_ADMIN, Talos, true",
    "false, NET_ADMIN, Talos, false",
    "true, NET_ADMIN, Debian, false",
    "true, BPF, Debian, true"
  })
  void upgrade_addsOrKeepsTheEbpfPrivileges_onlyWithTheNodeRules(
      boolean rules, String capability, String system, boolean ebpf) {
    speakers.add(
        daemonSet(
            "containers: [{name: speaker, env: [{name: %s, value: '%s'}], securityContext: {capabilities: {add: [%s]}}}]"
                .formatted(FeatureVariables.NODE_RULES, rules, capability)));
    nodes.add(yaml("status: {nodeInfo: {osImage: " + system + "}}"));

    assertThat(InstallFeatures.of(options(""), facts()).ebpf()).isEqualTo(ebpf);
  }

  @Test
  void taints_areNamed_andAreAProblemIfNoNodeIsLeft() {
    nodes.add(
        yaml(NODE.formatted("server", "taints: [{key: CriticalAddonsOnly, effect: NoSchedule}]")));
    assertThat(check(""))
        .contains("no node can run a speaker", "off server", "--tolerate CriticalAddonsOnly");
    assertThat(check("--tolerate CriticalAddonsOnly")).isEmpty();

    nodes.add(
        yaml(NODE.formatted("control", "taints: [{key: control-plane, effect: NoSchedule}]")));
    assertThat(check(""))
        .contains("keeps the speakers off server")
        .doesNotContain("problem", "control");
  }

  @Test
  void moreNodesThanSpeakersAreSupported_saysHowToSelectAFew() {
    for (int i = 0; i < 200; i++) {
      nodes.add(yaml(NODE.formatted("n" + i, "")));
    }

    assertThat(check(""))
        .contains("warning: 200 nodes would run a speaker", "nodeSelector")
        .doesNotContain("problem");
  }

  @Test
  void speakersNodeThatIsDown_stopsAnUpgrade() {
    speakers.add(daemonSet(""));
    nodes.addAll(List.of(yaml(NODE.formatted("a", "")), yaml(NODE.formatted("b", ""))));

    assertThat(check(""))
        .contains("problem: node a is down", "installed in another way")
        .doesNotContain("node b");
  }

  @Test
  void finalizerOfK3s_andKind_areWarnings() {
    finalized.add("kube-system/traefik");
    nodes.add(yaml(NODE.formatted("a", "providerID: 'kind://docker/kind/a'")));

    assertThat(check(""))
        .contains(
            "load-balancer-cleanup on Service kube-system/traefik",
            "patch service",
            "Docker Desktop")
        .doesNotContain("problem");
  }

  @Test
  void secondHerald_isRefused() {
    speakers.add(yaml("{metadata: {name: speaker, namespace: edge}}"));

    assertThatThrownBy(() -> InstallChecks.requireOneHerald(facts()))
        .hasMessageContaining("a second one");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          error when creating "f": pods "p" is forbidden: violates PodSecurity | false | REFUSED
          pods "p" is forbidden: exceeded quota: strict                        | false | REFUSED
          pods "p" is forbidden: exceeded quota: strict                        | true  | ADMITTED
          pods is forbidden: User "u" cannot create resource "pods"            | false | UNKNOWN
          pods "p" is forbidden: error looking up service account              | false | UNKNOWN
          connection refused                                                   | false | UNKNOWN
          getting credentials: exec plugin cannot support interactive mode     | true  | UNKNOWN
          """)
  void dryRunsError_isARefusalOnlyIfItIsAboutThePod(
      String error, boolean upgrade, AdmissionCheck.Outcome outcome) {
    assertThat(AdmissionCheck.outcome(error, upgrade)).isEqualTo(outcome);
  }

  @ParameterizedTest
  @CsvSource({
    "server, --debug, true",
    "server, --disable=servicelb, false",
    "agent, --debug, false"
  })
  void k3sWithItsOwnLoadBalancer_isAProblem(String role, String flag, boolean problem) {
    nodes.add(
        yaml(
            "{metadata: {annotations: {k3s.io/node-args: '[\"%s\",\"%s\"]'}}}"
                .formatted(role, flag)));

    assertThat(check("").contains("problem: k3s runs")).isEqualTo(problem);
  }

  @ParameterizedTest
  @CsvSource({"metallb-webhook-configuration, true", "cert-manager-webhook, false"})
  void metalLbsWebhook_isAProblem(String name, boolean problem) {
    webhooks.add(name);

    assertThat(check("").contains("would reject pools")).isEqualTo(problem);
  }

  @ParameterizedTest
  @CsvSource({
    "linux, arm64, true",
    "linux, amd64, false",
    "linux, s390x, false",
    "windows, arm64, false"
  })
  void supportedNodeWithoutAnImage_isAProblem(String os, String architecture, boolean problem) {
    nodes.add(yaml(NODE.formatted("a", "").replace("linux", os).replace("amd64", architecture)));

    assertThat(check("").contains("--arch amd64,arm64")).isEqualTo(problem);
    assertThat(check("").contains("no node can run")).isEqualTo(os.equals("windows"));
  }

  @ParameterizedTest
  @CsvSource({
    "--bgp, FRR's image was not loaded",
    "10.1.0.0/24, other addresses (IPAddressPool lan: 10.0.0.0/24)"
  })
  void option_isCheckedAgainstTheCluster(String option, String finding) {
    loadedImage = "herald:1";
    pools.add(yaml("{metadata: {name: lan}, spec: {addresses: [10.0.0.0/24]}}"));

    assertThat(check("")).isEmpty();
    assertThat(check(option)).contains(finding);
  }
}
