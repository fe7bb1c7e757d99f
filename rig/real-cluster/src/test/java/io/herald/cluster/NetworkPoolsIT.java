package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.lab.SpeakerExpectations;
import io.herald.lab.node.Node;
import io.herald.lab.router.DhcpServer;
import io.herald.lab.router.Radvd;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the manual's pages about DHCP and the IPv6 prefix, with dnsmasq and radvd. */
@OnCluster(nodes = 2, installed = false)
class NetworkPoolsIT {
  private static final String PLUGIN = "PATH=$PATH:$PWD/bin; ";

  private final TestCluster herald;

  NetworkPoolsIT(TestCluster herald) {
    this.herald = herald;
  }

  @Test
  void installationWithoutARange_servesPagesAtAddressesFromTheNetwork(@TempDir Path folder)
      throws IOException {
    var cluster = herald.cluster();
    var router = cluster.lan().plug("home-router", cluster.addresses().bgpRouter(4));
    var terminal = new Terminal(cluster, folder).onClient();
    var hosts =
        Stream.concat(cluster.nodes().stream().map(Node::host), Stream.of(cluster.clientHost()))
            .toList();
    try (var dhcp =
            new DhcpServer(
                DhcpServer.Kind.DNSMASQ, router, Duration.ofMinutes(2), cluster.folder());
        var radvd = new Radvd(router, cluster.folder())) {
      dhcp.start();
      herald.uninstall();
      terminal.succeed("bin/install --dhcp");
      terminal.succeed("bin/install --dhcp --check");
      serviceGetsALease(terminal, dhcp);

      hosts.forEach(Radvd::acceptOn);
      radvd.advertise("2001:db8:a::/64");
      assertThat(follow(terminal, "docs/ipv6-prefix.md", "Create the pool"))
          .contains("POOL     IPV6 PREFIX\nglobal   2001:db8:a::/64");
      assertThat(herald.awaitPage("2001:db8:a::1080")).startsWith("web-");
    } finally {
      router.powerOff();
      hosts.forEach(
          host -> host.namespace().run("ip", "-6", "addr", "flush", "to", "2001:db8:a::/64"));
    }
  }

  private void serviceGetsALease(Terminal terminal, DhcpServer dhcp) throws IOException {
    herald.web("web", 1);
    var explained = follow(terminal, "docs/dhcp.md", "Create a Service");
    var address = herald.awaitAddress("web");
    assertThat(herald.awaitPage(address)).startsWith("web-");
    var mac = dhcp.leases().get(address);

    assertThat(explained)
        .containsPattern("default/web +dhcp +%s +%s +\\S+ +20\\S+Z".formatted(address, mac));
    assertThat(terminal.run("bin/herald status").output()).contains(mac);
    assertThat(herald.kubectl("-n herald-system get ipaddresspool dhcp -o yaml"))
        .contains(mac, "expires:");
    assertThat(herald.kubectl("-n herald-system get ipaddresspools"))
        .containsPattern("192.168.\\S+/\\d+");
    assertThat(SpeakerExpectations.ask(herald.allocator(), "/metrics"))
        .contains(
            "herald_dhcp_lease_duration_seconds{ip=\"%s\",mac=\"%s\",pool=\"dhcp\"} 120"
                .formatted(address, mac));

    long began = System.nanoTime();
    herald.service("second", "web");
    assertThat(
            Figures.timeUntil(
                "a new Service answers at its leased address after",
                began,
                TestCluster.WAIT_TIMEOUT,
                () -> herald.answers("second")))
        .isTrue();
  }

  /** Runs the commands of a section, and returns their output. */
  private static String follow(Terminal terminal, String page, String section) {
    return new Manual(page)
        .commands(section).stream()
            .map(command -> terminal.succeed(PLUGIN + command.text()))
            .collect(Collectors.joining());
  }
}
