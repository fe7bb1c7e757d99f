package io.herald.commands.check;

import static io.herald.commands.Commands.ADVERTISEMENT;
import static io.herald.commands.Commands.CLUSTER;
import static io.herald.commands.Commands.CONFIG_MAP;
import static io.herald.commands.Commands.POOL;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.commands.Commands;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.yaml.snakeyaml.Yaml;

/** Runs {@code plan} on files. */
class PlanCommandTest {

  private Commands commands;
  @TempDir private Path folder;

  @BeforeEach
  void inFolder() {
    commands = new Commands(folder);
  }

  @Test
  void plan_thatShrinksAPool_namesTheServiceTheNewAddressAndTheReason() throws Exception {
    String wanted =
        commands.file(
            "new.yaml",
            POOL.formatted("default", "192.168.1.210-192.168.1.212"),
            ADVERTISEMENT.formatted("{}"));
    String cluster = commands.file("cluster.yaml", CLUSTER, CONFIG_MAP.formatted("layer2"));

    assertThat(commands.herald("plan", "-f", wanted, "--cluster", cluster)).isEqualTo(1);
    assertThat(commands.out())
        .isEqualTo(
            """
            default/dns
              address  192.168.1.215 -> 192.168.1.211
              reason   ["192.168.1.215"] is not allowed in config

            1 Service would change.
            """);
  }

  @Test
  void plan_thatNarrowsTheNodes_namesTheNewNode() throws Exception {
    String wanted =
        commands.file(
            "new.yaml",
            POOL.formatted("default", "192.168.1.210-192.168.1.220"),
            ADVERTISEMENT.formatted("{nodeSelectors: [{matchLabels: {rack: b}}]}"));
    String cluster = commands.file("cluster.yaml", CLUSTER);

    assertThat(commands.herald("plan", "-f", wanted, "--cluster", cluster, "-o", "json"))
        .isEqualTo(1);
    assertThat(commands.out().replaceAll("\\s+", " "))
        .contains("\"problems\": []")
        .contains("\"service\": \"default/web\"", "\"node\": \"n1\"", "\"newNode\": \"n2\"")
        .doesNotContain("default/dns");
  }

  @Test
  void plan_thatLeavesNoNodeToAnnounce_reportsIt() throws Exception {
    String wanted =
        commands.file("new.yaml", POOL.formatted("default", "192.168.1.210-192.168.1.220"));
    String cluster = commands.file("cluster.yaml", CLUSTER, CONFIG_MAP.formatted("layer2"));

    assertThat(commands.herald("plan", "-f", wanted, "--cluster", cluster)).isEqualTo(1);
    assertThat(commands.out())
        .contains("n1 -> none")
        .contains("no L2Advertisement covers pool default for default/web");
  }

  /** The speakers also apply the rest of the configuration. */
  @Test
  void plan_withAnUnusableAddress_showsWhatTheRestChanges() throws Exception {
    String wanted =
        commands.file(
            "new.yaml",
            POOL.formatted("default", "192.168.1.210-192.168.1.220\n  - 127.0.0.1/32"),
            ADVERTISEMENT.formatted("{}"));
    String cluster = commands.file("cluster.yaml", CLUSTER, CONFIG_MAP.formatted("layer2"));

    assertThat(commands.herald("plan", "-f", wanted, "--cluster", cluster)).isZero();
    assertThat(commands.out())
        .contains("127.0.0.1/32", "the rest takes effect", "Nothing would change")
        .doesNotContain("is invalid");
  }

  @Test
  void plan_ofAnInvalidConfiguration_reportsTheProblemsAndExitsWith2() throws Exception {
    String wanted = commands.file("new.yaml", POOL.formatted("default", "192.168.1.0/33"));
    String cluster = commands.file("cluster.yaml", CLUSTER, CONFIG_MAP.formatted("layer2"));

    assertThat(commands.herald("plan", "-f", wanted, "--cluster", cluster)).isEqualTo(2);
    assertThat(commands.out())
        .contains("The new configuration is invalid", "invalid parts keep their last valid state")
        .contains("spec.addresses[0]", "new.yaml:6")
        .contains("Nothing would change for 2 Services.");
  }

  @ParameterizedTest
  @ValueSource(strings = {"json", "yaml"})
  void plan_ofAnInvalidConfiguration_hasItsProblemsInEveryFormat(String format) throws Exception {
    String wanted = commands.file("new.yaml", POOL.formatted("default", "192.168.1.0/33"));
    String cluster = commands.file("cluster.yaml", CLUSTER, CONFIG_MAP.formatted("layer2"));

    assertThat(commands.herald("plan", "-f", wanted, "--cluster", cluster, "-o", format))
        .isEqualTo(2);
    Map<?, ?> document = new Yaml().load(commands.out());
    assertThat(document.get("problems").toString())
        .contains("severity=error", "field=spec.addresses[0]", "fix=give a CIDR", "new.yaml:6");
    assertThat(document.get("changes")).isEqualTo(List.of());
  }

