package io.herald.lab.fault;

import io.herald.lab.network.Lan;
import io.herald.lab.network.Sleep;
import io.herald.lab.node.Node;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** What a {@link Fault} needs of the lab or the real cluster. */
public interface Rig {
  /** All nodes, in order. */
  List<Node> nodes();

  /** A node by its name. */
  Node node(String name);

  /** The switches. */
  Lan lan();

  /** The software that runs on a node. */
  NodeSoftware software(Node node);

  /** The process of a node's speaker, if one runs. */
  Optional<ProcessHandle> speakerProcess(Node node);

  /**
   * Cuts a node's power.
   *
   * @return when the link went down, {@link System#nanoTime()}
   */
  default long powerOff(Node node) {
    return node.powerOff();
  }

  /** Powers a node on. */
  default void powerOn(Node node) {
    node.powerOn();
  }

  /**
   * Powers nodes off and on again. No FIN or RST leaves them, so their peers keep every connection
   * that has nothing in flight. Undo a node's {@link Fault} afterwards, to end its parts outside
   * the node.
   *
   * @return when they began to boot, {@link System#nanoTime()}
   */
  default long reset(List<Node> nodes) {
    nodes.parallelStream().forEach(this::powerOff);
    nodes.forEach(Node::killProcesses);
    // Pods in other network namespaces end a moment after their node.
    Sleep.during(Duration.ofSeconds(1));
    long boot = System.nanoTime();
    nodes.parallelStream().forEach(this::powerOn);
    return boot;
  }
}
