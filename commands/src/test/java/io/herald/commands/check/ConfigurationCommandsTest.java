package io.herald.commands.check;

import static io.herald.commands.Commands.ADVERTISEMENT;
import static io.herald.commands.Commands.CLUSTER;
import static io.herald.commands.Commands.CONFIG_MAP;
import static io.herald.commands.Commands.POOL;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.commands.Commands;
import io.herald.commands.HeraldCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@code convert} and {@code check} on files. */
class ConfigurationCommandsTest {

  private Commands commands;
  @TempDir private Path folder;

  @BeforeEach
  void inFolder() {
    commands = new Commands(folder);
  }

  private String file(String name, String... documents) throws IOException {
    return commands.file(name, documents);
  }

  private int herald(String... arguments) {
    return commands.herald(arguments);
  }

  private int check(String... more) {
    List<String> arguments = new ArrayList<>(List.of("check"));
    arguments.addAll(Arrays.asList(more));
    return herald(arguments.toArray(String[]::new));
  }

  @Test
  void convert_aConfigMap_writesResourcesOfItsNamespace() throws Exception {
    assertThat(herald("convert", "-f", file("config.yaml", CONFIG_MAP.formatted("layer2"))))
        .isZero();

    assertThat(commands.out())
        .contains("kind: IPAddressPool", "namespace: metallb-system", "kind: L2Advertisement");
  }

  @Test
  void convert_theBareText_isAlsoAccepted() throws Exception {
    String bare =
        file(
            "config.txt",
            "address-pools:\n- {name: a, protocol: layer2, addresses: [10.0.0.0/24]}\n");

    assertThat(herald("convert", "-f", bare, "-o", "json", "-n", "herald-system")).isZero();
    assertThat(commands.out()).contains("\"kind\": \"List\"", "\"namespace\": \"herald-system\"");
  }

  @Test
  void convert_anInvalidConfigMap_namesLineAndKeyAndFails() throws Exception {
    assertThat(herald("convert", "-f", file("config.yaml", CONFIG_MAP.formatted("arp"))))
        .isEqualTo(1);

    assertThat(commands.out()).isEmpty();
    assertThat(commands.err())
        .contains("config.yaml:8: ConfigMap metallb-system/config: address-pools[0].protocol:");
  }

  /** The speakers do the same, and apply the rest of the configuration. */
  @Test
  void convert_anUnusableAddress_isReportedAndOmitted() throws Exception {
    String file =
        file(
            "config.txt",
            """
            address-pools:
            - {name: a, protocol: layer2, addresses: [192.168.1.0/24, 127.0.0.1/32]}
            - {name: b, protocol: layer2, addresses: [224.0.0.0/24]}
            """);

    assertThat(herald("convert", "-f", file)).isZero();
    assertThat(commands.out()).contains("192.168.1.0/24").doesNotContain("127.0.0.1", "name: b");
    assertThat(commands.err())
        .contains(
            "config.txt:2: ", "\"127.0.0.1/32\" means each host",
            "config.txt:3: ", "\"224.0.0.0/24\" means a group");
  }

  @Test
  void convert_onlyUnusableAddresses_fails() throws Exception {
    String file =
        file("a", "address-pools: [{name: a, protocol: layer2, addresses: [127.0.0.1/32]}]");

    assertThat(herald("convert", "-f", file)).isEqualTo(1);
    assertThat(commands.out()).isEmpty();
  }

  /** Some clouds give every node the same router, and their tools write a peer for each node. */
  @Test
  void convert_aPeerForEachNode_isAccepted() throws Exception {
    String peer =
        "- {my-asn: 1, peer-asn: 2, peer-address: 169.254.255.1, hold-time: '', node-selectors:"
            + " [{match-labels: {kubernetes.io/hostname: %s}}]}\n";
    String pool = "address-pools: [{name: a, protocol: bgp, addresses: [10.0.0.0/24]}]\n";
    String text = "peers:\n" + peer.formatted("n1") + peer.formatted("n2") + pool;
    assertThat(herald("convert", "-f", file("generated", text))).as(commands.err()).isZero();
    assertThat(check("-f", file("converted.yaml", commands.out()))).as(commands.out()).isZero();
  }

