package io.herald.commands.check;

import static io.herald.commands.Commands.ADVERTISEMENT;
import static io.herald.commands.Commands.POOL;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.commands.Commands;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs {@code check} at each of the manual's limits, and one step beyond it. */
class CheckLimitsTest {
  private static final String NEXT = "---\n";
  private static final String LAN = POOL.formatted("a", "10.0.0.0/16");
  private static final String ALL = ADVERTISEMENT.formatted("{}");
  private static final String SPREAD = "herald.io/spread: 'true'";
  private static final String MAC = "herald.io/virtual-mac: 'true'";
  private static final String RANGES = "service.beta.kubernetes.io/load-balancer-source-ranges";

  @TempDir private Path folder;

  private String check(String... documents) throws IOException {
    Commands commands = new Commands(folder);
    int status = commands.herald("check", "-f", commands.file("a.yaml", documents));
    assertThat(status).as("%s%s", commands.out(), commands.err()).isZero();
    return commands.problems();
  }

  private static String times(int number, String separator, IntFunction<String> item) {
    return IntStream.rangeClosed(1, number).mapToObj(item).collect(Collectors.joining(separator));
  }

  private static String service(int index, String annotations, String spec) {
    return """
        {apiVersion: v1, kind: Service, metadata: {name: s%d, annotations: {%s}},
         spec: {type: LoadBalancer, %s}}
        """
        .formatted(index, annotations, spec);
  }

  private static String services(int number, String annotations) {
    return times(number, NEXT, i -> service(i, annotations, ports(1)));
  }

  private static String port(int number) {
    return "ports: [{port: " + number + "}]";
  }

  private static String ports(int number) {
    return "ports: [" + times(number, ",", i -> "{name: p%d, port: %d}".formatted(i, i)) + "]";
  }

  private static String ranges(int number) {
    return times(number, ",", i -> "10.1." + i + ".0/24");
  }

  private static String restricted(int index, int ranges) {
    return service(
        index,
        "metallb.io/allow-shared-ip: k",
        port(index)
            + ", loadBalancerIP: 10.0.0.1, loadBalancerSourceRanges: ["
            + ranges(ranges)
            + "]");
  }

  private static String withPods(int number) {
    return service(1, "", ports(20))
        + """
        ---
        {apiVersion: discovery.k8s.io/v1, kind: EndpointSlice, addressType: IPv4, %s, endpoints: [%s],
         metadata: {name: s1, namespace: default, labels: {kubernetes.io/service-name: s1}}}
        """
            .formatted(
                ports(20),
                times(number, ",", i -> "{nodeName: n1, addresses: [10.2.0." + i + "]}"));
  }

  private static String nodes(int number) {
    return times(
        number,
        NEXT,
        i ->
            """
        {apiVersion: v1, kind: Node, metadata: {name: n%d, labels: {rack: a, row: b}},
         status: {addresses: [{type: InternalIP, address: 10.0.9.%d}]}}
        """
                .formatted(i, i));
  }

  private static String peer(String name, String spec) {
    return """
        {apiVersion: metallb.io/v1beta2, kind: BGPPeer,
         metadata: {name: %s, namespace: metallb-system}, spec: {peerASN: 9, %s}}
        """
        .formatted(name, spec);
  }

  private static String extras(IntFunction<String> line) {
    return """
        apiVersion: v1
        kind: ConfigMap
        metadata: {name: bgpextras, namespace: metallb-system}
        data:
          extras: |
        """
        + times(12_000, "", i -> "    ipv6 prefix-list a permit " + line.apply(i) + "\n");
  }

  private static String randomHost(Random random) {
    return "fd00:" + times(7, ":", i -> Integer.toHexString(random.nextInt(1 << 16))) + "/128";
  }

  private static Arguments limit(int limit, String warning, IntFunction<String> objects) {
    return Arguments.of(warning, objects.apply(limit), objects.apply(limit + 1));
  }

