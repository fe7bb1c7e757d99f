package io.herald.cluster;

import static java.util.stream.Collectors.joining;

import io.herald.cluster.spread.Target.Policy;
import io.herald.lab.network.Addresses;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/**
 * A Service with random properties, for {@link OverlayIT}.
 *
 * @param port its port, which no other Service has
 * @param pods the nodes on which it has a ready pod
 * @param announcer the node that it prefers for its addresses
 */
record GeneratedService(
    int port,
    List<String> addresses,
    List<String> protocols,
    Policy policy,
    boolean spread,
    boolean affinity,
    SourceRanges ranges,
    List<String> pods,
    String announcer) {
  static final int CLOSED_PORT = 999;
  private static final List<String> PROTOCOLS = List.of("TCP", "UDP");

  /** The values of {@code loadBalancerSourceRanges}. */
  enum SourceRanges {
    NONE(""),
    EVERYWHERE("0.0.0.0/0, '::/0'"),
    /** These contain the pods and half of the LAN's clients, but no node. */
    SOME("192.168.32.0/24, 'fd00:192:168:1::32:0/112', 10.244.0.0/16, 'fd00:10:244::/48'");

    private final String yaml;

    SourceRanges(String yaml) {
      this.yaml = yaml;
    }
  }

  /**
   * Generates addresses with one to three Services each. Whatever the seed, every number of pods
   * occurs with both policies, spread and not spread.
   */
  static List<GeneratedService> generate(long seed, List<String> nodes) {
    var random = new Random(seed);
    var all = new ArrayList<GeneratedService>();
    for (var policy : Policy.values()) {
      for (boolean spread : List.of(false, true)) {
        for (int pods = 0; pods <= nodes.size(); pods++) {
          all.addAll(sharingAddresses(random, all.size() + 1, policy, spread, pods, nodes));
        }
      }
    }
    return List.copyOf(all);
  }

  private static List<GeneratedService> sharingAddresses(
      Random random, int number, Policy policy, boolean spread, int podCount, List<String> nodes) {
    boolean local = policy == Policy.Local;
    // A Service without pods stays reachable only beside another, so this case is always complete.
    boolean refusing = !local && podCount == 0;
    var both = List.of("192.168.17." + number, "fd00:192:168:1::1:" + number);
    var addresses = refusing ? both : oneOrBoth(random, both);
    var pods = sample(random, nodes, podCount);
    var announcer = sample(random, local && podCount > 0 ? pods : nodes, 1).get(0);
    int count = refusing ? 2 : 1 + random.nextInt(3);
    var services = new ArrayList<GeneratedService>();
    for (int i = 0; i < count; i++) {
      services.add(
          new GeneratedService(
              1000 + number + i,
              addresses,
              refusing ? PROTOCOLS : oneOrBoth(random, PROTOCOLS),
              policy,
              spread,
              random.nextInt(3) == 0,
              List.of(SourceRanges.values()).get(random.nextInt(SourceRanges.values().length)),
              pods,
              announcer));
      // Under policy Local, Services can share an address only if they have the same pods.
      if (!local) {
        pods = sample(random, nodes, random.nextInt(pods.isEmpty() ? 1 : 0, nodes.size() + 1));
      }
    }
    return services;
  }

  private static List<String> oneOrBoth(Random random, List<String> both) {
    return switch (random.nextInt(4)) {
      case 0 -> both.subList(0, 1);
      case 1 -> both.subList(1, 2);
      default -> both;
    };
  }

  private static List<String> sample(Random random, List<String> nodes, int count) {
    var shuffled = new ArrayList<>(nodes);
    Collections.shuffle(shuffled, random);
    return shuffled.stream().limit(count).sorted().toList();
  }

  String name() {
    return "generated-" + port;
  }

  /** The label that its pods must have. */
  String label() {
    return pods.isEmpty() ? "on-no-node" : "on." + String.join(".", pods);
  }

  /** Whether more than one node can get a share. */
  boolean usesSeveralNodes() {
    return spread && pods.size() >= (policy == Policy.Local ? 2 : 1);
  }

  String manifest() {
    return """
        apiVersion: v1
        kind: Service
        metadata:
          name: %s
          annotations:
            metallb.io/loadBalancerIPs: "%s"
            metallb.io/allow-shared-ip: generated
            herald.io/spread: "%s"
            herald.io/preferred-node: %s
        spec:
          type: LoadBalancer
          allocateLoadBalancerNodePorts: false
          ipFamilyPolicy: %s
          ipFamilies: %s
          externalTrafficPolicy: %s
          sessionAffinity: %s
          loadBalancerSourceRanges: [%s]
          selector: {%s: "true"}
          ports: [%s]
        """
        .formatted(
            name(),
            String.join(",", addresses),
            spread,
            announcer,
            addresses.size() > 1 ? "RequireDualStack" : "SingleStack",
            addresses.stream().map(address -> Addresses.isIpv6(address) ? "IPv6" : "IPv4").toList(),
            policy,
            affinity ? "ClientIP" : "None",
            ranges.yaml,
            label(),
            protocols.stream()
                .map(
                    protocol ->
                        "{name: port-%d, protocol: %s, port: %d, targetPort: 7}"
                            .formatted(protocols.indexOf(protocol), protocol, port))
                .collect(joining(", ")));
  }
}
