package io.herald.view;

import io.herald.model.problem.Problem;
import io.herald.model.problem.ProblemCode;

/** The problems that both a speaker and {@code doctor} can find, so that they word them alike. */
public final class SharedProblems {

  private SharedProblems() {}

  /** Returns the problem that another host answers ARP or NDP for a node's address. */
  public static Problem addressConflict(String node, String address, String mac) {
    return Problem.error(
        ProblemCode.ADDRESS_CONFLICT,
        node,
        "another host, with MAC %s, answers for %s as well".formatted(mac, address),
        "look up that MAC address in your switch or DHCP server, and give the host another address, or remove this one from spec.addresses of its IPAddressPool. This error ends 150 s after the host's last answer");
  }

  /** Returns the problem that a rolling update has stopped at a node, with how to undo it. */
  public static Problem updateStopped(String node, String cause) {
    return Problem.error(
        ProblemCode.UPDATE_STOPPED,
        node,
        "the update has stopped at this node, because " + cause,
        "correct the cause, or run kubectl herald undo. Do so before any node or kubelet restarts,"
            + " because Kubernetes then replaces that node's working speaker too (docs/upgrade.md)");
  }
}
