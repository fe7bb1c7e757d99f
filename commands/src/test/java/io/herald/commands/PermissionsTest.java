package io.herald.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.bootstrap.keys.KeyGenerator;
import io.herald.bootstrap.keys.Keyring;
import io.herald.commands.FakeCluster.Answer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands find the speakers' Secret, and name a permission that the user lacks. */
@Tag("io")
@Tag("slow")
class PermissionsTest {

  private static final String USUAL =
      "env: [{name: HERALD_ENCRYPTION_SECRET, value: herald-speakers}]";

  private static String secret = "";
  private static String token = "";

  @TempDir private Path folder;
  private FakeCluster cluster;
  private Commands commands;
  private volatile String required = "";

  @BeforeAll
  static void makeKey(@TempDir Path scratch) throws IOException {
    Map<String, byte[]> files = KeyGenerator.generate(Instant.now());
    token = Keyring.read(files).newest().token();
    secret =
        files.entrySet().stream()
            .map(file -> file.getKey() + ": " + Base64.getEncoder().encodeToString(file.getValue()))
            .collect(Collectors.joining(", ", "data: {", "}"));
  }

  @BeforeEach
  void start() throws IOException {
    required = token;
    commands = new Commands(folder);
    cluster =
        new FakeCluster(
            (pod, sent) ->
                required.isEmpty() || sent.equals(required)
                    ? new Answer(200, "{\"allocator\": {\"holding\": true}}")
                    : new Answer(403, "show a token"));
    cluster.speaker("n1", USUAL, "");
    cluster.put("nodes/n1", "metadata: {name: n1}");
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private int herald(String line) throws IOException {
    return commands.herald(
        (line.replace(' ', '\n') + "\n" + cluster.option(folder)).split("\n", -1));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "status",
        "doctor",
        "addresses",
        "explain web",
        "drain n1",
        "move 10.0.0.1 --to n1",
        "rebalance",
        "ui --port 0",
        "token"
      })
  void secretForbidden_namesThePermissionAndReportsNothing(String line) throws IOException {
    cluster.forbid("secrets");

    assertThat(herald(line)).isEqualTo(2);

    assertThat(commands.out()).isEmpty();
    assertThat(commands.err()).contains("herald-system/herald-token", "herald-viewer");
  }

  @Test
  void keyForbidden_publishedTokenIsUsed() throws IOException {
    cluster.forbid("secrets/herald-speakers");
    publish(token);
    assertThat(herald("status")).as(commands.out() + commands.err()).isZero();

    publish("not\na token");
    assertThat(herald("status")).isEqualTo(2);
    assertThat(commands.err()).contains("herald-system/herald-token");
  }

  @Test
  void publishedTokenIsStaleAfterARollback_keyIsUsed() throws IOException {
    cluster.put("secrets/herald-speakers", secret);
    publish("0123");
    assertThat(herald("status")).as(commands.out() + commands.err()).isZero();
  }

  private void publish(String text) throws IOException {
    String encoded = Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    cluster.put("secrets/herald-token", "data: {token: '" + encoded + "'}");
  }

  @Test
  void secretForbidden_bundleStillCollectsTheRest() throws IOException {
    cluster.forbid("secrets");
    assertThat(herald("bundle -o " + folder.resolve("report.tar.gz"))).as(commands.err()).isZero();
  }

  @Test
  void secretForbidden_speakersWithoutAKeyAreStillQueried() throws IOException {
    required = "";
    cluster.forbid("secrets");
    assertThat(herald("status")).as(commands.out() + commands.err()).isZero();
  }

  @Test
  void workloadsOfOtherNamespacesForbidden_doctorSkipsOnlyOtherLoadBalancers() throws IOException {
    publish(token);
    cluster.put(
        "daemonsets/speaker",
        """
        metadata: {name: speaker, namespace: herald-system}
        spec: {template: {spec: {containers: [{name: speaker, envFrom: [{configMapRef: {name: ours}}]}]}}}
        """);
    cluster.put("configmaps/ours", "{metadata: {name: ours}, data: {HERALD_MISSPELT: a}}");
    cluster.forbid("deployments");
    cluster.forbid("/apis/apps/v1/daemonsets");
    cluster.forbid("/api/v1/pods");
    cluster.forbid("/api/v1/namespaces/kube-system/pods");
    cluster.forbid("/api/v1/namespaces/metallb-system/pods");

    herald("doctor");

    assertThat(commands.out()).as(commands.err()).contains("HERALD_MISSPELT");
    assertThat(commands.err())
        .containsOnlyOnce("note: skipped")
        .contains("whether another load balancer runs");
  }

