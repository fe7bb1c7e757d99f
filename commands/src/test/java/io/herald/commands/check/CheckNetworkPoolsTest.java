package io.herald.commands.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.commands.Commands;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@code check} says about mistakes with DHCP, IPv6 prefixes and the place of a gateway. */
class CheckNetworkPoolsTest {
  private static final String OBJECTS =
      """
      apiVersion: metallb.io/v1beta1
      kind: IPAddressPool
      metadata: {name: lan, namespace: herald-system}
      spec: {dhcp: {}}
      ---
      apiVersion: metallb.io/v1beta2
      kind: BGPPeer
      metadata: {name: tor, namespace: herald-system}
      spec: {myASN: 64512, peerASN: 64513, peerAddress: 10.0.0.1}
      ---
      apiVersion: %s
      kind: %s
      metadata: {name: wrong, namespace: herald-system, %s}
      spec: {%s}
      """;

  @TempDir private Path folder;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
      IPAddressPool    | dhcp: true                                            | spec.dhcp                   | {} for none
      IPAddressPool    | dhcp: null                                            | spec.dhcp                   | write dhcp: {}
      IPAddressPool    | dhcp: null, addresses: ['fd00::10/124']               | spec.dhcp                   | write dhcp: {}
      IPAddressPool    | ipv6Prefix: {suffixes: ['::9000/64']}                 | spec.ipv6Prefix.suffixes[0] | leave out the length
      IPAddressPool    | ipv6Prefix: {suffixes: ['::9'], interface: 'eth0 '}   | spec.ipv6Prefix.interface   | give one name
      IPAddressPool    | ipv6Prefix: {suffixes: ['::9'], interface: 'e0,e1'}   | spec.ipv6Prefix.interface   | give one name
      IPAddressPool    | ipv6Prefix: {suffixes: ['::9'], within: 'fe80::/10'}  | spec.ipv6Prefix.within      | provider's network
      BGPAdvertisement | aggregationLength: 25                                 | spec.aggregationLength      | leave that pool out
      BGPAdvertisement | ipAddressPools: [lan]                                 | spec.dhcp                   | add an L2Advertisement
      """)
  void mistakenSpec_getsItsFieldAndAFix(String kind, String spec, String field, String fix)
      throws Exception {
    assertThat(check(kind, "", spec)).contains(field, fix);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      IPAddressPool   | annotations | metallb.io/gateway          | 10.0.0.1          | give the IPAddressPool the annotation
      IPAddressPool   | annotations | herald.io/gateways          | 10.0.0.1          | give the IPAddressPool the annotation
      IPAddressPool   | labels      | herald.io/gateway           | 10.0.0.1          | give the IPAddressPool the annotation
      L2Advertisement | annotations | herald.io/gateway           | 10.0.0.1          | give the IPAddressPool the annotation
      Service         | annotations | herald.io/gateway           | 10.0.0.1          | give the IPAddressPool the annotation
      IPAddressPool   | annotations | herald.io/gateway           | 2001:db8::1       | link-local address
      Service         | annotations | kube-vip.io/loadbalancerIPs | 0.0.0.0           | without any annotation
      Service         | annotations | kube-vip.io/hwaddr          | 02:11:22:33:44:01 | reservation
      """)
  void mistakenMetadata_getsItsFieldAndAFix(
      String kind, String place, String key, String value, String fix) throws Exception {
    Map<String, String> specs =
        Map.of(
            "IPAddressPool",
            "ipv6Prefix: {suffixes: ['::9']}",
            "Service",
            "type: LoadBalancer, ports: [{port: 80}]");

    assertThat(
            check(
                kind, "%s: {%s: '%s'}".formatted(place, key, value), specs.getOrDefault(kind, "")))
        .contains("metadata." + place + "." + key, fix)
        .doesNotContain("herald.io/spread");
  }

  private String check(String kind, String metadata, String spec) throws Exception {
    Commands commands = new Commands(folder);
    String version = kind.equals("Service") ? "v1" : "metallb.io/v1beta1";
    commands.herald(
        "check",
        "-f",
        commands.file("objects.yaml", OBJECTS.formatted(version, kind, metadata, spec)));
    return commands.out();
  }
}
