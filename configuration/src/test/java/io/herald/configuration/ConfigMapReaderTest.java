package io.herald.configuration;

import static io.herald.configuration.Configurations.warnings;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.config.Configuration;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.meta.ObjectRef;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpRange;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ConfigMapReaderTest {

  static final ObjectRef REF = new ObjectRef("v1", "ConfigMap", "herald-system", "config", "u");

  static ParseResult read(String text) {
    return ConfigMapReader.read(new ConfigMapSource(REF, Optional.of(text)));
  }

  private static Configuration valid(String text) {
    ParseResult reading = read(text);
    assertThat(reading.errors()).isEmpty();
    return reading.configuration().orElseThrow();
  }

  @Test
  void read_introductorySampleConfigMap_isOnePoolAnnouncedAtLayer2() {
    Configuration configuration =
        valid(
            """
            address-pools:
            - name: default
              protocol: layer2
              addresses:
              - 192.168.1.210-192.168.1.220
            """);
    var pool = configuration.pool("default").orElseThrow();
    assertThat(pool.ranges()).containsExactly(IpRange.parse("192.168.1.210-192.168.1.220"));
    assertThat(pool.autoAssign()).isTrue();
    assertThat(pool.avoidBuggyIps()).isFalse();
    assertThat(configuration.l2Advertisements())
        .singleElement()
        .satisfies(ad -> assertThat(ad.covers(pool)).isTrue());
  }

  @Test
  void read_everyLegacyKey_isUnderstood() {
    Configuration configuration =
        valid(
            """
            peers:
            - my-asn: 64512
              peer-asn: 64513
              peer-address: 10.0.0.1
              peer-port: 1179
              source-address: 10.0.0.2
              hold-time: 1m30s
              keepalive-time: 30s
              router-id: 10.0.0.3
              password: secret
              bfd-profile: fast
              ebgp-multihop: true
              node-selectors:
              - match-labels: {rack: r1}
                match-expressions:
                - {key: disk, operator: In, values: [ssd, nvme]}
                - {key: gpu, operator: DoesNotExist}
            bgp-communities:
              no-export: 65535:65281
            bfd-profiles:
            - name: fast
              receive-interval: 50
              transmit-interval: 50
              detect-multiplier: 3
              echo-interval: 50
              echo-mode: true
              passive-mode: false
              minimum-ttl: 254
            address-pools:
            - name: routed
              protocol: bgp
              addresses: [198.51.100.0/24, "2001:db8::/64"]
              avoid-buggy-ips: yes
              auto-assign: off
              bgp-advertisements:
              - aggregation-length: 32
                aggregation-length-v6: 128
                localpref: 100
                communities: [no-export, "64512:1"]
            - name: local
              protocol: layer2
              addresses: [10.1.0.0/24]
            """);
    assertThat(configuration.pools()).extracting("name").containsExactly("local", "routed");
    var routed = configuration.pool("routed").orElseThrow();
    assertThat(routed.autoAssign()).isFalse();
    assertThat(routed.avoidBuggyIps()).isTrue();
    assertThat(configuration.l2Advertisements())
        .as("a bgp pool is not announced at layer 2")
        .noneMatch(ad -> ad.covers(routed));
    assertThat(configuration.l2Advertisements())
        .anyMatch(ad -> ad.covers(configuration.pool("local").orElseThrow()));
  }

  /** A program that omits no fields writes the ConfigMap this way. */
  @Test
  void read_fieldsWithoutAValue_haveTheirDefaults() {
    Configuration configuration =
        valid(
            """
            peers:
            - my-asn: 64512
              peer-asn: 64513
              peer-address: 192.168.1.6
              peer-port: 0
              source-address: ""
              hold-time: ""
              keepalive-time: ""
              router-id: ""
              password: ""
              bfd-profile: ""
              ebgp-multihop: false
              node-selectors:
              - {match-labels: {kubernetes.io/hostname: k8s-node}, match-expressions: []}
            bgp-communities: {}
            bfd-profiles: []
            address-pools:
            - name: generated
              protocol: bgp
              addresses: [10.99.0.32/32]
              auto-assign: false
              avoid-buggy-ips: false
              bgp-advertisements: []
            """);
    assertThat(configuration.bgp().peers())
        .singleElement()
        .satisfies(
            peer -> {
              assertThat(peer.port()).isEqualTo(179);
              assertThat(peer.holdTime()).contains(Duration.ofSeconds(90));
              assertThat(peer.keepaliveTime()).contains(Duration.ofSeconds(30));
              assertThat(peer.routerId()).isEmpty();
              assertThat(peer.authentication()).isEmpty();
            });
  }

  /**
   * YAML parses each name as something other than a string, but MetalLB's parser kept it as
   * written.
   */
  @ParameterizedTest
  @ValueSource(strings = {"no", "on", "Yes", "off", "TRUE", "007", "1_000", "0x1F", "1e3", "1.50"})
  void read_nameThatYamlParsesAsAnotherType_staysAsWritten(String name) {
    Configuration configuration =
        valid(
            """
            peers:
            - my-asn: 1
              peer-asn: 2
              peer-address: 10.0.0.1
              node-selectors: [{match-labels: {rack: %1$s}}]
            address-pools: [{name: %1$s, protocol: layer2, addresses: [10.0.0.0/24]}]
            """
                .formatted(name));
    assertThat(configuration.pools()).extracting("name").containsExactly(name);
    assertThat(
            configuration.bgp().peers().get(0).nodeSelectors().get(0).matches(Map.of("rack", name)))
        .isTrue();
  }

  /** Word processors and web pages turn a hyphen into a dash. */
  @ParameterizedTest
  @CsvSource({
    "10.0.0.1\u20132, U+2013",
    "10.0.0.1\u201410.0.0.9, U+2014",
    "10.0.0.1 \u2212 10.0.0.9, U+2212",
    "10.0.0.1\uFF0D10.0.0.9, U+FF0D",
  })
  void read_rangeWithADash_namesTheCharacter(String range, String character) {
    assertThat(
            read("address-pools: [{name: a, protocol: layer2, addresses: ['%s']}]".formatted(range))
                .errors())
        .singleElement()
        .extracting(ConfigurationProblem::message)
        .asString()
        .contains(character, "write a plain - for it");
  }

  @Test
  void read_poolsOfProtocolBgpWithoutPeers_areAWarning_andHideNoError() {
    StringBuilder text = new StringBuilder("address-pools:\n");
    for (int i = 0; i <= Problems.MAX_PROBLEMS; i++) {
      text.append("- {name: p%d, protocol: bgp, addresses: [10.0.%d.0/24]}\n".formatted(i, i));
    }
    assertThat(read(text.toString()).configuration()).isPresent();
    assertThat(warnings(read(text.toString())))
        .hasSize(Problems.MAX_PROBLEMS)
        .first()
        .asString()
        .contains("address-pools[0].protocol: line 2: there is no BGP peer");
    assertThat(read(text + "- {name: bad, protocol: layer2, addresses: [x]}\n").errors())
        .extracting(ConfigurationProblem::field)
        .containsExactly("address-pools[21].addresses[0]");
  }

  @Test
  void read_emptyText_isAnEmptyConfiguration() {
    assertThat(valid("").pools()).isEmpty();
    assertThat(valid("# nothing\n").pools()).isEmpty();
    assertThat(valid("address-pools:\n").pools()).isEmpty();
  }

  private static final String POOL =
      "address-pools: [{name: a, protocol: layer2, addresses: [10.0.0.0/24]}]\n";

  @ParameterizedTest
  @ValueSource(strings = {"---\n", "---\n---\n", "...\n", "---\n# the end\n", "--- ~\n"})
  void read_emptyContentAfterTheFirstDocument_isIgnored(String end) {
    assertThat(read(POOL + end).problems()).isEmpty();
    assertThat(valid(POOL + end).pools()).hasSize(1);
    assertThat(valid("# mine\n---\n---\n" + POOL + end).pools()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"address-pools: []\n", "x: [\n", "\"\\UFFFFFFFF\"\n"})
  void read_secondDocument_isIgnoredWithAWarning(String second) {
    ParseResult reading = read(POOL + "---\n" + second);

    assertThat(reading.errors()).isEmpty();
    assertThat(reading.configuration().orElseThrow().pools()).hasSize(1);
    assertThat(warnings(reading)).singleElement().asString().contains(" is ignored; put");
  }

  @ParameterizedTest
  @CsvSource({
    "'\"\\UFFFFFFFF\"', is not YAML",
    "'a: 1\nb: \u0007', 'line 2, column 4: the character U+0007 is not allowed'",
    "'address-pools:\n\u00a0\u00a0- name: a\n- b', there is a space U+00A0: replace"
  })
  void read_textThatIsNotYaml_isInvalidAndReportsThePosition(String text, String says) {
    assertThat(read(text).errors()).first().asString().contains(says);
  }

  @Test
  void read_withoutTheDataKey_reportsIt() {
    ParseResult reading = ConfigMapReader.read(new ConfigMapSource(REF, Optional.empty()));
    assertThat(reading.problems().toString()).contains("data.config");
  }

  @Test
  void read_aliasesAndMergeKeys_work() {
    Configuration configuration =
        valid(
            """
            address-pools:
            - &base
              name: a
              protocol: layer2
              avoid-buggy-ips: true
              addresses: [10.0.0.0/24]
            - <<: *base
              name: b
              addresses: [10.0.1.0/24]
            """);
    assertThat(configuration.pool("b").orElseThrow().avoidBuggyIps()).isTrue();
    assertThat(configuration.pool("b").orElseThrow().contains(IpAddress.parse("10.0.1.5")))
        .isTrue();
  }

  @Test
  void read_hugePools_areCheap() {
    Configuration configuration =
        valid(
            """
            address-pools:
            - {name: v4, protocol: layer2, addresses: [0.0.0.0/0]}
            - {name: v6, protocol: layer2, addresses: ["::/0"]}
            """);
    assertThat(configuration.pools()).hasSize(2);
  }

  @Test
  void read_manyMistakes_areAllReportedAtOnce() {
    List<ConfigurationProblem> problems =
        read("address-pools: [{name: p, protocol: x, addresses: [y], z: 1}]").problems();
    assertThat(problems).extracting(ConfigurationProblem::field).hasSize(3);
  }

  @Test
  void read_billionLaughs_isRefusedQuickly() {
    StringBuilder text = new StringBuilder("a0: &a0 [x,x,x,x,x,x,x,x,x,x]\n");
    for (int i = 1; i < 12; i++) {
      String alias = "*a" + (i - 1);
      text.append("a%d: &a%d [%s]\n".formatted(i, i, (alias + ",").repeat(10)));
    }
    assertThat(read(text.toString()).problems())
        .anySatisfy(problem -> assertThat(problem.message()).contains("expand too far"));
  }

  @Test
  void read_aliasToItself_isRefused() {
    assertThat(read("a: &a [*a]").problems())
        .anySatisfy(problem -> assertThat(problem.message()).contains("nested too deeply"));
  }

  @Test
  void read_deepNesting_isRefused() {
    assertThat(read("[".repeat(5000)).problems()).isNotEmpty();
  }

  @Test
  void password_isNotPrinted() {
    assertThat(
            read("""
            peers:
            - {my-asn: 1, peer-asn: 2, peer-address: 10.0.0.1, password: hunter2}
            """)
                .toString())
        .contains("peer1")
        .doesNotContain("hunter2");
  }
}
