package io.herald.cluster.spread;

import io.herald.cluster.spread.Results.Value;
import io.herald.cluster.spread.Target.Policy;
import io.herald.lab.network.LabException;
import io.herald.lab.network.Lan;
import io.herald.lab.network.Namespace;
import io.herald.lab.node.Node;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/**
 * Measures the CPU time that the announcing node spends on a packet for a pod on another node.
 *
 * <p>All hosts share one kernel, which processes a packet on the sender's thread. The switch
 * therefore drops the packets when they leave the node, and the cost is the time to send one, minus
 * the time to send one that the node drops on arrival.
 */
final class PacketCost {
  private static final int ROUNDS = 60;
  private static final int BATCHES = 8;
  private static final int BATCH = 100;
  private static final int MAX_FLOWS = 40;
  private static final int PAYLOAD = 64;
  private static final String TABLE = "packet-cost";
  private static final Pattern COUNTER = Pattern.compile("counter packets (\\d+)");

  /** The targets whose packets can leave the announcing node. */
  static final List<Target> TARGETS =
      Target.ON_LAN.stream()
          .filter(target -> target.spread() || target.policy() == Policy.Cluster)
          .toList();

  private final Workload workload;
  private final FarClients far;
  private final Node announcer;

  /**
   * The nanoseconds per dropped packet in the first measurement, which indicate the machine's
   * speed.
   */
  private final Map<Target, Double> reference = new HashMap<>();

  PacketCost(Workload workload, FarClients far, Node announcer) {
    this.workload = workload;
    this.far = far;
    this.announcer = announcer;
  }

  /** The nanoseconds for each of {@link #TARGETS}. */
  Map<Target, Double> measure() {
    return measure(List.of(() -> {})).get(0);
  }

  /**
   * Returns the costs after each of these changes. The changes alternate many times, because the
   * machine's speed drifts by more than a rule costs.
   */
  List<Map<Target, Double>> measure(List<Runnable> states) {
    far.routeFromNodes();
    return measure(states, TARGETS, this::flowToAnotherNode, Map.of());
  }

  /** Does the same only for the targets that are not spread. */
  List<Map<Target, Double>> measureOrdinary(List<Runnable> states) {
    far.routeFromNodes();
    return measure(
        states,
        TARGETS.stream().filter(target -> !target.spread()).toList(),
        this::flowToAnotherNode,
        Map.of());
  }

  /** Opens a socket, in the client's namespace, whose packets the announcing node passes on. */
  interface Flow {
    DatagramSocket open(Target target) throws IOException;
  }

  /**
   * Measures other flows to {@link Target#ECHO_PORT} in the same way.
   *
   * @param otherExits the interfaces, besides the switch's port, at which packets from the node
   *     arrive
   */
  List<Map<Target, Double>> measure(
      List<Runnable> states, List<Target> targets, Flow opener, Map<Namespace, String> otherExits) {
    var exits = new HashMap<>(otherExits);
    exits.put(workload.cluster().lan().namespace(), announcer.name());
    var flows = new LinkedHashMap<Target, DatagramSocket>();
    var baselines = new HashMap<Target, DatagramSocket>();
    try {
      for (var target : targets) {
        flows.put(target, workload.inClient(() -> opener.open(target)));
        baselines.put(target, workload.inClient(() -> connect(target, Target.UPLOAD_PORT)));
      }
      exits.forEach((namespace, device) -> drop(namespace, device, Target.ECHO_PORT));
      drop(announcer.namespace(), Lan.INTERFACE, Target.UPLOAD_PORT);
      var samples = new ArrayList<Sample>();
      for (int round = 0; round < ROUNDS; round++) {
        for (var state : states) {
          state.run();
          flows.forEach(
              (target, flow) -> samples.add(sample(state, target, flow, baselines.get(target))));
        }
      }
      long sent = (long) samples.size() * BATCHES * BATCH;
      requireAllDropped(exits.keySet(), sent);
      requireAllDropped(Set.of(announcer.namespace()), sent);
      return states.stream()
          .map(
              state ->
                  targets.stream()
                      .collect(
                          Collectors.toMap(
                              target -> target, target -> cost(samples, state, target))))
          .toList();
    } finally {
      flows.values().forEach(DatagramSocket::close);
      baselines.values().forEach(DatagramSocket::close);
      Stream.concat(exits.keySet().stream(), Stream.of(announcer.namespace()))
          .forEach(namespace -> namespace.run("nft", "delete", "table", "netdev", TABLE));
    }
  }

