package io.herald.lab.cli;

import io.herald.lab.fault.Fault;
import io.herald.lab.fault.Rig;
import io.herald.lab.network.LabException;
import io.herald.lab.node.Node;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Executes {@code fault}, {@code repair}, {@code reset} and {@code restart} on the lab or the real
 * cluster, and delegates all other commands. Not thread-safe.
 */
public final class FaultOrders implements Orders {
  private static final Set<String> OWN = Set.of("fault", "repair", "reset", "restart");

  private final Rig rig;
  private final Orders others;
  private final Map<Injected, Runnable> undo = new HashMap<>();

  private record Injected(Fault fault, Node node) {}

  /**
   * @param others the handler for all other commands
   */
  public FaultOrders(Rig rig, Orders others) {
    this.rig = rig;
    this.others = others;
  }

  @Override
  public String carryOut(List<String> words) {
    var order = words.get(0);
    if (!OWN.contains(order)) {
      return others.carryOut(words);
    }
    boolean reset = order.equals("reset");
    if (words.size() < (reset ? 2 : 3)) {
      throw new LabException("see '" + order + " --help' for its arguments");
    }
    var what = words.get(1);
    var nodes = words.stream().skip(reset ? 1 : 2).distinct().map(rig::node).toList();
    return switch (order) {
      case "fault" -> inject(Fault.named(what), nodes);
      case "repair" -> repair(Fault.named(what), nodes);
      case "reset" -> reset(nodes);
      default -> restart(what, nodes);
    };
  }

  private String inject(Fault fault, List<Node> nodes) {
    for (var node : nodes) {
      if (!node.host().powered()) {
        throw new LabException(node + " has no power");
      }
    }
    for (var node : nodes) {
      // A power cycle may have ended an earlier injection of this fault, so a repeated injection
      // replaces it instead of being rejected.
      var earlier = undo.remove(new Injected(fault, node));
      if (earlier != null) {
        earlier.run();
      }
      undo.put(new Injected(fault, node), fault.inject(rig, node));
    }
    return names(nodes) + ": " + fault.description();
  }

  private String repair(Fault fault, List<Node> nodes) {
    for (var node : nodes) {
      if (!undo.containsKey(new Injected(fault, node))) {
        throw new LabException(node + " does not have the fault " + fault);
      }
    }
    nodes.forEach(node -> undo.remove(new Injected(fault, node)).run());
    return names(nodes) + ": " + fault + " is repaired";
  }

  private String reset(List<Node> nodes) {
    rig.reset(nodes);
    for (var injected : List.copyOf(undo.keySet())) {
      if (nodes.contains(injected.node())) {
        undo.remove(injected).run();
      }
    }
    return names(nodes) + ": powered off and on";
  }

  private String restart(String program, List<Node> nodes) {
    nodes.forEach(node -> rig.software(node).restart(program));
    return names(nodes) + ": " + program + " is killed and starts again";
  }

  private static String names(List<Node> nodes) {
    return String.join(", ", nodes.stream().map(Node::name).toList());
  }
}