  @Test
  void plan_withAMistakeAboutBgp_showsWhatTheRestChanges() throws Exception {
    String peer =
        """
        apiVersion: metallb.io/v1beta2
        kind: BGPPeer
        metadata: {name: tor, namespace: metallb-system}
        spec: {myASN: 1, peerASN: 2, peerAddress: 10.0.0.1, bfdProfile: gone}
        """;
    String cluster =
        commands.file(
            "cluster.yaml",
            CLUSTER,
            POOL.formatted("default", "192.168.1.210-192.168.1.220"),
            ADVERTISEMENT.formatted("{}"));
    String wanted =
        commands.file("new.yaml", POOL.formatted("default", "192.168.1.210-192.168.1.212"), peer);

    assertThat(commands.herald("plan", "-f", wanted, "--cluster", cluster)).isEqualTo(2);
    assertThat(commands.out())
        .contains("there is no BFDProfile \"gone\"")
        .contains("default/dns", "192.168.1.215 -> 192.168.1.211");
  }

  @Test
  void plan_ofAMisspeltField_isRejectedAsByKubectl() throws Exception {
    String pool = POOL.formatted("default", "192.168.1.210-192.168.1.220");
    String cluster = commands.file("cluster.yaml", CLUSTER, CONFIG_MAP.formatted("layer2"));

    String field =
        commands.file("field.yaml", pool + "  autoAsign: false\n", ADVERTISEMENT.formatted("{}"));
    assertThat(commands.herald("plan", "-f", field, "--cluster", cluster)).isEqualTo(2);
    assertThat(commands.out()).contains("spec.autoAsign", "field.yaml:7");

    String key =
        commands.file("key.yaml", pool, ADVERTISEMENT.formatted("{}").replace("spec", "sepc"));
    assertThat(commands.herald("plan", "-f", key, "--cluster", cluster)).isEqualTo(2);
    assertThat(commands.out()).contains("unknown key \"sepc\"");

    String bare = commands.file("bare.yaml", pool.substring(pool.indexOf('\n') + 1));
    assertThat(commands.herald("plan", "-f", bare, "--cluster", cluster)).isEqualTo(2);
    assertThat(commands.out()).containsIgnoringWhitespaces("such as metallb.io/v1beta1");
  }

  @Test
  void plan_ofAClusterWithNewerFields_acceptsThemLikeTheApiServer() throws Exception {
    String pool = POOL.formatted("default", "192.168.1.210-192.168.1.220");
    String cluster =
        commands.file(
            "cluster.yaml", CLUSTER, pool + "  newer: true\n", ADVERTISEMENT.formatted("{}"));

    assertThat(commands.herald("plan", "-f", commands.file("new.yaml", pool), "--cluster", cluster))
        .isZero();
  }

  /** The directory holds a whole application, whose Services do not represent the cluster. */
  @Test
  void plan_ofFilesWithServices_comparesWithTheClusterAndReportsWhatIsOmitted() throws Exception {
    String wanted =
        commands.file(
            "new.yaml",
            CLUSTER.replace("web", "other"),
            POOL.formatted("default", "192.168.1.210-192.168.1.212"),
            ADVERTISEMENT.formatted("{}"));
    String cluster = commands.file("cluster.yaml", CLUSTER, CONFIG_MAP.formatted("layer2"));

    assertThat(commands.herald("plan", "-f", wanted, "--cluster", cluster)).isEqualTo(1);
    assertThat(commands.out()).contains("default/dns").doesNotContain("default/other");
    assertThat(commands.err())
        .contains("note: ignored Node, Service, ServiceL2Status in the files")
        .contains("--cluster");
    assertThat(
            commands.herald(
                "plan", "-f", wanted, "--kubeconfig", folder.resolve("absent").toString()))
        .as("the living cluster is asked for")
        .isEqualTo(2);
  }

