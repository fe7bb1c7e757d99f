package io.herald.cluster.week;

import io.herald.cluster.Pauses;
import io.herald.cluster.RealCluster;
import io.herald.cluster.week.Event.Type;
import io.herald.lab.fault.Fault;
import io.herald.lab.fault.NodeSoftware;
import io.herald.lab.network.Sleep;
import io.herald.lab.node.Node;
import java.time.Duration;
import java.util.Random;
import java.util.Set;

/**
 * Faults that make a node look dead for a while. Each method returns when its fault has ended.
 *
 * @param events receives the faults that matter to the verdict
 */
record NodeFaults(RealCluster cluster, Random chance, Set<Event> events) {
  void silence(Node node) {
    interrupt(node, "bridge link set dev " + node + " state", "0", "3");
  }

  void silences(Node node) {
    for (int left = 3 + chance.nextInt(4); left > 0; left--) {
      silence(node);
      Sleep.during(seconds(2, 5));
    }
  }

  void loseCarrier(Node node) {
    interrupt(node, "ip link set " + node, "down", "up");
  }

  void pauseSpeaker(Node node) {
    record(Type.PAUSED, node, () -> pauses(node).ofSpeaker(seconds(1, 8)));
  }

  void pauseKubelet(Node node) {
    record(Type.PAUSED, node, () -> pauses(node).ofProgram(NodeSoftware.KUBELET, seconds(3, 20)));
  }

  void pauseProxy(Node node) {
    var proxy = cluster.machine(node).proxy();
    record(Type.PROXY_PAUSED, node, () -> pauses(node).ofProgram(proxy, seconds(3, 40)));
  }

  void dropProbes(Node node) {
    var undo = Fault.FIREWALL.inject(cluster, node);
    Sleep.during(seconds(10, 25));
    undo.run();
  }

  /**
   * Changes the node's port on the switch. One shell with a high priority begins and ends the
   * fault, because Herald may take a node for dead if a busy machine prolongs the fault to 5 s.
   */
  private void interrupt(Node node, String command, String broken, String repaired) {
    var script =
        "%1$s %2$s; sleep %3$s; %1$s %4$s"
            .formatted(command, broken, seconds(0.3, 4).toMillis() / 1000.0, repaired);
    var lan = cluster.lan().namespace();
    record(
        Type.SILENT, node, () -> lan.run("nice", "-n", "-20", "sh", "-ec", script).orThrow(script));
  }

  private void record(Type type, Node node, Runnable fault) {
    events.add(Event.during(type, node.name(), fault));
  }

  private Pauses pauses(Node node) {
    return new Pauses(cluster.machine(node));
  }

  private Duration seconds(double least, double most) {
    return WeekStep.between(least, most, chance);
  }
}
