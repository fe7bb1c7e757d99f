package io.herald.commands.check;

import static io.herald.commands.Commands.ADVERTISEMENT;
import static io.herald.commands.Commands.CLUSTER;
import static io.herald.commands.Commands.CONFIG_MAP;
import static io.herald.commands.Commands.POOL;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.commands.Commands;
import io.herald.commands.HeraldCommand;
import io.herald.model.testing.CpuLimit;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@code check} on manifests as users write them. */
class CheckCommandTest {

  private static final Path SAMPLE = Path.of("../manifests/samples/article");

  private static final String SERVICE =
      """
      apiVersion: v1
      kind: Service
      metadata: {name: web}
      spec: {type: LoadBalancer, ports: [{port: 80}]%s}
      """;

  private Commands commands;

  @BeforeEach
  void inFolder(@TempDir Path folder) {
    commands = new Commands(folder);
  }

  private int check(String... documents) throws Exception {
    return commands.herald("check", "-f", commands.file("objects.yaml", documents));
  }

  @Test
  void examples_onThePoolsPage_haveNoProblem() throws Exception {
    String page = Files.readString(Path.of("../docs/pools.md"));
    List<String> examples =
        Pattern.compile("```yaml\n(.*?)```", Pattern.DOTALL)
            .matcher(page)
            .results()
            .map(match -> match.group(1))
            .toList();
    assertThat(examples).hasSizeGreaterThan(2);
    // The routed example relies on a peer from the page on BGP.
    String peer =
        """
        apiVersion: metallb.io/v1beta2
        kind: BGPPeer
        metadata: {name: router, namespace: herald-system}
        spec: {myASN: 64500, peerASN: 64501, peerAddress: 192.168.1.1}
        """;
    for (String example : examples) {
      assertThat(check(example, peer)).as(commands.out() + example).isZero();
    }
    assertThat(commands.out().lines()).allMatch(line -> line.startsWith("No problems found"));
  }

  // ---- misleading words

