package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.herald.lab.network.Host;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the administrator decides who gets an address, and that Herald lets go of one. */
@OnCluster(installed = false)
class TenantsIT extends TrafficFixture {
  private static final String ANNOTATE_POOL =
      "-n herald-system annotate --overwrite ipaddresspool lan ";

  /** A Service that no quota of load balancers counts. */
  static final String FOREIGN =
      """
      apiVersion: v1
      kind: Service
      metadata: {name: %s, namespace: %s, annotations: {herald.io/announce-foreign: "true"}}
      spec: {externalIPs: [%s], selector: {app: web}, ports: [{port: 80}]}
      """;

  TenantsIT(TestCluster herald, @TempDir Path folder) {
    super(herald, folder);
  }

  private void install(String range) {
    installWithTheNodeRules();
    herald.awaitSpeakers();
    herald.pool(range);
  }

  private String create(String service) {
    herald.service(service, "none");
    return herald.awaitAddress(service);
  }

  private void awaitEvent(String service, String text) {
    await()
        .untilAsserted(
            () -> assertThat(herald.kubectl("describe service " + service)).contains(text));
  }

  @Test
  void severalAddresses_needThePoolsPermission() {
    install("192.168.1.130-192.168.1.150");
    herald.apply(
        TestCluster.balanced("listing", "none")
            .replace(
                "listing}",
                "listing, annotations: {metallb.io/loadBalancerIPs: '192.168.1.146,192.168.1.147,192.168.1.148,192.168.1.149,192.168.1.150'}}"));
    herald.awaitAddress("listing");
    herald.apply(
        TestCluster.balanced("counting", "none")
            .replace("counting}", "counting, annotations: {herald.io/addresses: '16'}}"));

    for (String service : List.of("listing", "counting")) {
      awaitEvent(service, "add default to the annotation herald.io/allow-several-addresses");
      assertThat(herald.addresses(service)).hasSize(1);
    }

    herald.kubectl(ANNOTATE_POOL + "herald.io/allow-several-addresses=default");

    herald.awaitAddresses("listing", 5);
    herald.awaitAddresses("counting", 16);
  }

  @Test
  void foreignAddress_needsThePoolsPermission_andCapturesNone() {
    install("192.168.1.160-192.168.1.161");
    herald.web("web", 1);
    String own = herald.awaitAddress("web");
    herald.apply(FOREIGN.formatted("published", "default", "192.168.1.161"));
    awaitEvent("published", "add default to the annotation herald.io/allow-foreign-addresses");
    assertThat(herald.page("192.168.1.161", 80)).isEmpty();

    herald.kubectl(ANNOTATE_POOL + "herald.io/allow-foreign-addresses=true");
    herald.awaitPage("192.168.1.161");
    herald.apply(FOREIGN.formatted("thief", "kube-public", own));
    try {
      for (String command : List.of("doctor", "explain default/web", "explain kube-public/thief")) {
        assertThat(terminal.run("bin/herald " + command).output())
            .contains(own + ", the address of default/web");
      }
      herald.kubectl("delete service web");
      awaitEvent("thief -n kube-public", "it is remembered for default/web");

      assertThat(create("web")).isEqualTo(own);
      awaitEvent("web", "which was remembered");
    } finally {
      herald.kubectl("delete service thief -n kube-public");
    }
  }

  @Test
  void servicesComeAndGo_noneGetsTheBroadcastAddress_untilThePoolIsFull() {
    install("192.168.1.248/29");
    for (int i = 0; i < 10; i++) {
      assertThat(create("passing" + i)).isNotEqualTo("192.168.1.255");
      herald.kubectl("delete service passing" + i);
    }
    for (int i = 0; i < 7; i++) {
      assertThat(create("staying" + i)).isNotEqualTo("192.168.1.255");
    }

    assertThat(create("last")).isEqualTo("192.168.1.255");
  }

  @Test
  void namespaceGetsAPoolWithAHigherPriority_serviceIsCreatedAgain_getsThatPoolsAddress() {
    install("192.168.1.170-192.168.1.171");
    create("shop");
    herald.apply(
        """
        apiVersion: metallb.io/v1beta1
        kind: IPAddressPool
        metadata: {name: team, namespace: herald-system}
        spec: {addresses: [192.168.1.175/32], serviceAllocation: {priority: 1, namespaces: [default]}}
        """);
    await().untilAsserted(() -> assertThat(command("addresses")).contains("192.168.1.175"));

    herald.kubectl("delete service shop");

    assertThat(create("shop")).isEqualTo("192.168.1.175");
  }

  @Test
  void anotherClusterAnnouncesTheAddress_clientsStayThere_andTheRestFollowAtTheRelease() {
    install("192.168.1.180/32");
    herald.web("web", 1);
    String address = herald.awaitAddress("web");
    herald.awaitPage(address);
    pause(8000);
    var client = herald.cluster().clientHost().namespace();
    String ours = herald.awaitAnnouncer(address).host().addresses().mac();
    Host other = herald.cluster().lan().plug("other", herald.cluster().addresses().otherHost());
    String theirs = other.addresses().mac();
    try (var busy = request(address)) {
      other.namespace().ip("addr add " + address + "/32 dev eth0");
      other
          .namespace()
          .run("busybox", "arping", "-q", "-U", "-c", "5", "-I", "eth0", "-s", address, address)
          .orThrow("arping");
      // Herald refreshes its announcement at least once in this time.
      await()
          .during(Duration.ofSeconds(80))
          .atMost(Duration.ofSeconds(90))
          .until(() -> client.run("ip", "neigh", "show", address).output().contains(theirs));

      // Herald still answers requests, so a client that asks again can return to it.
      client.ip("neigh replace " + address + " dev eth0 lladdr " + ours + " nud reachable");
      long begun = System.nanoTime();
      herald.kubectl("delete service web");

      assertThat(
              Figures.timeUntil(
                  "a client reaches the other cluster after the release",
                  begun,
                  Duration.ofSeconds(10),
                  () -> client.run("ip", "neigh", "show", address).output().contains(theirs)))
          .isTrue();
      assertThat(busy.stop().sent()).isPositive();
    } finally {
      herald.cluster().lan().remove(other);
    }
  }
}
