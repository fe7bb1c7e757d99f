package io.herald.lab.fault;

import io.herald.lab.network.Lan;
import io.herald.lab.network.Sleep;
import io.herald.lab.node.Node;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The operations that a {@link Fault} needs from the lab or the real cluster. */
public interface Rig {
  /** All nodes, in order. */
  List<Node> nodes();

  Node node(String name);

  /** The switches. */
  Lan lan();

  NodeSoftware software(Node node);

  Optional<ProcessHandle> speakerProcess(Node node);

  /**
   * Cuts a node's power.
   *
   * @return when the link went down, {@link System#nanoTime()}
   */
  default long powerOff(Node node) {
    return node.powerOff();
  }

  default void powerOn(Node node) {
    node.powerOn();
  }

  /**
   * Powers nodes off and on again. They send no FIN or RST, so their peers keep every idle
   * connection. Undo a node's {@link Fault} afterwards to remove its effects outside the node.
   *
   * @return when the nodes began to boot, as {@link System#nanoTime()}
   */
  default long reset(List<Node> nodes) {
    nodes.parallelStream().forEach(this::powerOff);
    nodes.forEach(Node::killProcesses);
    // Pods in other network namespaces exit shortly after their node goes down.
    Sleep.during(Duration.ofSeconds(1));
    long boot = System.nanoTime();
    nodes.parallelStream().forEach(this::powerOn);
    return boot;
  }
}
