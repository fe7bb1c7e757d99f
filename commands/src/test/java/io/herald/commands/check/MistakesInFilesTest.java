package io.herald.commands.check;

import static io.herald.commands.Commands.ADVERTISEMENT;
import static io.herald.commands.Commands.CLUSTER;
import static io.herald.commands.Commands.POOL;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.commands.Commands;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Every command reports all mistakes at once, each with its cause, and in the same way. */
class MistakesInFilesTest {

  private static final String POOLS =
      POOL.formatted("a", "10.0.0.0/24") + "---\n" + ADVERTISEMENT.formatted("{}");

  private Commands commands;

  @BeforeEach
  void inFolder(@TempDir Path folder) {
    commands = new Commands(folder);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {name: w}                        | {ports: [{port: "80"}]}             | spec.ports[0].port           | "80" is not a number | without quotes
          {name: w}                        | {ports: {port: 80}}                 | spec.ports                   | a map is not a list  | write a list
          {name: w}                        | {selector: {app: 7}}                | spec.selector.app            | 7 is not a string      | put it in quotes
          {name: w}                        | {allocateLoadBalancerNodePorts: no way} | spec.allocateLoadBalancerNodePorts | is not a boolean | write true or false
          {name: w}                        | {loadbalancerIP: 10.0.0.9}          | spec.loadbalancerIP          | unknown key          | write loadBalancerIP
          {name: w}                        | {externalTrafficPolicy: local}      | spec.externalTrafficPolicy   | "local" is not a valid        | write Local
          {name: w}                        | {ipFamilyPolicy: requireDualStack}  | spec.ipFamilyPolicy          | is not a valid ipFamilyPolicy | write RequireDualStack
          {name: w}                        | {ipFamilies: [ipv4]}                | spec.ipFamilies              | "ipv4" is not a valid         | write IPv4
          {name: w}                        | {annotations: {a: b}}               | spec.annotations             | unknown key          | write it under metadata
          {name: w, annotation: {a: b}}    | {}                                  | metadata.annotation          | unknown key          | write annotations
          {name: Web_1}                    | {}                                  | metadata.name                | is not a valid object name           | letters a to z
          {name: a.b}                      | {}                                  | metadata.name                | is not a valid object name           | letters a to z
          {name: 1web}                     | {}                                  | metadata.name                | Kubernetes before 1.36               | begin it with a letter
          {namespace: b}                   | {}                                  | metadata.name                | is missing           | give it a name
          7                                | {}                                  | metadata                     | 7 is not a map       | write a map
          {name: w, labels: {metallb.io/address-pool: a}} | {}                   | metadata.labels.metallb.io/address-pool | as a label | metadata.annotations
          {name: w, annotations: {loadBalancerIPs: 10.0.0.9}} | {}               | metadata.annotations.loadBalancerIPs | has no effect | write metallb.io/loadBalancerIPs
          {name: w, annotations: {metalllb.io/address-pool: a}} | {}             | metadata.annotations.metalllb.io/address-pool | has no effect | write metallb.io/address-pool
          {name: w, annotations: {herald.io/addresses: three}} | {}              | metadata.annotations.herald.io/addresses | is "three" | write how many
          {name: w, annotations: {herald.io/announce-foreign: "yes"}} | {}       | metadata.annotations.herald.io/announce-foreign | is "yes" | write "true"
          {name: w} | {ports: []} | spec.ports | is missing | at least one port
          {name: w} | {ports: } | spec.ports | is missing | at least one port
          {name: w} | {ports: [{port: 70000}]} | spec.ports[0].port | 70000 is out of range | 1 to 65535
          {name: w} | {ports: [{port: 0}]} | spec.ports[0].port | 0 is out of range | 1 to 65535
          {name: w} | {ports: [{targetPort: 80}]} | spec.ports[0].port | is missing | 1 to 65535
          {name: w} | {ports: [{port: 80, nodePort: 70000}]} | spec.ports[0].nodePort | out of range | 1 to 65535
          {name: w} | {ports: [{port: 80, targetPort: "80"}]} | spec.ports[0].targetPort | not a port name | without quotes
          {name: w} | {ports: [{port: 80, protocol: tcp}]} | spec.ports[0].protocol | unknown protocol | TCP, UDP or SCTP
          {name: w} | {ports: [{port: 80, name: HTTP}]} | spec.ports[0].name | not a port name | lowercase
          {name: w} | {ports: [{port: 80, name: a}, {port: 81}]} | spec.ports[1].name | is missing | name each port
          {name: w} | {ports: [{port: 80, name: a}, {port: 81, name: a}]} | spec.ports[1].name | two ports are named | rename
          {name: w} | {ports: [{port: 80, name: a}, {port: 80, name: b}]} | spec.ports[1].port | 80/TCP is listed twice | remove one
          {name: w} | {externalIPs: [10.0.0.300]} | spec.externalIPs | is invalid | an IP address
          {name: w} | {loadBalancerSourceRanges: [10.0.0.1]} | spec.loadBalancerSourceRanges | is invalid | a CIDR
          {name: w, labels: {a: two words}} | {} | metadata.labels.a | not a valid label value | up to 63
          {name: w, labels: {a/b/c: d}} | {} | metadata.labels.a/b/c | not a valid label key | DNS prefix
          {name: w, annotations: {a/b/c: d}} | {} | metadata.annotations.a/b/c | not a valid annotation key | DNS prefix
          """)
  void service_isReadAsStrictlyAsByTheApiServer(
      String metadata, String spec, String field, String reason, String fix) throws Exception {
    String required =
        "{type: LoadBalancer, " + (spec.contains("ports") ? "" : "ports: [{port: 80}], ");
    String service =
        "apiVersion: v1\nkind: Service\nmetadata: %s\nspec: %s\n"
            .formatted(metadata, required + spec.substring(1));

    commands.herald("check", "-f", commands.file("objects.yaml", POOLS, service));

    assertThat(commands.problems().lines()).as(commands.out() + commands.err()).hasSize(1);
    assertThat(commands.out()).contains(" " + field + ": ", reason, fix);
  }

  @Test
  void annotationsOfOtherTools_areNotChecked() throws Exception {
    String service =
        """
        apiVersion: v1
        kind: Service
        metadata:
          name: w
          annotations: {kube-vip.io/vipHost: n1, purelb.io/service-group: a, a: b}
        spec: {type: LoadBalancer, ports: [{port: 80, targetPort: http}]}
        """;
    assertThat(commands.herald("check", "-f", commands.file("objects.yaml", POOLS, service)))
        .isZero();
    assertThat(commands.out()).startsWith("No problems found");
  }

  private static final String WRONG_CONFIG_MAP =
      """
      apiVersion: v1
      kind: ConfigMap
      metadata: {name: config, namespace: metallb-system}
      data:
        config: |
          peers:
          - {my-asn: 1, peer-asn: x, peer-address: 10.0.0.1}
          address-pools:
          - name: a
            protocol: Layer2
            autoassign: true
            addresses: [10.0.0.1–10.0.0.9]
      """;

  private static final String WRONG_RESOURCES =
      """
      apiVersion: metallb.io/v1beta1
      kind: IPAddressPool
      metadata: {name: a, namespace: metallb-system}
      spec: {adresses: [10.0.0.0/24]}
      ---
      apiVersion: metallb.io/v1beta1
      kind: L2Advertisment
      metadata: {name: a, namespace: metallb-system}
      ---
      apiVersion: metallb.io/v1beta1
      kind: L2Advertisement
      metadata: {name: b, namespace: default}
      spec: {ipAddressPool: [a]}
      """;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "autoAssign: \"true\"                           | write true or false, without quotes",
        "serviceAllocation: {priority: \"5\"}            | without quotes",
        "serviceAllocation: {namespaces: [7]}             | 7 is not a string"
      })
  void resource_withTheWrongQuotes_isReported(String field, String words) throws Exception {
    String pool = POOL.formatted("a", "10.0.0.0/24") + "  " + field + "\n";
    assertThat(commands.herald("check", "-f", commands.file("a.yaml", pool))).isEqualTo(1);
    assertThat(commands.out()).contains(words);
  }

  /** The reported position is the one in the file, not the one in the ConfigMap's text. */
  @ParameterizedTest
  @CsvSource({"check, 1", "convert, 1", "plan, 2"})
  void everyCommand_reportsAllMistakesOfAConfigMap(String command, int status) throws Exception {
    assertThat(run(command, WRONG_CONFIG_MAP)).isEqualTo(status);
    assertThat(commands.out() + commands.err())
        .contains("\"x\" is not a whole number", "wrong.yaml:7")
        .contains("unknown protocol \"Layer2\"", "wrong.yaml:10")
        .contains("unknown key \"autoassign\"", "write auto-assign", "wrong.yaml:11")
        .contains("U+2013", "write a plain -", "wrong.yaml:12")
        .doesNotContain("there is no configuration");
  }

  @ParameterizedTest
  @CsvSource({"check, 1", "plan, 2"})
  void everyCommand_reportsAllMistakesOfResources(String command, int status) throws Exception {
    assertThat(run(command, WRONG_RESOURCES)).isEqualTo(status);
    assertThat(commands.out())
        .contains("unknown key \"adresses\"", "write addresses")
        .contains("\"L2Advertisment\" is not a kind", "write L2Advertisement")
        .contains("reads namespace metallb-system only")
        .contains("unknown key \"ipAddressPool\"", "write ipAddressPools");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          kind: CONFIGMAP              | name: config  | config      | "CONFIGMAP" is not a kind of v1        | write ConfigMap
          kind: ＣｏｎｆｉｇＭａｐ      | name: config  | config      | is not a kind of v1                    | write ConfigMap
          kind: ConfigMap              | name: config  | config.yaml | has no key "config"                 | data.config
          """)
  void everyCommand_explainsWhyItFindsNoConfiguration(
      String kind, String name, String key, String reason, String fix) throws Exception {
    String text =
        """
        apiVersion: v1
        %s
        metadata: {%s, namespace: metallb-system}
        data: {%s: "address-pools: [{name: a, protocol: layer2, addresses: [10.0.0.0/24]}]"}
        """
            .formatted(kind, name, key);
    for (String command : List.of("check", "convert", "plan")) {
      assertThat(run(command, text)).as(command).isPositive();
    }
    String unwrapped = (commands.out() + commands.err()).replaceAll("\n +", " ");
    assertThat(unwrapped.lines().filter(line -> line.contains(reason)))
        .hasSize(3)
        .allMatch(line -> line.contains(fix));
    assertThat(commands.out()).doesNotContain("there is no configuration");
  }