  /** The nanoseconds to send a packet that is forwarded, and one that is dropped on arrival. */
  private record Sample(Runnable state, Target target, double passed, double dropped) {}

  /** The fastest batch counts, because other work only adds time. */
  private static Sample sample(
      Runnable state, Target target, DatagramSocket flow, DatagramSocket baseline) {
    double passed = Double.MAX_VALUE;
    double dropped = Double.MAX_VALUE;
    for (int i = 0; i < BATCHES; i++) {
      passed = Math.min(passed, (double) timeBatch(flow));
      dropped = Math.min(dropped, (double) timeBatch(baseline));
    }
    return new Sample(state, target, passed / BATCH, dropped / BATCH);
  }

  /** Scales each sample to the reference speed, so that measurements can be compared. */
  private double cost(List<Sample> samples, Runnable state, Target target) {
    var own = samples.stream().filter(sample -> sample.target().equals(target)).toList();
    return reference.computeIfAbsent(
            target, unused -> median(own.stream().mapToDouble(Sample::dropped)))
        * median(
            own.stream()
                .filter(sample -> sample.state().equals(state))
                .mapToDouble(sample -> sample.passed() / sample.dropped() - 1));
  }

  private static double median(DoubleStream values) {
    double[] sorted = values.sorted().toArray();
    return sorted[sorted.length / 2];
  }

  private DatagramSocket connect(Target target, int port) throws IOException {
    var socket = new DatagramSocket(far.next(target));
    socket.connect(target.port(port));
    return socket;
  }

  private DatagramSocket flowToAnotherNode(Target target) throws IOException {
    var nodes = workload.cluster().nodes();
    for (int i = 0; i < MAX_FLOWS; i++) {
      var socket = connect(target, Target.ECHO_PORT);
      var node =
          Sockets.query(socket, PAYLOAD)
              .map(greeting -> target.spread() ? greeting.entry(nodes) : greeting.node());
      if (node.isPresent() && !node.get().equals(announcer.name())) {
        return socket;
      }
      socket.close();
    }
    throw new IOException("no UDP flow to " + target + " leaves " + announcer);
  }

  private static void drop(Namespace namespace, String device, int port) {
    // Empty datagrams are the speakers' path probes.
    var rules =
        """
        table netdev %s {
          chain ingress {
            type filter hook ingress device "%s" priority -500
            udp dport %d udp length > 8 counter drop
          }
        }
        """
            .formatted(TABLE, device, port);
    namespace.runWithInput(rules, "nft", "-f", "-").orThrow("nft in " + namespace);
  }

  /** Packets that took another path would make the times meaningless. */
  private static void requireAllDropped(Set<Namespace> places, long sent) {
    long dropped = places.stream().mapToLong(PacketCost::dropped).sum();
    if (dropped < 0.99 * sent) {
      throw new LabException("only " + dropped + " of " + sent + " packets reached " + places);
    }
  }

  private static long dropped(Namespace namespace) {
    var counter =
        COUNTER.matcher(namespace.run("nft", "list", "table", "netdev", TABLE).orThrow("nft"));
    return counter.find() ? Long.parseLong(counter.group(1)) : 0;
  }

  private static long timeBatch(DatagramSocket socket) {
    var packet = new DatagramPacket(new byte[PAYLOAD], PAYLOAD);
    long start = System.nanoTime();
    try {
      for (int i = 0; i < BATCH; i++) {
        socket.send(packet);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return System.nanoTime() - start;
  }

  void addTo(Results results) {
    var costs = measure();
    results.add(
        "CPU of the announcing node per packet that it passes on, ns",
        "at most Cluster's without spreading",
        target ->
            costs.containsKey(target)
                ? Value.of(
                    costs.get(target)
                        <= costs.get(new Target(Policy.Cluster, false, false, target.ipv6())),
                    "%.0f",
                    costs.get(target))
                : Value.NOT_APPLICABLE);
    // The machine's speed varies between runs by more than the difference between two versions.
    results.add(
        "the same, as a multiple of sending a packet that the node drops",
        Results.NO_GOAL,
        target ->
            costs.containsKey(target)
                ? Value.of(true, "%.2f", costs.get(target) / reference.get(target))
                : Value.NOT_APPLICABLE);
  }
}
