package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.herald.cluster.spread.OpenConnections;
import io.herald.cluster.spread.SecondNetwork;
import io.herald.cluster.spread.Target;
import io.herald.cluster.spread.Workload;
import io.herald.lab.HostNames;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.node.Node;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A pool on a DMZ, behind a stateful firewall that checks sources. */
@OnCluster(installed = false)
class GatewayIT {

  private TestCluster herald;
  private Terminal terminal;
  private Workload workload;
  private SecondNetwork network;
  private List<Node> nodes;

  @BeforeEach
  void install(TestCluster cluster, @TempDir Path folder) {
    herald = cluster;
    nodes = herald.cluster().nodes();
    terminal = new Terminal(herald.cluster(), folder);
    herald.useSpreadOverlay();
    workload = new Workload(herald.cluster(), herald.api());
    workload.create(Target.ON_LAN);
    herald.awaitSpeakers();
    workload.awaitHealthy(Target.ON_LAN);
    network = new SecondNetwork(workload);
  }

  @AfterEach
  void returnToOneNetwork() {
    network.close();
  }

  @Test
  void gateway_makesRepliesPassTheFirewall() {
    assertThat(network.ask(network.outside()).answered()).isEmpty();

    network.annotate(SecondNetwork.GATEWAYS);
    network.awaitServing();

    assertAllAnswered("with the gateway");
  }

  /** The steps share one installation, which takes longer than any of them. */
  @Test
  void replies_passTheFirewall_onlyWhileThePoolNamesItsGateway() {
    repliesAreDiscardedWithoutTheAnnotation();
    aSilentGatewayGetsNoRule();
    network.annotate(SecondNetwork.GATEWAYS);
    network.awaitServing();
    assertThat(herald("explain local-spread"))
        .contains(
            "through the gateway 192.168.0.8 on eth0",
            "through the gateway fd00:192:168:1::8 on eth0");
    assertThat(herald("doctor")).doesNotContain("gateway");
    otherClientsAreServedAsBefore();
    theGatewayChangesItsMacAddress();
    aSmallerMtuDoesNotStopDownloads();
    aSpeakerRestarts();
    workload.useVirtualMacs(Target.ON_LAN, true);
    assertAllAnswered("with virtual MAC addresses");
    podsUseTheHostsNetwork();
    theAnnouncingNodeLosesPower();
    network.annotate("");
    awaitNoRules();
    assertThat(network.ask(network.outside()).answered()).isEmpty();
  }

  private void repliesAreDiscardedWithoutTheAnnotation() {
    nodes.forEach(node -> SecondNetwork.filterStrictly(node, true));
    awaitDoctor("rp_filter");
    nodes.forEach(node -> SecondNetwork.filterStrictly(node, false));
    assertThat(network.ask(network.outside()).answered()).isEmpty();
    awaitDoctor("by its default route on eth1", "herald.io/gateway");
    awaitNoRules();
  }

  private void aSilentGatewayGetsNoRule() {
    network.annotate("192.168.0.77, fd00:77::1");
    awaitDoctor(
        "192.168.0.77 is not used: it does not answer ARP on eth0",
        "fd00:77::1 is not used: no interface has both");
    assertThat(nodes).map(SecondNetwork::rules).containsOnly("");
  }

  private void otherClientsAreServedAsBefore() {
    for (var host : List.of(herald.cluster().clientHost(), nodes.get(0).host())) {
      assertThat(network.ask(host).unanswered()).as(host.name()).isEmpty();
    }
    var greet =
        "print scalar readline(IO::Socket::IP->new(PeerHost => $_, PeerPort => 7, Timeout => 5) || die) for @ARGV";
    var fromPod =
        herald
            .cluster()
            .kubectl(
                "exec",
                "deployment/server",
                "--",
                "/usr/bin/perl",
                "-MIO::Socket::IP",
                "-e",
                greet,
                "192.168.1.210",
                "192.168.1.213",
                "fd00:192:168:1::212");
    assertThat(fromPod.orThrow("connecting from a pod").lines()).hasSize(3);
    // Containers behind a private bridge reach a Service through their node, not through the
    // firewall.
    assertThat(SecondNetwork.rules(nodes.get(0)))
        .contains(SecondNetwork.UPLINK)
        .doesNotContain("br-");
  }

  private void theGatewayChangesItsMacAddress() {
    network.firewall().ip("link set eth0 address 02:00:00:00:08:08");
    assertAllAnswered("after the gateway's MAC address has changed");
  }

  /**
   * Without segmentation, a virtual link would carry frames of any size. The API server's host gets
   * the same MTU, because the nodes would drop its full frames.
   */
  private void aSmallerMtuDoesNotStopDownloads() {
    var api = herald.cluster().lan().host(HostNames.API).namespace();
    api.ip("link set eth0 mtu 1400");
    network.firewall().ip("link set eth0 mtu 1400");
    nodes.forEach(node -> node.namespace().ip("link set eth0 mtu 1400 gso_max_segs 1"));
    try {
      TestCluster.poll(
          "rules that lower the MSS",
          () ->
              Optional.of(nodes)
                  .filter(
                      all ->
                          all.stream()
                              .allMatch(node -> SecondNetwork.rules(node).contains("maxseg"))));
      assertAllAnswered("with a smaller MTU");
      awaitDoctor("UDP replies of more than 1400 bytes can be lost");
    } finally {
      nodes.forEach(node -> node.namespace().ip("link set eth0 mtu 1500 gso_max_segs 65535"));
      network.firewall().ip("link set eth0 mtu 1500");
      api.ip("link set eth0 mtu 1500");
    }
  }

  private void aSpeakerRestarts() {
    var node = nodes.get(1);
    try (var connections =
        OpenConnections.open(
            network.outside(), Target.ON_LAN.stream().filter(Target::spread).toList(), 12)) {
      herald.cluster().machine(node).killSpeaker();
      workload.awaitHealthy(Target.ON_LAN);
      assertThat(connections.end()).isNotEmpty().noneMatch(OpenConnections.Outcome::broken);
    }
    assertAllAnswered("after a speaker has restarted");
  }

  private void podsUseTheHostsNetwork() {
    herald
        .api()
        .patch(
            "/apis/apps/v1/namespaces/default/deployments/server",
            Json.read(
                "spec: {strategy: {type: Recreate, rollingUpdate: null}, template: {spec: {hostNetwork: true}}}"));
    herald.kubectl("rollout status deployment/server --timeout=180s");
    network.awaitServing();
  }

  private void theAnnouncingNodeLosesPower() {
    var node = nodes.get(2);
    workload.announceFrom(node, Target.ON_LAN);
    workload.awaitStandbys(Target.ON_LAN);
    network.powerOff(node);
    network.awaitServing();
    network.powerOn(node);
    workload.awaitSpeakers();
    network.awaitServing();
  }

  private void assertAllAnswered(String when) {
    assertThat(network.ask(network.outside()).unanswered()).as(when).isEmpty();
  }

  private void awaitNoRules() {
    TestCluster.poll(
        "no rules for gateways",
        () ->
            Optional.of(nodes)
                .filter(all -> all.stream().allMatch(node -> SecondNetwork.rules(node).isEmpty())));
  }

  private void awaitDoctor(String... phrases) {
    await()
        .atMost(TestCluster.WAIT_TIMEOUT)
        .pollDelay(Duration.ofSeconds(3))
        .untilAsserted(
            () -> assertThat(herald("doctor").replaceAll("\\s+", " ")).contains(phrases));
  }

  private String herald(String arguments) {
    return terminal.run("bin/herald " + arguments).output();
  }
}