  @Test
  void plan_prune_leavesOutWhatIsNotInTheFiles() throws Exception {
    String cluster =
        commands.file(
            "cluster.yaml",
            CLUSTER,
            POOL.formatted("old", "192.168.1.210-192.168.1.220"),
            ADVERTISEMENT.formatted("{}"));
    String wanted =
        commands.file(
            "new.yaml", POOL.formatted("new", "10.0.0.0/24"), ADVERTISEMENT.formatted("{}"));

    assertThat(commands.herald("plan", "-f", wanted, "--cluster", cluster))
        .as(commands.out())
        .isZero();
    assertThat(commands.herald("plan", "-f", wanted, "--cluster", cluster, "--prune")).isEqualTo(1);
    assertThat(commands.out()).contains("192.168.1.210 -> 10.0.0.");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "{apiVersion: v1, kind: List, items: []}"})
  void emptyFile_isInvalid_butWithPruneTheDeletionIsShown(String text) throws Exception {
    String empty = commands.file("empty.yaml", text);
    String pool = POOL.formatted("a", "192.168.1.0/24");
    String current = commands.file("now.yaml", CLUSTER, pool, ADVERTISEMENT.formatted("{}"));

    assertThat(commands.herald("plan", "-f", empty, "--cluster", current)).isEqualTo(2);
    assertThat(commands.err()).contains(empty + ": there are no objects in it");
    assertThat(commands.out()).isEmpty();

    assertThat(commands.herald("plan", "-f", empty, "--cluster", current, "--prune")).isEqualTo(2);
    assertThat(commands.out()).contains("192.168.1.210 -> none");
  }

  @Test
  void plan_withLongReasonsAndProblems_fitsEightyColumns() throws Exception {
    String pool = POOL.formatted("a", "10.0.0.1/32\n  - 127.0.0.1/32");
    String current = commands.file("now.yaml", CLUSTER, CONFIG_MAP.formatted("layer2"));

    assertThat(commands.herald("plan", "-f", commands.file("new.yaml", pool), "--cluster", current))
        .isEqualTo(1);
    assertThat(commands.out())
        .containsIgnoringWhitespaces("127.0.0.1/32", "no available IPs; add addresses to a pool");
    assertThat(commands.out().replace(folder.toString(), "").lines())
        .allMatch(line -> line.length() <= 80);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          connectTime: 5s                            | !                                   | 0 | Nothing would change
          connectTime: 5s                            | neighbor 10.0.0.1 allowas-in        | 0 | Nothing would change
          holdTime: 30s                              | !                                   | 1 | tor would be reset. nodes n1, n2
          connectTime: 5s                            | neighbor 10.0.0.1 ttl-security hops 1 | 1 | tor would be reset. nodes n1, n2
          nodeSelectors: [{matchLabels: {rack: b}}]  | !                                   | 1 | tor would be closed. nodes n1
          """)
  void plan_namesTheSessionsThatItInterrupts(String field, String extra, int status, String text)
      throws Exception {
    String objects =
        """
        apiVersion: metallb.io/v1beta2
        kind: BGPPeer
        metadata: {name: tor, namespace: metallb-system}
        spec: {myASN: 64512, peerASN: 64513, peerAddress: 10.0.0.1, %s}
        ---
        apiVersion: v1
        kind: ConfigMap
        metadata: {name: bgpextras, namespace: metallb-system}
        data: {extras: "router bgp 64512\\n %s"}
        """;
    String cluster =
        commands.file(
            "cluster.yaml",
            CLUSTER,
            POOL.formatted("default", "192.168.1.210-192.168.1.220"),
            ADVERTISEMENT.formatted("{}"),
            objects.formatted("", ""));
    String wanted = commands.file("new.yaml", objects.formatted(field, extra));

    assertThat(commands.herald("plan", "-f", wanted, "--cluster", cluster)).isEqualTo(status);
    assertThat(commands.out().replaceAll("\\s+", " ")).contains(text);
  }

  @Test
  void planAndCheck_warnAboutInterfacePatterns() throws Exception {
    String wanted =
        commands.file(
            "new.yaml",
            POOL.formatted("default", "192.168.1.210-192.168.1.220"),
            ADVERTISEMENT.formatted("{interfaces: [eth0.7, '^eth[0-9]+']}"));

    commands.herald("plan", "-f", wanted, "--cluster", commands.file("cluster.yaml", CLUSTER));
    assertThat(commands.err())
        .contains("spec.interfaces[1]", "looks like a pattern")
        .doesNotContain("eth0.7");
    assertThat(commands.herald("check", "-f", wanted)).isZero();
    assertThat(commands.out()).contains("spec.interfaces[1]", "looks like a pattern");
  }

  @ParameterizedTest
  @CsvSource({"192.168.1.11, true", "192.168.2.11, false"})
  void poolThatLosesLayer2_isAWarning_ifItIsInTheNodesSubnet(String node, boolean warns)
      throws Exception {
    String pool = POOL.formatted("home", "192.168.1.210-192.168.1.220");
    String bgp =
        """
        apiVersion: metallb.io/v1beta2
        kind: BGPPeer
        metadata: {name: tor, namespace: metallb-system}
        spec: {myASN: 64512, peerASN: 64513, peerAddress: 192.168.1.1}
        ---
        apiVersion: metallb.io/v1beta1
        kind: BGPAdvertisement
        metadata: {name: home, namespace: metallb-system}
        """;
    String objects =
        CLUSTER.replace(
            "{rack: a}}",
            "{rack: a}}, status: {addresses: [{type: InternalIP, address: " + node + "}]}");
    String cluster =
        commands.file("cluster.yaml", objects, pool, bgp, ADVERTISEMENT.formatted("{}"));
    String wanted = commands.file("new.yaml", pool, bgp);

    assertThat(commands.herald("plan", "--prune", "-f", wanted, "--cluster", cluster)).isEqualTo(1);
    assertThat(commands.out().contains("only BGP announces pool home"))
        .as(commands.out())
        .isEqualTo(warns);

    assertThat(commands.herald("check", "-f", wanted, "-f", commands.file("nodes.yaml", objects)))
        .isZero();
    assertThat(
            commands.out().contains("WARNING  IPAddressPool metallb-system/home: spec.addresses"))
        .isEqualTo(warns);
  }
}
