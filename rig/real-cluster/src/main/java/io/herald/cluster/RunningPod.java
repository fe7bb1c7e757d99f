package io.herald.cluster;

import io.herald.lab.node.Node;

/**
 * Gives access to the network of a pod with one container. {@link Machine#pod} finds it.
 *
 * @param process the container's first process
 */
public record RunningPod(String name, Node node, ProcessHandle process) {

  /** Runs a shell script with the machine's programs in the pod's network namespace. */
  public void run(String script) {
    node.namespace()
        .runWithInput(script, "nsenter", "--net", "--target=" + process.pid(), "sh", "-e")
        .orThrow("a script in the pod " + name);
  }

  /** Sends a signal such as "HUP" to the container's first process. */
  public void signal(String signal) {
    node.namespace()
        .run("kill", "-" + signal, Long.toString(process.pid()))
        .orThrow("signalling the pod " + name);
  }

  /** Drops the packets that match an nftables expression at the hook "input" or "output". */
  public void drop(String hook, String match) {
    run(
        "nft 'table inet test { chain %1$s { type filter hook %1$s priority 0; %2$s drop; }; }'"
            .formatted(hook, match));
  }
}
