package io.herald.cluster.spread;

import io.herald.cluster.spread.Results.Value;
import io.herald.cluster.spread.Target.Policy;
import io.herald.datapath.local.script.GatewayRules;
import io.herald.lab.network.Addresses;
import io.herald.lab.probe.Client;
import io.herald.lab.probe.Observer;
import java.io.IOException;
import java.net.DatagramSocket;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * What the rules for a pool's gateway cost, and what a client behind it loses in a power failure.
 */
record GatewayCase(
    Workload workload, PacketCost cost, ChangeCases changes, Results results, int rounds) {

  private static final List<Target> MEASURED =
      Target.ON_LAN.stream()
          .filter(target -> target.spread() && target.policy() == Policy.Local)
          .toList();

  /** The two clients do not send at the same instants. */
  private static final int SLACK_REQUESTS = 2;

  private static final String NAT_TABLE = "inet reply-cost";

  void run() {
    try (var network = new SecondNetwork(workload)) {
      network.annotate(SecondNetwork.GATEWAYS);
      network.awaitServing();
      compareCost(network, "another packet on the default route", false);
      compareCost(network, "a reply", true);
      var own = workload.cluster().addresses().observer();
      try (var outside =
          Client.start(
              network.outside(),
              new Observer(own.mac(), own.ipv4(), own.ipv6()),
              workload.cluster().disk())) {
        for (int round = 0; round < rounds; round++) {
          changes.awaitBaseline();
          network.awaitServing();
          powerOff(network, outside);
        }
      }
    }
  }

  /**
   * The client stands for a pod on another node, whose reply gets the Service's address on its way
   * out.
   */
  private void compareCost(SecondNetwork network, String what, boolean translated) {
    var node = changes.announcer();
    var via = node.host().addresses();
    var client = workload.cluster().clientHost().namespace();
    client.ip(
        "route replace " + SecondNetwork.OUTSIDE4 + " via " + via.ipv4(),
        "route replace " + SecondNetwork.OUTSIDE6 + " via " + via.ipv6());
    var rules =
        """
        table %s {
          chain out {
            type nat hook postrouting priority srcnat
            udp dport %d snat ip to %s
            udp dport %2$d snat ip6 to %s
          }
        }
        """;
    var target = MEASURED.get(0);
    node.namespace()
        .runWithInput(
            rules.formatted(
                NAT_TABLE,
                Target.ECHO_PORT,
                translated ? target.in(false).address() : via.ipv4(),
                translated ? target.in(true).address() : via.ipv6()),
            "nft",
            "-f",
            "-")
        .orThrow("nft");
    try {
      var costs =
          cost.measure(
              List.of(() -> enable(false), () -> enable(true)),
              MEASURED,
              GatewayCase::flow,
              Map.of(network.firewall(), node.name()));
      results.add(
          "CPU for " + what + ", without and with the gateway's rules, ns",
          Policy.Local,
          Results.NO_GOAL,
          each ->
              MEASURED.contains(each)
                  ? Value.of(true, "%.0f, %.0f", costs.get(0).get(each), costs.get(1).get(each))
                  : Value.NOT_APPLICABLE);
    } finally {
      node.namespace().run("nft", "delete table " + NAT_TABLE);
    }
  }

  private static DatagramSocket flow(Target target) throws IOException {
    var socket = new DatagramSocket();
    socket.connect(
        Addresses.parse(target.ipv6() ? SecondNetwork.OUTSIDE6 : SecondNetwork.OUTSIDE4),
        Target.ECHO_PORT);
    return socket;
  }

  private void enable(boolean enabled) {
    var command = "add table " + GatewayRules.TABLE + (enabled ? "" : " { flags dormant; }");
    changes.announcer().namespace().run("nft", command).orThrow("nft " + command);
  }

  private void powerOff(SecondNetwork network, Client outside) {
    try (var near = new NewConnections(workload.cluster(), Target.ON_LAN);
        var far = new NewConnections(outside, Target.ON_LAN)) {
      Threads.sleep(Duration.ofSeconds(1));
      network.powerOff(changes.announcer());
      Threads.sleep(Duration.ofSeconds(5));
      var seen = Threads.forEach(List.of(near, far), NewConnections::stop);
      results.addWithLocalGoal(
          "the announcing node powers off: requests lost on the LAN, and behind the gateway",
          "at most " + SLACK_REQUESTS + " more",
          target -> {
            int onLan = seen.get(near).get(target).lost();
            int behind = seen.get(far).get(target).lost();
            return Value.of(behind <= onLan + SLACK_REQUESTS, "%d, %d", onLan, behind);
          });
    }
    network.powerOn(changes.announcer());
  }
}