  static Stream<Arguments> limits() {
    return Stream.of(
        limit(1000, "neither shared nor spread", n -> service(1, SPREAD, ports(n))),
        limit(32, "dead nodes only for the first 32", n -> service(1, "", ports(n))),
        limit(64, "even to unused ones", n -> service(1, SPREAD, ports(n))),
        limit(64, "are probed", n -> times(n, NEXT, i -> service(i, SPREAD, port(i)))),
        limit(32, "ping only from the first 32", n -> restricted(1, n)),
        limit(32, RANGES, n -> service(1, RANGES + ": '" + ranges(n) + "'", ports(1))),
        limit(100, "no room left for 10.0.0.1", n -> times(n, NEXT, i -> restricted(i, 30))),
        limit(50, "pods times the number of ports", CheckLimitsTest::withPods),
        limit(0, "spec.selector", CheckLimitsTest::withPods),
        limit(64, "at most 64 addresses", n -> services(n, MAC)),
        limit(300, "more than 300 addresses", n -> services(n, SPREAD)),
        limit(32, "supports 32 speakers", CheckLimitsTest::nodes),
        limit(100, "supports 100 nodes", CheckLimitsTest::nodes));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("limits")
  void limit_causesAWarningOnlyOnceExceeded(String warning, String at, String beyond)
      throws IOException {
    assertThat(check(LAN, ALL, at)).doesNotContain(warning);
    assertThat(check(LAN, ALL, beyond)).containsPattern("WARNING .*" + warning + ".*a.yaml:\\d+");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      ports: [{port: 1, protocol: SCTP}]                 | only TCP and UDP are spread
      ports: [{port: 1}], sessionAffinity: ClientIP      | no spread Service can be probed
      ports: [{port: 1}], publishNotReadyAddresses: true | cannot withdraw
      """)
  void field_thatLimitsAFeature_isFoundWithoutAPool_butNotInAnotherClass(
      String spec, String warning) throws IOException {
    assertThat(check(service(1, SPREAD, spec))).contains(warning);
    assertThat(check(service(1, SPREAD, spec + ", loadBalancerClass: a.io/b")))
        .doesNotContain(warning);
  }

  @Test
  void spreadServiceThatIsExemptFromProbes_getsNoWarning() throws IOException {
    assertThat(check(service(1, SPREAD + ", herald.io/probe: 'false'", "ports: [{port: 1}]")))
        .doesNotContain("can be probed", "herald.io/probe");
  }

  @Test
  void virtualMac_withoutLayer2_hasNoEffect() throws IOException {
    assertThat(check(LAN, services(1, MAC))).contains("has no effect, because no L2Advertisement");
  }

  @Test
  void addressOfANode_cannotFailOver() throws IOException {
    String service =
        service(1, "", port(1) + "}, status: {loadBalancer: {ingress: [{ip: 10.0.9.1}]}");
    assertThat(check(LAN, ALL, nodes(2), service)).contains("cannot fail over");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      myASN: 2, peerAddress: 10.9.0.2                    | spec.myASN is 2
      myASN: 1, peerAddress: 10.9.0.2, routerID: 2.2.2.2 | spec.routerID is 2.2.2.2
      myASN: 1, peerAddress: 10.9.0.1, peerPort: 1179    | has the neighbor 10.9.0.1
      """)
  void peers_conflictOnlyOnACommonNode(String spec, String warning) throws IOException {
    String first =
        peer(
            "a",
            "myASN: 1, peerAddress: 10.9.0.1, routerID: 1.1.1.1, nodeSelectors: [{matchLabels: {rack: a}}]");
    String selective = peer("b", spec + ", nodeSelectors: [{matchLabels: {row: b}}]");

    assertThat(check(first, peer("b", spec))).containsPattern("metallb-system/b: .*" + warning);
    assertThat(check(LAN, ALL, first, selective)).doesNotContain(warning);
    assertThat(check(LAN, ALL, first, selective, nodes(1))).contains(warning);
  }

  @Test
  void gracefulRestart_withBfd_isAWarning() throws IOException {
    String spec = "myASN: 1, peerAddress: 10.9.0.1, enableGracefulRestart: true";
    assertThat(check(peer("a", spec))).doesNotContain("drops the routes");
    assertThat(check(peer("a", spec + ", bfdProfile: fast"))).contains("drops the routes");
  }

  @Test
  void extras_areJudgedByTheirCompressedSize() throws IOException {
    Random random = new Random(1);
    assertThat(check(LAN, ALL, extras(i -> "fd00::/64"))).startsWith("No problems");
    assertThat(check(LAN, ALL, extras(i -> randomHost(random))))
        .contains("data.extras", "cannot send more than 124 KiB to the other speakers");
  }

  @Test
  @Tag("scale")
  void tooManyRanges_orServices_areWarnings() throws IOException {
    Random random = new Random(1);
    String pools =
        times(
            16, NEXT, i -> POOL.formatted("p" + i, times(500, "\n  - ", j -> randomHost(random))));
    assertThat(check(pools, ALL)).contains("the ranges of all pools compress to");
    assertThat(check(services(10_001, ""))).contains("there are 10001 Services");
  }

  @Test
  void sharedAddress_withServiceSelectors_isAWarningEvenWithoutNodes() throws IOException {
    String selective =
        ADVERTISEMENT.formatted(
            "{serviceSelectors: [{matchExpressions: [{key: a, operator: DoesNotExist}]}]}");
    assertThat(check(LAN, selective, restricted(1, 1)))
        .contains("remove the annotation or the serviceSelectors");
  }

  private static String pool(String name, String spec) {
    return """
        {apiVersion: metallb.io/v1beta1, kind: IPAddressPool,
         metadata: {name: %s, namespace: metallb-system}, spec: {%s}}
        """
        .formatted(name, spec);
  }

  @Test
  void moreServicesThanLeases_isAnError() throws IOException {
    String leased = pool("a", "dhcp: {maxLeases: 2}");
    assertThat(check(leased, ALL, services(2, ""))).startsWith("No problems");

    Commands commands = new Commands(folder);
    String file = commands.file("b.yaml", leased, ALL, services(3, ""));
    assertThat(commands.herald("check", "-f", file)).isOne();
    assertThat(commands.problems()).containsPattern("default/s3: .*raise spec.dhcp.maxLeases");
  }

  @ParameterizedTest
  @CsvSource({
    "2001:db8:a::1080, true",
    "::1080, false",
    "2001:db8:a::80, false",
    "2001:db8:f::1080, false",
    "fd00::1080, false"
  })
  void requestedAddress_isAWarningIfItsPrefixCanChange(String address, boolean warns)
      throws IOException {
    Commands commands = new Commands(folder);
    String file =
        commands.file(
            "a.yaml",
            pool("a", "ipv6Prefix: {suffixes: ['::1000-::1fff']}"),
            pool("b", "addresses: ['2001:db8:f::/64']"),
            ALL,
            service(
                1,
                "metallb.io/loadBalancerIPs: '" + address + "'",
                "ipFamilies: [IPv6], " + port(1)));

    assertThat(commands.herald("check", "-f", file)).as(commands.err()).isLessThan(2);

    assertThat(commands.problems().lines())
        .filteredOn(line -> line.contains("when the prefix changes"))
        .hasSize(warns ? 1 : 0)
        .allMatch(line -> line.matches(".*metallb.io/loadBalancerIPs: .*the suffix ::1080.*"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      suffixes: ["::1fff-::2fff"]               | true
      suffixes: ["::1-::1000"]                  | true
      suffixes: ["::2000-::2fff"]               | false
      suffixes: ["::1080"], within: "fd00::/8"  | false
      suffixes: ["::1080"], interface: eth1     | false
      """)
  void suffixesOfTwoPools_overlapOnlyInOnePrefix(String second, boolean warns) throws IOException {
    String first = pool("a", "ipv6Prefix: {suffixes: ['::1000-::1fff', '::1001']}");
    assertThat(check(first, pool("b", "ipv6Prefix: {" + second + "}"), ALL))
        .containsPattern(
            warns ? "metallb-system/b: .*overlaps with pool a.*a.yaml:" : "^No problems");
  }
}
