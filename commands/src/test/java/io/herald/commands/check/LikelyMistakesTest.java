package io.herald.commands.check;

import static io.herald.commands.Commands.ADVERTISEMENT;
import static io.herald.commands.Commands.POOL;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.commands.Commands;
import io.herald.kubernetes.watch.ServiceAnnotations;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs {@code check} on files that do not do what their authors meant. */
class LikelyMistakesTest {

  private static final String NONE = "No problems found";

  private static final String LAN =
      POOL.formatted("a", "10.0.0.0/24") + "---\n" + ADVERTISEMENT.formatted("{}");

  private Commands commands;

  @BeforeEach
  void inFolder(@TempDir Path folder) {
    commands = new Commands(folder);
  }

  private String check(int status, String... documents) throws IOException {
    int actual = commands.herald("check", "-f", commands.file("objects.yaml", documents));
    assertThat(actual).as(commands.out() + commands.err()).isEqualTo(status);
    return commands.problems();
  }

  private static String service(String name, int port, String annotations, String spec) {
    return """
        apiVersion: v1
        kind: Service
        metadata: {name: %s, annotations: {%s}}
        spec: {type: LoadBalancer, ports: [{port: %d}], %s}
        """
        .formatted(name, annotations, port, spec);
  }

  static List<String> annotations() {
    return ServiceAnnotations.ALL;
  }

  @ParameterizedTest
  @MethodSource("annotations")
  void annotationThatTheSpeakerReads_isKnown(String name) throws IOException {
    assertThat(check(0, LAN, service("web", 80, name + ": ''", ""))).doesNotContain("no effect");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          kube-vip.io/loadbalancerIPs: 10.0.0.9 | '' | of kube-vip.* write metallb.io/loadBalancerIPs
          io.cilium/lb-ipam-ips: 10.0.0.9       | '' | of Cilium.* write metallb.io/loadBalancerIPs
          lbipam.cilium.io/ips: 10.0.0.9        | '' | of Cilium.* write metallb.io/loadBalancerIPs
          lbipam.cilium.io/sharing-key: a       | loadBalancerIP: 10.0.0.9 | write metallb.io/allow-shared-ip
          lbipam.cilium.io/ips: 10.0.0.9        | loadBalancerIP: 10.0.0.9 | No problems found
          lbipam.cilium.io/ips: 10.0.0.9        | loadBalancerClass: io.cilium/l2-announcer | No problems found
          lbipam.cilium.io/ips: 10.0.0.9, metallb.io/loadBalancerIPs: 10.0.0.9 | '' | No problems found
          service.cilium.io/node: edge          | '' | of Cilium.* spec.nodeSelectors of its L2Advertisement
          herald.io/spred: "true"               | '' | write herald.io/spread,
          herald.io/spread: "yes"               | '' | is "yes", so the Service is not spread
          herald.io/probe: "no"                 | '' | web: metadata.annotations.herald.io/probe: is "no", so the Service is probed as if it had no such annotation
          herald.io/probe: "false"              | '' | No problems found
          herald.io/spread: "False"             | '' | No problems found
          """)
  void annotationWithoutEffect_isAWarning(String annotations, String spec, String expected)
      throws IOException {
    assertThat(check(0, LAN, service("web", 80, annotations, spec))).containsPattern(expected);
  }

  @ParameterizedTest
  @CsvSource({
    "true, false, 10.0.0.9, default/a: .*herald.io/spread: .* default/b shares 10.0.0.9 ",
    "false, true, 10.0.0.9, default/b: .*herald.io/spread: .* default/a shares 10.0.0.9 ",
    "true, true, 10.0.0.9, " + NONE,
    "false, false, 10.0.0.9, " + NONE,
    "true, false, 10.0.0.8, " + NONE
  })
  void spreadingOnOnlyOneOfTwoSharingServices_isAWarning(
      boolean first, boolean second, String secondAddress, String expected) throws IOException {
    String annotations = "metallb.io/allow-shared-ip: dns, herald.io/spread: '%s'";
    String a = service("a", 53, annotations.formatted(first), "loadBalancerIP: 10.0.0.9");
    String b = service("b", 54, annotations.formatted(second), "loadBalancerIP: " + secondAddress);

    assertThat(check(0, LAN, a, b)).containsPattern(expected);
  }

  @ParameterizedTest
  @CsvSource({
    "fd::/64, spec.addresses.0.: fd:: is neither a global",
    "fd::10-fd::20, spec.addresses.0.: fd::10 is neither a global",
    "201:db8::/64, is neither a global",
    "fd00::/64, " + NONE,
    "2a01:4f8::/64, " + NONE
  })
  void unassignedIpv6Prefix_isAWarning(String range, String expected) throws IOException {
    assertThat(check(0, POOL.formatted("a", range), ADVERTISEMENT.formatted("{}")))
        .containsPattern(expected);
  }

  @ParameterizedTest
  @CsvSource({"v1alpha1, layer2, an L2Advertisement", "v1beta1, bgp, a BGPAdvertisement"})
  void legacyAddressPool_errorNamesTheRequiredAdvertisement(
      String version, String protocol, String needed) throws IOException {
    String pool =
        """
        apiVersion: metallb.io/%s
        kind: AddressPool
        metadata: {name: a}
        spec: {protocol: %s, addresses: [10.0.0.0/24]}
        """
            .formatted(version, protocol);

    assertThat(check(1, pool)).contains("IPAddressPool of metallb.io/v1beta1", needed);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "metallb: {configInline: %s}",
        "network: {lb: {configInline: %s}}",
        "{dns: {configInline: {zone: a}}, metallb: {configInline: %s}}"
      })
  void valuesOfAParentChart_areRead(String values, @TempDir Path chart) throws IOException {
    String configuration =
        "{address-pools: [{name: a, protocol: layer2, addresses: [10.0.0.0/24]}]}";
    String file = new Commands(chart).file("values.yaml", values.formatted(configuration));

    assertThat(commands.herald("check", "-f", chart.toString())).as(commands.err()).isZero();
    assertThat(commands.herald("convert", "-f", file)).as(commands.err()).isZero();

    assertThat(commands.out()).contains(NONE, "10.0.0.0/24");
  }
}
