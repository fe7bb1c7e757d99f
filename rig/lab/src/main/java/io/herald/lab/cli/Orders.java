package io.herald.lab.cli;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.herald.lab.network.Lan;
import io.herald.lab.node.Node;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Executes the commands that the subcommands send to a running lab or cluster. */
@FunctionalInterface
public interface Orders {
  /** The TCP and UDP port on which speakers communicate. */
  int SPEAKERS_PORT = 7946;

  /**
   * Executes one command.
   *
   * @param words the command and its target, such as {@code power-off k8s-node}
   * @return the message for the user
   * @throws RuntimeException if the command fails; the message gives the reason
   */
  String carryOut(List<String> words);

  /** Runs an action and returns the text that confirms it. */
  static String said(Runnable action, String text) {
    action.run();
    return text;
  }

  /** Blocks the traffic between a node's speaker and the other speakers. */
  static void cutSpeakers(Lan lan, List<Node> nodes, Node node) {
    var others = nodes.stream().filter(other -> other != node).map(Node::host).toList();
    lan.block(SPEAKERS_PORT, List.of(node.host()), others);
  }

  /**
   * The reply to {@code inside HOST}: the prefix that runs a command on that host.
   *
   * @param prefix the words of the prefix
   * @param kubeconfig the kubeconfig that works on that host
   */
  static String commandLine(List<String> prefix, Path kubeconfig) {
    var line = new ArrayList<>(prefix);
    line.addAll(List.of("env", "KUBECONFIG=" + kubeconfig));
    try {
      return ControlServer.JSON.writeValueAsString(line);
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException(e);
    }
  }
}
