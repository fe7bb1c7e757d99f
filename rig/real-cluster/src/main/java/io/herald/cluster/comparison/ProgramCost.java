package io.herald.cluster.comparison;

import static io.herald.datapath.connections.ConnectionRules.PROGRAM_FOLDER;

import io.herald.cluster.RealCluster;
import io.herald.cluster.spread.RawClient;
import io.herald.cluster.spread.Target;
import io.herald.datapath.kernel.IngressProgram;
import io.herald.lab.Lab;
import io.herald.lab.network.LabException;
import io.herald.lab.network.Lan;
import io.herald.lab.network.Namespace;
import io.herald.lab.node.Node;
import io.herald.packets.frame.TcpSegment;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.ToDoubleFunction;

/**
 * Measures the CPU time that the eBPF program adds to a packet of a known connection, which Cilium
 * forwards to a pod on another node.
 *
 * <p>All hosts share one kernel, which processes a packet on the sender's thread. The node's cost
 * is therefore the time to send a packet that the switch drops after the node, minus the time to
 * send one that it drops before the node. Each round measures that with the program, detaches it,
 * and measures again. The speaker attaches it for the next round.
 */
final class ProgramCost {
  private static final int ROUNDS = 31;
  private static final int BATCHES = 100;
  private static final int BATCH = 50;
  private static final int FIRST_PORT = 21_000;
  private static final int MAX_FLOWS = 40;

  /** The rules for the node's switch port. Cilium forwards directly, or through VXLAN. */
  private static final String DROPS =
      """
      table netdev program-cost {
        counter forwarded {}
        chain before { type filter hook egress device "%1$s" priority 0; tcp dport %2$d drop; }
        chain after {
          type filter hook ingress device "%1$s" priority 0
          tcp sport %3$d drop
          tcp dport %3$d counter name forwarded drop
          udp dport 8472 counter name forwarded drop
        }
      }
      """;

  /** The node's CPU time for one packet, in nanoseconds, with and without the program. */
  private record Round(double with, double without) {}

  private final Namespace lan;
  private final RawClient client;
  private final Path link;

  private ProgramCost(Namespace lan, RawClient client, Path link) {
    this.lan = lan;
    this.client = client;
    this.link = link;
  }

  /** Returns a sentence for each target, whose address the node must announce. */
  static String measure(RealCluster cluster, Node node, List<Target> targets) {
    var lan = cluster.lan().namespace();
    int index = node.namespace().call(() -> NetworkInterface.getByName(Lan.INTERFACE).getIndex());
    var folder = "%s%s".formatted(cluster.machine(node).root().orElseThrow(), PROGRAM_FOLDER);
    var rules = DROPS.formatted(node.name(), Target.UPLOAD_PORT, Target.ECHO_PORT);
    lan.runWithInput(rules, "nft", "-f", "-").orThrow("nft");
    try (var client = new RawClient(cluster.clientHost(), node)) {
      var cost = new ProgramCost(lan, client, Path.of(folder, "link-" + index));
      return String.join(" ", targets.stream().map(cost::describe).toList());
    } finally {
      lan.run("nft", "delete table netdev program-cost");
    }
  }

  private String describe(Target target) {
    awaitProgram();
    byte[] known = connectToAnotherNode(target);
    byte[] dropped = client.frame(FIRST_PORT, target, Target.UPLOAD_PORT, TcpSegment.ACK);
    var rounds = new ArrayList<Round>();
    while (rounds.size() < ROUNDS) {
      awaitProgram();
      double with = nodesCost(known, dropped);
      detachProgram();
      double without = nodesCost(known, dropped);
      if (!Files.exists(link)) {
        rounds.add(new Round(with, without));
      }
    }
    return String.format(
        Locale.ROOT,
        "Over %s, a packet takes %.0f ns without the program, which adds %.0f ns or %.1f%%.",
        target.ipv6() ? "IPv6" : "IPv4",
        median(rounds, Round::without),
        median(rounds, round -> round.with() - round.without()),
        median(rounds, round -> 100 * (round.with() / round.without() - 1)));
  }

  /** Sends the client's half of handshakes until one leaves the node, and returns its ACK. */
  private byte[] connectToAnotherNode(Target target) {
    for (int port = FIRST_PORT; port < FIRST_PORT + MAX_FLOWS; port++) {
      byte[] ack = client.frame(port, target, Target.ECHO_PORT, TcpSegment.ACK);
      client.send(client.frame(port, target, Target.ECHO_PORT, TcpSegment.SYN));
      long before = forwarded();
      timeBatch(ack);
      if (forwarded() - before >= BATCH) {
        return ack;
      }
    }
    throw new LabException("no connection to " + target + " leaves the announcing node");
  }

  /** The fastest batch counts, because other work only adds time. */
  private double nodesCost(byte[] known, byte[] dropped) {
    long before = forwarded();
    long afterNode = Long.MAX_VALUE;
    long beforeNode = Long.MAX_VALUE;
    for (int i = 0; i < BATCHES; i++) {
      afterNode = Math.min(afterNode, timeBatch(known));
      beforeNode = Math.min(beforeNode, timeBatch(dropped));
    }
    if (forwarded() - before < BATCHES * BATCH) {
      throw new LabException("the announcing node has not forwarded every packet");
    }
    return (double) (afterNode - beforeNode) / BATCH;
  }

  private long timeBatch(byte[] frame) {
    long start = System.nanoTime();
    for (int i = 0; i < BATCH; i++) {
      client.send(frame);
    }
    return System.nanoTime() - start;
  }

  private long forwarded() {
    var counter = lan.run("nft", "list counter netdev program-cost forwarded").orThrow("nft");
    return Long.parseLong(counter.replaceAll("(?s).*packets (\\d+).*", "$1"));
  }

  private void awaitProgram() {
    Lab.poll(
        "the eBPF program", Duration.ofSeconds(30), () -> Optional.of(link).filter(Files::exists));
  }

  private void detachProgram() {
    try {
      IngressProgram.detach(link);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static double median(List<Round> rounds, ToDoubleFunction<Round> value) {
    return rounds.stream().mapToDouble(value).sorted().toArray()[rounds.size() / 2];
  }
}
