package io.herald.lab.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.herald.lab.Lab;
import io.herald.lab.LabOptions;
import io.herald.lab.router.DhcpServer;
import io.herald.model.testing.LongRunning;
import io.herald.model.testing.NeedsRoot;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests a DHCP pool against a real server, on nodes that have leases of their own. By default the
 * server is Kea, because dnsmasq grants no lease of less than two minutes. The properties {@code
 * herald.dhcp} and {@code herald.dhcp.seconds} select the server and the lease time.
 */
@NeedsRoot
class DhcpIT {
  private static final DhcpServer.Kind KIND =
      DhcpServer.Kind.valueOf(System.getProperty("herald.dhcp", "kea").toUpperCase(Locale.ROOT));
  private static final Duration LEASE_TIME =
      Duration.ofSeconds(Integer.getInteger("herald.dhcp.seconds", 24));
  private static final Duration LIMIT = LEASE_TIME.plusSeconds(120);
  private static final String POOLS =
      """
      apiVersion: metallb.io/v1beta1
      kind: IPAddressPool
      metadata: {name: leased, namespace: herald-system}
      spec: {dhcp: {releaseAfterSeconds: 1}}
      ---
      apiVersion: metallb.io/v1beta1
      kind: IPAddressPool
      metadata: {name: fixed, namespace: herald-system}
      spec: {addresses: [192.168.1.210-192.168.1.212], autoAssign: false}
      ---
      apiVersion: metallb.io/v1beta1
      kind: L2Advertisement
      metadata: {name: all, namespace: herald-system}
      """;
  private static final String ON_MASTER = "herald.io/preferred-node: k8s-master";

  private Cluster cluster;
  private Lab lab;
  private DhcpServer server;
  private NodeLeases nodes;
  private String address;
  private String mac;

  @Test
  @Tag("gate")
  void lease_isRenewed_afterItsNodeDiesWithTheApiServer() throws Throwable {
    withLeases(this::announcerDiesWithTheApiServer);
  }

  /** The cases share one test, because each needs the leases of the one before. */
  @Test
  @LongRunning
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void service_keepsItsLeaseThroughFailuresOfNodesAndServer() throws Throwable {
    withLeases(
        () -> {
          serverLosesItsDatabase();
          announcerDiesWithTheApiServer();
          allNodesRestartWhileTheServerIsDown();
          offerInAnotherPoolIsIgnored();
          reservationRenumbers();
          nodes.assertUndisturbed();
          assertNodesKeepTheirNames();
          lastServiceIsDeleted();
          nodeIsDeleted();
        });
  }

  private void withLeases(ThrowingRunnable steps) throws Throwable {
    try (var started =
        Cluster.start(LabOptions.defaults().withNodes(3).withControlPlaneOnMaster(true))) {
      cluster = started;
      lab = cluster.lab();
      try (var dhcp =
          new DhcpServer(
              KIND,
              lab.lan().plug("dhcp", lab.addresses().otherHost()),
              LEASE_TIME,
              lab.folder())) {
        server = dhcp;
        server.start();
        nodes = new NodeLeases(lab);
        servicesGetLeases();
        steps.run();
      } catch (RuntimeException | AssertionError e) {
        cluster.keepLogs("DhcpIT-" + KIND);
        throw e;
      }
    }
  }

  private void servicesGetLeases() throws IOException {
    cluster.configure(POOLS);
    cluster.expect().awaitPools(Set.of("leased", "fixed"));
    var shared = ON_MASTER + ", metallb.io/allow-shared-ip: key";
    cluster.configure(Cluster.annotated("web", shared));
    address = cluster.serve("web");
    cluster.configure(Cluster.annotated("web2", shared).replace("port: 8080", "port: 8081"));
    assertThat(cluster.serve("web2")).isEqualTo(address);
    for (var name : List.of("fixed", "fixed2")) {
      cluster.configure(Cluster.annotated(name, ON_MASTER + ", metallb.io/address-pool: fixed"));
    }
    cluster.configure(Cluster.annotated(lab.nodes().get(1).name(), ON_MASTER));
    assertThat(cluster.serve(lab.nodes().get(1).name()))
        .as("a Service with the name of a node")
        .isNotEqualTo(address);

    eventually(() -> assertThat(pool().findValuesAsText("expires")).hasSize(2));
    mac = pool().findValuesAsText("mac").get(0);
    assertThat(server.leases()).containsEntry(address, mac).hasSize(lab.nodes().size() + 2);
    assertNodesKeepTheirNames();
  }

  private void serverLosesItsDatabase() throws IOException {
    server.restartWithEmptyDatabase();
    awaitLease();
    nodes.assertUndisturbed();
    assertThat(cluster.ingress("web")).containsExactly(address);
  }