  private static final String IN_ORDER =
      POOL.formatted("a", "10.0.0.0/24") + "---\n" + ADVERTISEMENT.formatted("{}");

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {apiVersion: v1, kind: Configmap, metadata: {name: config}}      | error   | "Configmap" is not a kind of v1 | write ConfigMap
          {apiVersion: v1, kind: IPAddresspool, metadata: {name: b}}       | error   | is not that of IPAddressPool | give metallb.io/v1beta1
          {apiVersion: v1, kind: Service, spec: {ports: [{port: 80}]}, metadata: {name: no}}            | error   | false is not a string          | put it in quotes
          {apiVersion: v1, kind: Service, spec: {ports: [{port: 80}]}, metadata: {name: w, annotations: {metallb.io/allow-shared-ip: 7}}} | error | 7 is not a string | put it in quotes
          {apiVersion: v1, kind: Service, metadata: {name: w}, spec: {ports: [{port: 80}], type: Loadbalancer}} | error | "Loadbalancer" is not a valid type | write LoadBalancer
          {apiVersion: v1, kind: Service, spec: {ports: [{port: 80}]}, metadata: {name: w, annotations: {metallb.io/loadBalancerIP: 10.0.0.9}}} | warning | has no effect | write metallb.io/loadBalancerIPs, or
          {apiVersion: v1, kind: Service, spec: {ports: [{port: 80}]}, metadata: {name: w, annotations: {metallb.io/loadBalancerIPs: 10.0.0.9}}} | warning | spec.type is not LoadBalancer | set spec.type
          {apiVersion: v1, kind: Service, spec: {ports: [{port: 80}]}, metadata: {name: w, annotations: {metallb.io/loadbalancerIPs: 10.0.0.9}}} | warning | has no effect | write metallb.io/loadBalancerIPs, or
          {apiVersion: v1, kind: Service, spec: {ports: [{port: 80}]}, metadata: {name: w, annotations: {metallb.universe.tf/address-pools: a}}} | warning | has no effect | write metallb.universe.tf/address-pool, or
          {apiVersion: v1, kind: Service, spec: {ports: [{port: 80}]}, metadata: {name: w, annotations: {herald.io/prefered-node: a}}} | warning | has no effect | write herald.io/preferred-node, or
          {apiVersion: metallb.io/v1beta1, kind: L2Advertisement, metadata: {name: b, namespace: metallb-system}, spec: {nodeSelectors: [{matchLabels: {rack: 7}}]}} | error | 7 is not a string | put it in quotes
          {apiVersion: metallb.io/v1beta1, kind: L2Advertisement, metadata: {name: b, namespace: metallb-system}, spec: {nodeSelectors: [{matchLabels: {gpu: true}}]}} | error | true is not a string | put it in quotes
          """)
  void check_misleadingWord_isReportedWithTheIntendedOne(
      String object, String severity, String reason, String fix) throws Exception {
    assertThat(check(IN_ORDER, object + "\n")).isEqualTo(severity.equals("error") ? 1 : 0);
    assertThat(commands.problems().lines())
        .singleElement()
        .asString()
        .startsWithIgnoringCase(severity)
        .contains(reason, fix);
  }

  @Test
  void check_meaningfulAnnotations_areAccepted() throws Exception {
    String service =
        """
        apiVersion: v1
        kind: Service
        metadata:
          name: web
          annotations:
            metallb.io/loadBalancerIPs: 10.0.0.9
            metallb.universe.tf/address-pool: a
            metallb.universe.tf/allow-shared-ip: "7"
            metallb.io/ip-allocated-from-pool: a
            herald.io/preferred-node: n1
            example.org/metallb.io: x
        spec: {type: LoadBalancer, ports: [{port: 80}]}
        """;
    assertThat(check(IN_ORDER, service)).as(commands.out()).isZero();
    assertThat(commands.out()).startsWith("No problems");
  }

  /** The pools may be in another file. */
  @Test
  void check_bgpWithoutPools_reportsEveryMistakeAtOnce() throws Exception {
    String objects =
        """
        apiVersion: metallb.io/v1beta2
        kind: BGPPeer
        metadata: {name: p, namespace: metallb-system}
        spec: {myASN: 64512, peerASN: "64513", peerAddress: 10.0.0.1}
        ---
        apiVersion: metallb.io/v1beta1
        kind: BGPAdvertisement
        metadata: {name: wide, namespace: metallb-system}
        spec: {communities: ["4200000000:100"]}
        ---
        apiVersion: metallb.io/v1beta1
        kind: BGPAdvertisement
        metadata: {name: long, namespace: metallb-system}
        spec: {aggregationLength: 22}
        """;
    assertThat(check(objects)).isEqualTo(1);
    assertThat(commands.out())
        .contains("no IPAddressPool", "\"64513\" is not a whole number", "4200000000:100")
        .doesNotContain("dynamicASN is missing too");

    assertThat(check(objects, POOL.formatted("a", "10.0.0.0/24"))).isEqualTo(1);
    assertThat(commands.out()).contains("BGPAdvertisement metallb-system/long");
  }

  // ---- Services without cluster addresses

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "10.0.0.0/24                  |                                             | 0",
        "2001:db8::/64                |                                             | 0",
        "10.0.0.0/24,2001:db8::/64    | ipFamilies: [IPv6]                          | 0",
        "10.0.0.0/24                  | ipFamilies: [IPv6]                          | 1",
        "2001:db8::/64                | ipFamilies: [IPv4]                          | 1",
        "10.0.0.0/24                  | ipFamilyPolicy: PreferDualStack             | 0",
        "10.0.0.0/24,2001:db8::/64    | ipFamilyPolicy: PreferDualStack             | 0",
        "10.0.0.0/24                  | ipFamilyPolicy: RequireDualStack            | 1",
        "10.0.0.0/24,2001:db8::/64    | ipFamilyPolicy: RequireDualStack            | 0",
        "10.0.0.0/24                  | clusterIP: None                             | 1",
        "10.0.0.0/24                  | loadBalancerIP: 10.0.1.1                    | 1"
      })
  void serviceAsWritten_hasTheFamiliesThatAClusterWouldGiveIt(
      String addresses, String fields, int status) throws Exception {
    String pool = POOL.formatted("p", addresses.replace(",", "\n  - "));
    String service = SERVICE.formatted(fields == null ? "" : ", " + fields);

    assertThat(check(pool, ADVERTISEMENT.formatted("{}"), service))
        .as(commands.out() + commands.err())
        .isEqualTo(status);
    if (status == 1) {
      assertThat(commands.out()).contains("Service default/web").contains("has no address");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "metallb.io/loadBalancerIPs: x          | invalid requested loadbalancer IPs | give one",
        "metallb.io/loadBalancerIPs: 10.0.1.1   | is not allowed in config           | add it to",
        "metallb.universe.tf/address-pool: lost | unknown pool                       | correct"
      })
  void unsatisfiableAnnotation_isReportedWithReasonAndFix(
      String annotation, String reason, String fix) throws Exception {
    String service =
        SERVICE.formatted("").replace("name: web", "name: web, annotations: {" + annotation + "}");

    assertHasNoAddress(service, "metadata.annotations." + annotation.split(":", 2)[0], reason, fix);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "loadBalancerIP: 10.0.1.1 | spec.loadBalancerIP | is not allowed in config | add it to a",
        "ipFamilies: [IPv6]       | spec.type           | no available IPs         | add addresses",
        "clusterIP: None          | spec.clusterIP      | has no cluster IP        | create the"
      })
  void unsatisfiableField_isReportedWithReasonAndFix(
      String given, String field, String reason, String fix) throws Exception {
    assertHasNoAddress(SERVICE.formatted(", " + given), field, reason, fix);
  }

  private void assertHasNoAddress(String service, String field, String reason, String fix)
      throws Exception {
    String file =
        commands.file(
            "a.yaml", POOL.formatted("p", "10.0.0.0/24"), ADVERTISEMENT.formatted("{}"), service);

    assertThat(commands.herald("check", "-f", file, "-o", "json")).isEqualTo(1);
    assertThat(commands.out())
        .contains("\"field\": \"" + field + "\"", "\"reason\": \"has no address: ", reason)
        .contains("\"fix\": \"" + fix);
  }

  // ---- groups, versions, keys

  @Test
  void sameKindOfAnotherGroup_isNotAHeraldResource() throws Exception {
    String calico =
        """
        apiVersion: projectcalico.org/v3
        kind: BGPPeer
        metadata: {name: rack}
        spec: {peerIP: 10.0.0.1, asNumber: 64567}
        """;

    assertThat(check(POOL.formatted("p", "10.0.0.0/24"), ADVERTISEMENT.formatted("{}"), calico))
        .as(commands.out())
        .isZero();
  }

  @Test
  void sameNameInAnotherGroup_isNotBlamedForTheError() throws Exception {
    String other =
        """
        apiVersion: example.org/v1
        kind: IPAddressPool
        metadata: {name: p, namespace: metallb-system}
        """;

    assertThat(check(other, POOL.formatted("p", "10.0.0.0/33"))).isEqualTo(1);
    assertThat(commands.out()).contains("objects.yaml:10");
  }

  @Test
  void unservedVersion_isReportedWithTheServedVersions() throws Exception {
    String pool = POOL.formatted("p", "10.0.0.0/24").replace("v1beta1", "v9");

    assertThat(check(pool)).isEqualTo(1);
    assertThat(commands.out())
        .contains("there is no version \"metallb.io/v9\"", "give metallb.io/v1beta1");
  }

  @Test
  void missingApiVersion_isReportedWithASuggestion() throws Exception {
    String pool = POOL.formatted("p", "10.0.0.0/24");

    assertThat(check(pool.substring(pool.indexOf('\n') + 1))).isEqualTo(1);
    assertThat(commands.out()).contains("apiVersion", "such as metallb.io/v1beta1");
  }

  @Test
  void misspeltKeyBesideSpec_isReportedAsByKubectl() throws Exception {
    String advertisement = ADVERTISEMENT.formatted("{}").replace("spec:", "sepc:");

    assertThat(check(POOL.formatted("p", "10.0.0.0/24"), advertisement)).isEqualTo(1);
    assertThat(commands.out()).contains("unknown key \"sepc\"", "objects.yaml:11");
  }

  @Test
  void internalError_exitsWith70() {
    PrintWriter broken =
        new PrintWriter(
            new Writer() {
              @Override
              public void write(char[] text, int from, int length) {
                throw new IllegalStateException("a fault");
              }

              @Override
              public void flush() {}

              @Override
              public void close() {}
            });

    int status =
        HeraldCommand.commandLine()
            .setOut(broken)
            .setErr(new PrintWriter(Writer.nullWriter()))
            .execute("check", "-f", SAMPLE.toString());

    assertThat(status).isEqualTo(70);
  }

  @Test
  void oneObject_isReportedInTheSingular() throws Exception {
    assertThat(check(CONFIG_MAP.formatted("layer2"))).isZero();
    assertThat(commands.out()).contains("No problems found in 1 object.");
  }

  /** Herald announces such an address like its own, so announcing it can fail in the same ways. */
  @Test
  void addressOfAnotherController_thatNoNodeWouldAnnounce_isAWarning() throws Exception {
    String service =
        """
        apiVersion: v1
        kind: Service
        metadata:
          name: other
          namespace: default
          annotations: {herald.io/announce-foreign: "true"}
        spec: {type: LoadBalancer, loadBalancerClass: x/y, clusterIP: 10.96.0.9, ports: [{port: 80}]}
        status: {loadBalancer: {ingress: [{ip: 10.0.0.7}]}}
        """;
    assertThat(check(CLUSTER, service, POOL.formatted("a", "10.0.0.0/24"))).isZero();
    assertThat(commands.out()).containsPattern("WARNING +Service default/other: ");
  }

  @ParameterizedTest
  @CsvSource({"80.0, 0", "8e1, 0", "0x50, 0", "0120, 0", "8_080, 0", "80.5, 1", "1:20, 1"})
  void number_isReadAsKubectlReadsIt(String number, int status) throws Exception {
    String pool = POOL.formatted("a", "10.0.0.0/24") + "  serviceAllocation:\n    priority: ";
    String service = SERVICE.formatted("").replace("port: 80", "port: " + number + " ");

    assertThat(check(IN_ORDER, service)).as(commands.out()).isEqualTo(status);
    assertThat(check(pool + number + "\n")).as(commands.out()).isEqualTo(status);
  }

  /**
   * The limit is several times what a linear check needs, and half of what a quadratic one does.
   */
  @Test
  @Tag("scale")
  @CpuLimit(seconds = 40)
  void thirtyThousandServices_takeLinearTime() throws Exception {
    var services =
        new StringBuilder(
            POOL.formatted("a", "10.0.0.0/16") + "---\n" + ADVERTISEMENT.formatted("{}"));
    for (int i = 0; i < 30_000; i++) {
      services.append("---\n").append(SERVICE.formatted("").replace("name: web", "name: web" + i));
    }

    assertThat(check(services.toString())).isZero();
  }

  @Test
  void servicesWithTheSameName_eachGetTheirOwnWarnings() throws Exception {
    String service = SERVICE.formatted("").replace("name: web", "name: web, namespace: %s");
    String wrong = service.formatted("a, annotations: {herald.io/addresses: three}");

    assertThat(check(IN_ORDER, wrong, service.formatted("b"))).isZero();
    assertThat(commands.out()).contains("Service a/web").doesNotContain("Service b/web");
  }
}