  @Test
  void convert_withoutAConfigMap_isUnreadable() throws Exception {
    assertThat(herald("convert", "-f", file("pool.yaml", POOL.formatted("a", "10.0.0.0/24"))))
        .isEqualTo(2);
    assertThat(commands.err()).contains("there is no ConfigMap \"config\" with a key \"config\"");
  }

  @Test
  void convert_asATable_isRefusedLikeAnUnknownFormat() throws Exception {
    String configMap = file("config.yaml", CONFIG_MAP.formatted("layer2"));

    assertThat(herald("convert", "-f", configMap, "-o", "table")).isEqualTo(2);

    assertThat(commands.out()).isEmpty();
    assertThat(commands.err()).contains("'--output'", "YAML, JSON", "'table'");
  }

  @Test
  void converted_passesCheck_andChangesNothing() throws Exception {
    herald("convert", "-f", file("config.yaml", CONFIG_MAP.formatted("layer2")));
    String converted = file("converted.yaml", commands.out());

    assertThat(check("-f", converted)).as(commands.out()).isZero();
    String cluster = file("cluster.yaml", CLUSTER, CONFIG_MAP.formatted("layer2"));
    assertThat(herald("plan", "-f", converted, "--cluster", cluster)).as(commands.out()).isZero();
    assertThat(commands.out()).contains("Nothing would change for 2 Services.");
  }

  @Test
  void check_aGoodConfiguration_findsNothing() throws Exception {
    String file = file("a.yaml", POOL.formatted("a", "10.0.0.0/24"), ADVERTISEMENT.formatted("{}"));

    assertThat(check("-f", file)).isZero();
    assertThat(commands.out()).isEqualTo("No problems found in 2 objects.\n");
  }

  @Test
  void check_severalFilesAndDirectories_areOneConfiguration() throws Exception {
    Files.createDirectory(folder.resolve("pools"));
    file("pools/a.yaml", POOL.formatted("a", "10.0.0.0/24"));
    file("pools/b.yml", POOL.formatted("b", "10.0.0.128/25"));
    file("pools/readme.txt", "not: read");
    String advertisement = file("advertisement.yaml", ADVERTISEMENT.formatted("{}"));

    assertThat(check("-f", folder.resolve("pools").toString(), "-f", advertisement)).isEqualTo(1);
    assertThat(commands.out())
        .matches("ERROR    IPAddressPool .* \\[.*b.yml:6]\n         Fix: .*\n")
        .contains("IPAddressPool metallb-system/b", "spec.addresses[0]", "overlaps", "b.yml:6");
  }

  @ParameterizedTest
  @ValueSource(strings = {"json", "yaml"})
  void check_everyProblem_hasItsParts(String format) throws Exception {
    String file =
        file("a.yaml", POOL.formatted("a", "10.0.0.5-10.0.0.1"), ADVERTISEMENT.formatted("{}"));

    assertThat(check("-f", file, "-o", format)).isEqualTo(1);
    assertThat(commands.out())
        .contains("severity", "object", "field", "reason", "fix", "source", "a.yaml:6")
        .contains("spec.addresses[0]", "ends before it starts");
  }

  @Test
  void check_objectsThatHeraldWouldNotRead_areReported() throws Exception {
    String file =
        file(
            "a.yaml",
            POOL.formatted("a", "10.0.0.0/24"),
            ADVERTISEMENT.formatted("{}").replace("L2Adv", "L3Adv"));

    assertThat(check("-f", file, "-n", "herald-system")).isEqualTo(1);
    assertThat(commands.out())
        .contains("Herald reads namespace herald-system only")
        .contains("\"L3Advertisement\" is not a kind of group metallb.io");
  }

  @Test
  void check_anUnannouncedPool_isOnlyAWarning() throws Exception {
    assertThat(check("-f", file("a.yaml", POOL.formatted("a", "10.0.0.0/24")))).isZero();
    assertThat(commands.out()).contains("WARNING", "no advertisement covers this pool");
  }

