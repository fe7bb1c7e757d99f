package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what {@code doctor} and {@code explain} say about a Service that does not work. */
@OnCluster(installed = false)
class SilentServiceIT extends TrafficFixture {
  /** Admits only the traffic of pods, as a node does on which Docker has set the forward policy. */
  private static final String DROP_FORWARDED =
      """
      table inet test {
        chain forward {
          type filter hook forward priority 10; policy drop;
          ip saddr 10.244.0.0/16 accept
          ip6 saddr fd00:10:244::/48 accept
        }
      }
      """;

  SilentServiceIT(TestCluster herald, @TempDir Path folder) {
    super(herald, folder);
  }

  private void assertFinds(String command, String... phrases) {
    await()
        .atMost(Duration.ofSeconds(90))
        .untilAsserted(
            () -> {
              var result = terminal.run("bin/herald " + command);
              assertThat(result.output()).contains(phrases);
              assertThat(result.exit()).as(result.output()).isEqualTo(1);
            });
  }

  @Test
  void firewallCutsOffTheOnlyPodOfALocalService_bothCommandsNameTheNodeAndTheForwardChain() {
    installWithTheNodeRules();
    herald.awaitSpeakers();
    herald.pool("192.168.1.175/32");
    herald.web("dns", 1, "externalTrafficPolicy: Local");
    String address = herald.awaitAddress("dns");
    herald.awaitPage(address);
    var owner = herald.awaitAnnouncer(address);
    await()
        .atMost(Duration.ofSeconds(60))
        .untilAsserted(
            () ->
                assertThat(command("explain dns"))
                    .contains("port 80 accepts connections (so does node port"));

    owner.namespace().run("nft", DROP_FORWARDED).orThrow("nft");
    var clients = request(address);
    try {
      String advice = "forward chain of the firewall";
      assertFinds("doctor", "default/dns", advice + " on " + owner);
      // This firewall also fails the node's forwarding check, so explain may report either.
      assertFinds("explain dns", "default/dns", owner.toString(), advice);
      Figures.print("doctor", terminal.run("bin/herald doctor").output());
      owner.namespace().run("nft", "delete table inet test").orThrow("nft");
      await()
          .atMost(Duration.ofSeconds(60))
          .untilAsserted(
              () ->
                  assertThat(terminal.run("bin/herald doctor").output())
                      .doesNotContain("NoAnswer"));
    } finally {
      clients.stop();
    }
  }

  @Test
  void noPoolAllowsTheNamespace_explainNamesTheRestriction() {
    installWithTheNodeRules();
    herald.awaitSpeakers();
    herald.apply(
        """
        apiVersion: metallb.io/v1beta1
        kind: IPAddressPool
        metadata: {name: shops, namespace: herald-system}
        spec: {addresses: [192.168.1.176/32], serviceAllocation: {namespaces: [shop]}}
        """);
    await()
        .untilAsserted(
            () ->
                assertThat(terminal.run("bin/herald addresses").output())
                    .contains("shops")
                    .doesNotContain("192.168.1.175"));

    herald.service("outsider", "none");

    assertFinds("explain outsider", "allows the namespace \"default\"");
  }
}