  private void announcerDiesWithTheApiServer() {
    var master = lab.nodes().get(0);
    // The fixed addresses fail over at the same moment, so their times can be compared.
    var all =
        Stream.of("web", lab.nodes().get(1).name(), "fixed", "fixed2").map(cluster::serve).toList();
    cluster.expect().awaitStandbys(all);
    var failovers = all.stream().map(one -> new Failover(cluster, one)).toList();
    assertThat(failovers).extracting(Failover::owner).containsOnly(master);

    lab.powerOff(master);
    failovers.forEach(
        failover ->
            System.out.println(failover.address() + ": moved to " + failover.awaitNewOwner()));
    failovers.forEach(Failover::stop);
    var period = LEASE_TIME.multipliedBy(3);
    await()
        .during(period)
        .atMost(period.plus(LEASE_TIME))
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(() -> assertThat(server.leases()).containsEntry(address, mac));
    cluster.assertOneAnswerer(address);
    cluster.expect().awaitPage(address, Cluster.PORT);
  }

  /** No speaker remembers anything afterwards, and the server stays down past the expiry. */
  private void allNodesRestartWhileTheServerIsDown() throws IOException {
    server.stop();
    lab.nodes().stream().skip(1).forEach(lab::powerOff);
    lab.nodes().forEach(lab::powerOn);
    cluster.configure(Cluster.service("late"));
    eventually(() -> assertThat(server.leases()).doesNotContainKey(address));
    eventually(
        () ->
            assertThat(lab.api().get("v1", "Service", "default", "late").orElseThrow().toString())
                .contains("waits for a DHCP lease; no DHCP server answers"));
    assertThat(cluster.eventMessage("web", "DHCPRenewalFailed")).contains(address, mac);
    assertThat(cluster.serve("web")).isEqualTo(address);
    cluster.expect().awaitPage(address, Cluster.PORT);
    anotherHostTakesAnExpiredAddress();

    server.start();
    awaitLease();
    eventually(() -> assertThat(cluster.ingress(lab.nodes().get(1).name())).hasSize(1));
    eventually(() -> assertThat(cluster.ingress("late")).hasSize(1));
    assertThat(cluster.ingress("web")).containsExactly(address);
  }

  private void anotherHostTakesAnExpiredAddress() {
    var service = lab.nodes().get(1).name();
    var taken = cluster.serve(service);
    var host = lab.lan().plug("laptop", lab.addresses().bgpRouter(1)).namespace();
    host.ip("addr add " + taken + "/24 dev eth0");
    eventually(
        () -> {
          host.run("busybox", "arping", "-U", "-c1", "-w1", "-I", "eth0", taken);
          assertThat(cluster.ingress(service)).isEmpty();
        });
  }

  private void offerInAnotherPoolIsIgnored() throws IOException {
    server.reserve(mac, "192.168.1.212");
    eventually(() -> assertThat(pool().toString()).contains("offers 192.168.1.212"));
    assertThat(server.log()).doesNotContainPattern("DECLINE.*192.168.1.212");
    assertThat(server.leases()).doesNotContainKey("192.168.1.212");
    assertThat(cluster.ingress("web")).containsExactly(address);
  }

  private void reservationRenumbers() throws IOException {
    server.reserve(mac, "192.168.1.53");
    eventually(
        () ->
            assertThat(List.of(cluster.ingress("web"), cluster.ingress("web2")))
                .containsOnly(List.of("192.168.1.53")));
    assertThat(cluster.eventMessage("web", "AddressRenumbered"))
        .startsWith("192.168.1.53 replaces " + address);
    cluster.awaitSilence(address);
    address = cluster.serve("web");
    cluster.expect().awaitPage(address, Cluster.PORT);
  }

  private void lastServiceIsDeleted() throws IOException {
    assertThat(server.log()).doesNotContain("RELEASE");
    List.of("web", "web2").forEach(name -> lab.api().delete("v1", "Service", "default", name));
    eventually(() -> assertThat(server.log()).containsPattern("RELEASE.*" + mac));
    eventually(() -> assertThat(server.leases()).doesNotContainKey(address));
    assertThat(pool().toString()).doesNotContain(mac);
  }

  private void nodeIsDeleted() {
    var gone = lab.nodes().get(2);
    var report = lab.nodes().get(0).memory().resolve("pools-report-" + gone);
    assertThat(report).exists();
    lab.powerOff(gone);
    lab.api().delete("v1", "Node", "", gone.name());
    await("its speaker to be forgotten")
        .atMost(Duration.ofMinutes(14))
        .untilAsserted(() -> assertThat(report).doesNotExist());
  }

  /** Of the two servers, only dnsmasq serves DNS. */
  private void assertNodesKeepTheirNames() {
    if (KIND == DhcpServer.Kind.DNSMASQ) {
      for (var node : lab.nodes()) {
        assertThat(
                lab.clientHost()
                    .namespace()
                    .run(
                        "busybox",
                        "nslookup",
                        "-type=a",
                        node + ".lan",
                        lab.addresses().otherHost().ipv4())
                    .output())
            .contains(nodes.address(node));
      }
    }
  }

  private void awaitLease() {
    eventually(() -> assertThat(server.leases()).containsEntry(address, mac));
  }

  private ObjectNode pool() {
    return lab.api()
        .get("metallb.io/v1beta1", "IPAddressPool", Cluster.HERALD, "leased")
        .orElseThrow();
  }

  private static void eventually(ThrowingRunnable assertions) {
    await().atMost(LIMIT).pollInterval(Duration.ofMillis(250)).untilAsserted(assertions);
  }
}