  @Test
  void check_aPoolForBgpWithoutNeighbors_isAWarningInEitherSource() throws Exception {
    String advertisement = ADVERTISEMENT.formatted("{}").replace("L2Adv", "BGPAdv");

    assertThat(check("-f", file("a.yaml", POOL.formatted("a", "10.0.0.0/24"), advertisement)))
        .isZero();
    assertThat(commands.out())
        .contains("WARNING", "IPAddressPool metallb-system/a", "no BGP peer")
        .containsOnlyOnce("assigned, but not announced");
    assertThat(check("-f", file("b.yaml", CONFIG_MAP.formatted("bgp")))).isZero();
    assertThat(commands.out()).contains("address-pools[0].protocol", "give layer2");
  }

  @Test
  void check_anAdvertisementOfAnUnknownPool_isAWarning() throws Exception {
    String file =
        file(
            "a.yaml",
            POOL.formatted("a", "10.0.0.0/24"),
            ADVERTISEMENT.formatted("{ipAddressPools: [a, b]}"));

    assertThat(check("-f", file)).isZero();
    assertThat(commands.out())
        .contains("WARNING", "L2Advertisement metallb-system/all", "no IPAddressPool \"b\"");
  }

  @Test
  void check_aMisspeltField_isReportedAsByKubectl() throws Exception {
    String pool = POOL.formatted("a", "10.0.0.0/24") + "  autoAsign: false\n";

    assertThat(check("-f", file("a.yaml", pool, ADVERTISEMENT.formatted("{}")))).isEqualTo(1);
    assertThat(commands.out()).contains("spec.autoAsign", "a.yaml:7");
  }

  @Test
  void check_bothSources_warnsWhichOneApplies() throws Exception {
    String file =
        file(
            "a.yaml",
            POOL.formatted("a", "10.0.0.0/24"),
            ADVERTISEMENT.formatted("{}"),
            CONFIG_MAP.formatted("layer2"));

    assertThat(check("-f", file)).isZero();
    assertThat(commands.out()).contains("is ignored: there are IPAddressPools");
  }

  @Test
  void check_withServices_namesThoseWithoutAnAddress() throws Exception {
    String file =
        file(
            "a.yaml",
            CLUSTER,
            POOL.formatted("a", "192.168.1.210/32"),
            ADVERTISEMENT.formatted("{nodeSelectors: [{matchLabels: {rack: c}}]}"));

    assertThat(check("-f", file)).isEqualTo(1);
    assertThat(commands.out())
        .contains("Service default/dns", "has no address: no available IPs")
        .contains(
            "nobody announces IP \"192.168.1.210\"",
            "no matching L2Advertisement selects it",
            "correct spec.nodeSelectors of L2Advertisement all")
        .doesNotContain("spec.type: nobody");
  }

  @Test
  void unreadableInput_exitsWith2() throws Exception {
    assertThat(check("-f", folder.resolve("absent.yaml").toString())).isEqualTo(2);
    assertThat(commands.err()).contains("absent.yaml: there is no such file");
    assertThat(check("-f", file("broken.yaml", "a: [\n"))).isEqualTo(2);
    assertThat(commands.err()).contains("broken.yaml:2: is not YAML");
    assertThat(herald("plan")).isEqualTo(2);
    assertThat(check("--kubeconfig", folder.resolve("absent").toString())).isEqualTo(2);
  }

  @Test
  void check_everyNodeExcluded_isReportedOnlyWhenTheLabelIsHonouredStrictly() throws Exception {
    String label = "node.kubernetes.io/exclude-from-external-load-balancers";
    String file =
        file(
            "cluster.yaml",
            CLUSTER.replace("labels: {", "labels: {" + label + ": x, "),
            CONFIG_MAP.formatted("layer2"));

    check("-f", file);
    assertThat(commands.out()).doesNotContain("nobody announces");
    check("-f", file, "--honour-exclude-lb-strictly");
    assertThat(commands.out()).contains("nobody announces IP \"192.168.1.210\"", label);
  }

  @Test
  void speaker_isParsedWithoutTheOtherCommands() {
    assertThat(HeraldCommand.commandLine("speaker").getSubcommands()).containsOnlyKeys("speaker");
    assertThat(HeraldCommand.commandLine("check").getSubcommands())
        .containsKeys("speaker", "settings", "convert", "check", "plan");
  }

  @Test
  void help_listsTheExitCodes() {
    for (String command : List.of("convert", "check", "plan")) {
      assertThat(herald(command, "--help")).isZero();
    }
    assertThat(commands.out()).contains("Exit status:", "nothing would change");
  }
}