  /** The parser's messages refer to tokens and blocks, which mean little to users. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "a:~\tb: 1                | 2 | indent with spaces",
        "a: b: c                  | 1 | no place for this colon",
        "a: 'b                    | 1 | closing quote",
        "a: [1, 2~b: 3            | 2 | closing ]",
        "a: {b: 1~c: 3            | 2 | closing }",
        "a: @b                    | 1 | put it in quotes",
        "a: *b                    | 1 | begins with *",
        "a:~  b: 1~ c: 2          | 3 | align it",
        "a: 1~b                   | 2 | a colon is missing",
        "a: \"\\d\"               | 1 | single quotes",
        "a:\u00A0b~c: 1           | 1 | U+00A0"
      })
  void invalidYaml_isReportedInPlainWords(String text, int line, String words) throws Exception {
    String file = commands.file("odd.yaml", text.replace('~', '\n') + "\n");
    assertThat(commands.herald("check", "-f", file)).isEqualTo(2);
    assertThat(commands.err())
        .contains("odd.yaml:" + line + ": is not YAML: ", words)
        .doesNotContain("token", "block", "stream", "<");
  }

  private int run(String command, String text) throws Exception {
    String file = commands.file("wrong.yaml", text);
    return command.equals("plan")
        ? commands.herald("plan", "-f", file, "--cluster", commands.file("cluster.yaml", CLUSTER))
        : commands.herald(command, "-f", file);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {clusterIP: None}                                                        | 0
          {type: ExternalName, externalName: example.org}                          | 0
          {ports: [{name: a, port: 53}, {name: b, port: 53, protocol: UDP}]}       | 0
          {ports: [{port: 65535, targetPort: 0, nodePort: 0}], externalIPs: ["fd00::1"]} | 0
          {type: LoadBalancer}                                                     | 1
          {ports: [{port: 80}], loadBalancerClass: a/b}                            | 1
          """)
  void service_hasTheFieldsThatItsTypeNeeds(String spec, int status) throws Exception {
    String service = "apiVersion: v1\nkind: Service\nmetadata: {name: w}\nspec: " + spec + "\n";
    assertThat(run("check", POOLS + "---\n" + service)).as(commands.out()).isEqualTo(status);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          holdTime: 30            | has no unit                | write 30s
          holdTime: "30"          | has no unit                | write 30s
          keepaliveTime: 0        | has no unit                | write 0s
          connectTime: 10         | has no unit                | write 10s
          holdTime: ""            | is empty                   | remove the field
          holdTime: +30s          | the API server rejects     | 90s
          dynamicASN: ""          | is empty                   | remove the field
          routerID: "10.0.0.9 "   | white space                | remove the white space
          routerID: "${ID}"       | is not an IP address           | substitute the variable
          password: two words     | without spaces             | change it
          routerID: "fd00::1"     | is not an IPv4 address         | give one
          sourceAddress: "fd00::1" | is not of the family      | give an IPv4 address
          localASN: 2             | the neighbor's own AS     | give another one
          vrf: default            | there will be no session   | remove it
          """)
  void peerField_isReportedOnceWithItsFix(String field, String reason, String fix)
      throws Exception {
    assertThat(run("check", POOLS + "---\n" + PEER.formatted(field))).isEqualTo(1);
    assertThat(commands.problems().lines())
        .singleElement()
        .asString()
        .contains(" spec." + field.split(":", 2)[0] + ": ", reason, fix)
        .doesNotContain("two words");
  }

  private static final String PEER =
      """
      apiVersion: metallb.io/v1beta2
      kind: BGPPeer
      metadata: {name: p, namespace: metallb-system}
      spec: {myASN: 1, peerASN: 2, peerAddress: 10.9.0.1, %s}
      """;

  @ParameterizedTest
  @CsvSource({"80, 0", "81, 1"})
  void password_hasAtMost80Characters_inEitherSource(int length, int status) throws Exception {
    String password = "password: " + "x".repeat(length);
    String config =
        """
        peers: [{my-asn: 1, peer-asn: 2, peer-address: 10.9.0.1, hold-time: 0, %s}]
        address-pools: [{name: a, protocol: bgp, addresses: [10.0.0.0/24]}]
        """;

    assertThat(run("check", POOLS + "---\n" + PEER.formatted(password))).isEqualTo(status);
    assertThat(run("check", config.formatted(password))).isEqualTo(status);
    assertThat(commands.out().contains(" peers[0].password:")).isEqualTo(status == 1);
    assertThat(commands.out()).doesNotContain("xxx");
  }

  @Test
  void peerWithSecret_isAcceptedWithoutTheSecret() throws Exception {
    assertThat(run("check", POOLS + "---\n" + PEER.formatted("passwordSecret: {name: s}")))
        .isZero();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          10.99.0.240/24 | 0 | the whole network, 10.99.0.0-10.99.0.255 | write 10.99.0.0/24
          fd00::10/120   | 0 | the whole network, fd00::-fd00::ff       | fd00::10-fd00::ff
          10.99.0.7      | 1 | is neither a CIDR                        | write 10.99.0.7/32
          fd00::7        | 1 | is neither a CIDR                        | write fd00::7/128
          """)
  void misleadingAddress_isReportedInEitherSource(
      String address, int status, String reason, String fix) throws Exception {
    String quoted = "\"" + address + "\"";
    assertThat(run("check", POOLS.replace("10.0.0.0/24", quoted))).isEqualTo(status);
    assertThat(
            run(
                "check",
                "address-pools: [{name: a, protocol: layer2, addresses: [%s]}]".formatted(quoted)))
        .isEqualTo(status);

    assertThat(commands.problems().lines())
        .hasSize(2)
        .allSatisfy(line -> assertThat(line).contains("addresses[0]", reason, fix));
  }

  @Test
  void missingSeparator_isReported() throws Exception {
    assertThat(run("check", POOLS.replace("---\n", ""))).isEqualTo(2);
    assertThat(commands.err()).contains("wrong.yaml:7", "add a line with ---");
  }

  @Test
  void convert_invalidNamespace_isNotCopied() throws Exception {
    String good = Commands.CONFIG_MAP.formatted("layer2");

    assertThat(run("convert", good.replace("metallb-system", "Metal_LB"))).isEqualTo(1);
    assertThat(commands.herald("convert", "-f", commands.file("a", good), "-n", "a.b"))
        .isEqualTo(2);

    assertThat(commands.out()).isEmpty();
    assertThat(commands.err()).contains("metadata.namespace: \"Metal_LB\"", "--namespace: \"a.b\"");
  }

  @ParameterizedTest
  @CsvSource({
    "Service, 100, 0, No problems found",
    "Service, 101, 1, has no address: it has more than 100 labels",
    "Namespace, 100, 0, No problems found",
    "Namespace, 101, 1, has no address: Namespace shop has more than 100 labels",
    "Node, 1000, 0, No problems found",
    "Node, 1001, 0, has more than 1000 labels"
  })
  void tooManyLabels_areReportedAsTheCause(String kind, int count, int status, String words)
      throws Exception {
    String labels =
        IntStream.range(0, count).mapToObj(i -> "l" + i + ": x").collect(Collectors.joining(", "));
    String objects =
        """
        apiVersion: v1
        kind: List
        items:
        - {apiVersion: v1, kind: Node, metadata: {name: n1, labels: {Node}}}
        - {apiVersion: v1, kind: Namespace, metadata: {name: shop, labels: {Namespace}}}
        - apiVersion: v1
          kind: Service
          metadata: {name: w, namespace: shop, labels: {Service}}
          spec: {type: LoadBalancer, ports: [{port: 80}]}
        """
            .replace("{" + kind + "}", "{" + labels + "}")
            .replaceAll("\\{[A-Z]\\w+}", "{l0: x}");
    String selector = "Selectors: [{matchLabels: {l0: x}}]";
    String pool =
        POOL.formatted("a", "10.0.0.0/24")
            + "  serviceAllocation: {namespace%s, service%s}\n".formatted(selector, selector);
    String file =
        commands.file("a.yaml", objects, pool, ADVERTISEMENT.formatted("{node" + selector + "}"));

    assertThat(commands.herald("check", "-f", file)).as(commands.out()).isEqualTo(status);
    assertThat(commands.out()).contains(words).doesNotContain("no available IPs");
  }

  @Test
  void serviceWhoseNameBeginsWithADigit_isAcceptedWithAWarning() throws Exception {
    String service =
        "{apiVersion: v1, kind: Service, metadata: {name: 3scale}, spec: {type: LoadBalancer, ports: [{port: 80}]}}\n";

    assertThat(commands.herald("check", "-f", commands.file("objects.yaml", POOLS, service)))
        .isZero();
    assertThat(commands.out()).contains("WARNING", "1.36");
  }

  @Test
  void errors_citeTheLineOfTheWrongField() throws Exception {
    String objects =
        """
        apiVersion: v1
        kind: ConfigMap
        metadata:
          name: wrong
        data:
          config: |
            address-pools: []
        ---
        apiVersion: v1
        kind: Service
        metadata:
          name: web
          labels:
            example.org/team: two words
        spec:
          ports:
            - name: http
              port: 70000
              protocol: tcp
        """;

    commands.herald("check", "-f", commands.file("objects.yaml", objects));

    assertThat(commands.out())
        .contains("objects.yaml:4", "objects.yaml:14", "objects.yaml:18", "objects.yaml:19");
  }
}
