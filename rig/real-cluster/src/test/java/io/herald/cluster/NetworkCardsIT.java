package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.herald.cluster.spread.OpenConnections.Outcome;
import io.herald.lab.HostNames;
import io.herald.lab.network.HostAddresses;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a node with two cards in one subnet, a clone of a node, and ways to drain a node. */
@OnCluster(installed = false)
class NetworkCardsIT extends TrafficFixture {
  private static final String ADAPTER_MAC = "02:00:00:00:00:23";
  private static final String CLONE_MAC = "02:00:00:00:00:99";

  /** The address that the built-in card keeps while the adapter has the node's own. */
  private static final String SECOND_ADDRESS = "192.168.0.23/16";

  NetworkCardsIT(TestCluster herald, @TempDir Path folder) {
    super(herald, folder);
  }

  @Test
  void nodeBeginsToUseASecondCard_theAddressFollows_andWorksWithAStrictFilter() {
    installAsTheReadmeSays();
    // The kernel itself ends masqueraded connections when their route changes, so only the Service
    // with policy Local has clients.
    targets = ORDINARY.subList(0, 1);
    workload.announceFrom(c, targets);
    workload.awaitStandbys(targets);
    List<String> routes =
        c.namespace()
            .run("ip", "-4", "route", "show", "dev", "eth0")
            .orThrow("ip route")
            .lines()
            .filter(route -> route.contains(" via "))
            .toList();

    try (var connections = open()) {
      useAdapter(routes);
      await().until(() -> isAnsweredOnlyBy(ADAPTER_MAC));
      c.namespace().sysctl("ipv4/conf/all/rp_filter", "1");
      pause(3000);

      assertThat(connections.end(RECOVERY)).noneMatch(Outcome::broken);
      for (int i = 0; i < 10; i++) {
        assertThat(herald.page(ADDRESS, 80)).as("connection %d", i).isPresent();
      }
      await()
          .untilAsserted(
              () ->
                  assertThat(command("doctor"))
                      .doesNotContain("NodeCheckFailed", "NodeRulesBlocked", "InterfaceProblem"));
      assertThat(isAnsweredOnlyBy(ADAPTER_MAC)).isTrue();
    } finally {
      removeAdapter(routes);
    }
    await().until(() -> isAnsweredOnlyBy(c.host().addresses().mac()));
  }

  private boolean isAnsweredOnlyBy(String mac) {
    var report = cluster.client().whoHas(List.of(ADDRESS), Duration.ofMillis(200)).get(ADDRESS);
    return report != null && report.answerers() == 1 && report.answerer().equals(mac);
  }

  /** Gives node c's address and routes to a new card, which sorts last by index and by name. */
  private void useAdapter(List<String> routes) {
    cluster
        .lan()
        .namespace()
        .ip(
            "link add usb master br0 up type veth peer name usb0 address %s netns %s"
                .formatted(ADAPTER_MAC, c.namespace().name()));
    c.namespace()
        .sysctl(
            "ipv6/conf/usb0/disable_ipv6",
            "1",
            "ipv4/conf/all/rp_filter",
            "2",
            "ipv4/conf/all/arp_ignore",
            "1",
            "ipv4/conf/all/arp_announce",
            "2");
    c.namespace().ip("link set usb0 up", "addr add " + ownAddress() + " dev usb0 metric 100");
    c.namespace().ip(through("usb0", routes));
    c.namespace()
        .ip(
            "addr del " + ownAddress() + " dev eth0",
            "addr add " + SECOND_ADDRESS + " dev eth0 metric 600");
    forgetNode();
  }

  private void removeAdapter(List<String> routes) {
    c.namespace().sysctl("ipv4/conf/all/rp_filter", "2");
    c.namespace().run("ip", "addr", "del", SECOND_ADDRESS, "dev", "eth0");
    c.namespace().ip("addr replace " + ownAddress() + " brd + dev eth0");
    c.namespace().ip(through("eth0", routes));
    c.namespace().run("ip", "link", "del", "usb0");
    c.namespace()
        .sysctl(
            "ipv4/conf/all/rp_filter",
            "1",
            "ipv4/conf/all/arp_ignore",
            "0",
            "ipv4/conf/all/arp_announce",
            "0");
    forgetNode();
  }

  private static List<String> through(String card, List<String> routes) {
    return routes.stream().map(route -> "route replace " + route.strip() + " dev " + card).toList();
  }

  private String ownAddress() {
    return c.host().addresses().ipv4() + "/" + c.host().addresses().prefix4();
  }

  /** Removes node c from the ARP caches of the other hosts. */
  private void forgetNode() {
    List.of(
            a.namespace(),
            b.namespace(),
            cluster.lan().host(HostNames.API).namespace(),
            cluster.clientHost().namespace(),
            cluster.lan().namespace())
        .forEach(host -> host.run("ip", "neigh", "flush", "to", c.host().addresses().ipv4()));
  }

  @Test
  void excludeLabelIsIgnored_bothDrainsMoveTheAddresses_andACloneIsReported() {
    installAsTheReadmeSays();
    // Removing the setting replaces the speakers after the test, so that they forget the clone.
    set("HERALD_SERVICES_IGNORE_EXCLUDE_LABEL=true");
    workload.awaitRings();
    settle();

    try {
      assertThat(command("drain " + a)).contains(a + " announces nothing");
      assertThat(announcers()).doesNotContain(a);
    } finally {
      command("drain " + a + " --undo");
    }

    settle();
    removeUdpPorts();
    herald.kubectl(
        "drain "
            + a
            + " --ignore-daemonsets --skip-wait-for-delete-timeout=1 --pod-selector=app=server");
    await().until(() -> !announcers().contains(a));
    herald.kubectl("uncordon " + a);

    assertCloneIsReported();
  }

  private void assertCloneIsReported() {
    var own = c.host().addresses();
    // Only node c hears the clone, so that the other nodes keep reaching the real one.
    onSwitch("iifname \"clone\" oifname != \"%s\" drop".formatted(c));
    var clone =
        cluster
            .lan()
            .plug(
                "clone",
                new HostAddresses(
                    "192.168.0.99", own.prefix4(), "fd00:192:168:1::99", own.prefix6(), CLONE_MAC));
    try {
      clone.namespace().sysctl("ipv4/conf/all/arp_ignore", "8");
      clone
          .namespace()
          .ip("addr flush dev eth0 scope global", "addr add " + ownAddress() + " dev eth0");
      clone.namespace().run("curl", "-s", "-m", "2", "--noproxy", "*", "http://192.168.0.98:9/");
    } finally {
      cluster.lan().remove(clone);
      forgetNode();
    }

    await()
        .untilAsserted(
            () ->
                assertThat(terminal.run("bin/herald doctor").output())
                    .contains("ERROR", CLONE_MAC, own.mac(), own.ipv4())
                    .doesNotContain("clusterCIDR"));
  }
}
