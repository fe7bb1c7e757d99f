package io.herald.lab.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.herald.lab.router.Radvd;
import io.herald.model.testing.LongRunning;
import io.herald.model.testing.NeedsRoot;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests a pool that follows the IPv6 prefix, with the real radvd. */
@NeedsRoot
@LongRunning
class PrefixIT {
  /** The target is 60 s. */
  private static final Duration LIMIT = Duration.ofMinutes(2);

  private static final String POOL =
      """
      apiVersion: metallb.io/v1beta1
      kind: IPAddressPool
      metadata: {name: lan, namespace: herald-system}
      spec:
        addresses: [192.168.1.210-192.168.1.220]
        ipv6Prefix: {suffixes: ["::1000-::1fff"]}
      ---
      apiVersion: metallb.io/v1beta1
      kind: L2Advertisement
      metadata: {name: all, namespace: herald-system}
      """;

  @Test
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void services_followTheRoutersPrefix_andNoStrayOne() throws IOException {
    try (var cluster = Cluster.start(2)) {
      var lab = cluster.lab();
      lab.nodes().forEach(node -> Radvd.acceptOn(node.host()));
      Radvd.acceptOn(lab.clientHost());
      try (var router =
              new Radvd(lab.lan().plug("gateway", lab.addresses().otherHost()), lab.folder());
          var stray =
              new Radvd(lab.lan().plug("stray", lab.addresses().bgpRouter(1)), lab.folder())) {
        cluster.configure(POOL);
        cluster.expect().awaitPools(Set.of("lan"));
        cluster.configure(Cluster.service("both", "ipFamilyPolicy: RequireDualStack"));
        cluster.configure(
            Cluster.annotated(
                "pinned", "metallb.io/loadBalancerIPs: \"::1053\"", "ipFamilies: [IPv6]"));
        assertThat(cluster.eventMessage("pinned", "WaitingForNetwork")).contains("IPv6 prefix");

        router.advertise("2001:db8:a::/64");
        awaitPrefix(cluster, "2001:db8:a::", "the first prefix");

        stray.advertise("2001:db8:bad::/64");
        await()
            .during(Duration.ofSeconds(45))
            .atMost(Duration.ofSeconds(55))
            .untilAsserted(() -> assertAddresses(cluster, "2001:db8:a::"));
        assertThat(lab.nodes().get(0).namespace().run("ip", "-6", "addr").output())
            .contains("2001:db8:bad:");
        stray.stop();

        router.advertise("2001:db8:b::/64", "2001:db8:a::/64");
        awaitPrefix(cluster, "2001:db8:b::", "the old prefix is withdrawn");
        assertThat(cluster.eventMessage("both", "AddressRenumbered"))
            .startsWith("2001:db8:b::1000 replaces 2001:db8:a::1000");

        router.advertise("2001:db8:c::/64");
        awaitPrefix(cluster, "2001:db8:c::", "the old prefix is not withdrawn");
        cluster
            .expect()
            .awaitMetric("herald_pool_ipv6_prefix{pool=\"lan\",prefix=\"2001:db8:c::/64\"} 1.0");
        assertThat(lab.api().list("v1", "Event", "default").toString())
            .doesNotContain("2001:db8:bad:");
      } catch (RuntimeException | AssertionError e) {
        cluster.keepLogs("PrefixIT");
        throw e;
      }
    }
  }

  private static void awaitPrefix(Cluster cluster, String prefix, String what) {
    long began = System.nanoTime();
    await().atMost(LIMIT).untilAsserted(() -> assertAddresses(cluster, prefix));
    cluster.expect().awaitPage(prefix + "1000", Cluster.PORT);
    cluster.expect().awaitPage(prefix + "1053", Cluster.PORT);
    System.out.printf(
        "figure: %s: Services answer after %.1f s%n", what, (System.nanoTime() - began) / 1e9);
  }

  private static void assertAddresses(Cluster cluster, String prefix) {
    assertThat(cluster.ingress("both")).containsExactly("192.168.1.210", prefix + "1000");
    assertThat(cluster.ingress("pinned")).containsExactly(prefix + "1053");
  }
}