  @ParameterizedTest
  @CsvSource({
    // The missing API, whether the list is forbidden, and whether there is a warning or a note.
    "/apis/cilium.io/v2alpha1, false, true,  false",
    "/apis/cilium.io/v2,       false, true,  false",
    "/apis/cilium.io,          false, false, false",
    "/apis/cilium.io/v2alpha1, true,  false, true",
    "/apis/cilium.io,          true,  false, false"
  })
  void doctor_reportsCiliumsPools_orThatItCannotListThem(
      String missing, boolean forbidden, boolean warning, boolean note) throws IOException {
    publish(token);
    cluster.put("ciliumloadbalancerippools/lan", "metadata: {name: lan}");
    // The fake takes the path of the group's discovery document for an object's name.
    cluster.put("/apis/cilium.io", "kind: APIGroup");
    cluster.lack(missing);
    if (forbidden) {
      cluster.forbid("ciliumloadbalancerippools");
    }

    herald("doctor");

    assertThat(commands.out()).as(commands.err()).isNotEmpty();
    assertThat(commands.out().contains("CiliumLoadBalancerIPPool lan")).isEqualTo(warning);
    assertThat(commands.err().contains("skipped the check of whether Cilium")).isEqualTo(note);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          default-lb-service-ipam: lbipam | false | true
          default-lb-service-ipam: none   | false | false
          default-lb-service-ipam: none   | true  | true
          enable-lb-ipam: "false"         | false | false
          """)
  void doctor_reportsEvenADisabledPool_unlessCiliumIsKnownToLeaveTheServicesAlone(
      String setting, boolean forbidden, boolean warning) throws IOException {
    publish(token);
    cluster.put("ciliumloadbalancerippools/lan", "{metadata: {name: lan}, spec: {disabled: true}}");
    cluster.put("configmaps/cilium-config", "data: {" + setting + "}");
    if (forbidden) {
      cluster.forbid("configmaps/cilium-config");
    }

    herald("doctor");

    assertThat(commands.out()).as(commands.err()).isNotEmpty();
    assertThat(commands.out().contains("CiliumLoadBalancerIPPool lan")).isEqualTo(warning);
  }

  @Test
  void check_ofAClusterWithPeers_readsTheExtraConfiguration() throws IOException {
    cluster.put(
        "bgppeers/tor",
        """
        metadata: {name: tor, namespace: herald-system}
        spec: {myASN: 64512, peerASN: 64513, peerAddress: 10.0.0.1}
        """);
    cluster.put(
        "configmaps/bgpextras",
        """
        metadata: {name: bgpextras, namespace: herald-system}
        data: {extras: route-map 10.0.0.1-out permit 5}
        """);

    herald("check");

    assertThat(commands.out()).as(commands.err()).contains("data.extras", "10.0.0.1-out");
  }

  @Test
  void podsForbidden_namesTheRoleAndTheOption() throws IOException {
    cluster.forbid("pods");
    assertThat(herald("status")).isEqualTo(2);
    assertThat(commands.err()).contains("list pods", "herald-viewer", "--herald-namespace");
  }

  @Test
  void proxyForbidden_namesThatPermission() throws IOException {
    cluster.forbid("pods/proxy");
    assertThat(herald("status")).isEqualTo(2);
    assertThat(commands.err()).contains("permission to get pods/proxy in namespace herald-system");
  }

  @Test
  void secretMissingOrWithAnotherKey_isReported() throws IOException {
    assertThat(herald("status")).isEqualTo(2);
    assertThat(commands.err()).contains("Secret herald-system/herald-speakers does not exist");

    required = "another";
    cluster.put("secrets/herald-speakers", secret);
    assertThat(herald("status")).isEqualTo(2);
    assertThat(commands.err()).contains("reject the token");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "env: [{name: HERALD_ENCRYPTION_SECRET, value: ours}]",
        "envFrom: [{configMapRef: {name: absent}}, {configMapRef: {name: settings}}]",
        "env: [{name: HERALD_ENCRYPTION_FOLDER, value: /keys/}], volumeMounts: [{name: k, mountPath: /keys}]"
      })
  void secretWithAnotherName_isFound(String container) throws IOException {
    cluster.speaker("n1", container, "volumes: [{name: k, secret: {secretName: ours}}]");
    cluster.put("configmaps/settings", "data: {HERALD_ENCRYPTION_SECRET: ours}");
    cluster.put("secrets/ours", secret);

    assertThat(herald("status")).as(commands.out() + commands.err()).isZero();
    assertThat(herald("token --herald-namespace herald-system")).isZero();
    assertThat(commands.out()).contains(token);
  }

  @Test
  void keyInAFolderWithoutSecret_namesTheSetting() throws IOException {
    cluster.speaker("n1", "env: [{name: HERALD_ENCRYPTION_FOLDER, value: /keys}]", "");
    assertThat(herald("status")).isEqualTo(2);
    assertThat(commands.err())
        .contains("not mounted from a Secret", "set HERALD_ENCRYPTION_SECRET");
  }
}
