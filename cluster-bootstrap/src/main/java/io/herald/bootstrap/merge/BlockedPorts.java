package io.herald.bootstrap.merge;

import io.herald.model.problem.Problem;
import io.herald.model.problem.ProblemCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Decides when a discovered speaker has stayed outside the cluster for so long that a firewall is
 * the likely cause, and builds a warning that names the blocked port. It does no I/O, and the
 * caller supplies the time. Not thread-safe.
 */
final class BlockedPorts {
  /**
   * How long a non-member may accept connections on only one of its two TCP ports before the other
   * is reported as blocked. A starting speaker opens them a few seconds apart.
   */
  private static final Duration ONE_PORT_OPEN_DELAY = Duration.ofSeconds(25);

  /**
   * How long a speaker may stay outside the cluster before it is reported, if its two TCP ports are
   * both open or both closed. That need not be a fault: its pod may still be pulling the image, or
   * it may be waiting for its turn to join.
   */
  private static final Duration DEFAULT_DELAY = Duration.ofMinutes(2);

  private static final int MAX_NAMED = 5;

  /**
   * Which of a speaker's two TCP ports accept connections: the HTTP management port, and the mesh
   * port for Akka's remoting.
   */
  record OpenPorts(boolean management, boolean mesh) {}

  private record Finding(OpenPorts open, long since, boolean reported) {}

  private final int managementPort;
  private final int meshPort;
  private final Map<String, Finding> findings = new HashMap<>();
  private final Set<String> formerMembers = new HashSet<>();

  BlockedPorts(int managementPort, int meshPort) {
    this.managementPort = managementPort;
    this.meshPort = meshPort;
  }

  /**
   * Records which of the hosts that discovery has {@code listed} are cluster members. A former
   * member whose ports are both closed later is not reported, because the likely cause is that its
   * node is down, and not a firewall.
   */
  void recordMembers(Set<String> listed, Set<String> members) {
    formerMembers.addAll(members);
    formerMembers.retainAll(listed);
  }

  /**
   * Records which ports of the non-members are open at {@code nanos}, a {@link System#nanoTime},
   * and returns warnings about those that have now stayed outside the cluster too long. A host is
   * reported once, and again only after its ports or its membership have changed.
   */
  List<String> update(Map<String, OpenPorts> nonMembers, long nanos) {
    findings
        .entrySet()
        .removeIf(entry -> !entry.getValue().open().equals(nonMembers.get(entry.getKey())));
    Map<String, List<String>> due = new TreeMap<>();
    new TreeMap<>(nonMembers)
        .forEach(
            (host, open) -> {
              Finding finding =
                  findings.computeIfAbsent(host, unused -> new Finding(open, nanos, false));
              Duration wait =
                  open.management() == open.mesh() ? DEFAULT_DELAY : ONE_PORT_OPEN_DELAY;
              boolean down = !open.management() && !open.mesh() && formerMembers.contains(host);
              if (!finding.reported() && !down && nanos - finding.since() >= wait.toNanos()) {
                findings.put(host, new Finding(open, finding.since(), true));
                due.computeIfAbsent(problem(host, open).line(), unused -> new ArrayList<>())
                    .add(host);
              }
            });
    return due.entrySet().stream()
        .map(
            entry ->
                "the speakers on %s are not in this node's cluster, so failover is slow: %s"
                    .formatted(names(entry.getValue()), entry.getKey()))
        .toList();
  }

  /**
   * Returns a problem for each speaker that {@link #update} has warned about, and that is still
   * outside the cluster with the same ports open.
   */
  List<Problem> problems() {
    return findings.entrySet().stream()
        .filter(entry -> entry.getValue().reported())
        .map(entry -> problem(entry.getKey(), entry.getValue().open()))
        .toList();
  }

  private Problem problem(String host, OpenPorts open) {
    if (open.management() != open.mesh()) {
      return Problem.error(
          ProblemCode.PORT_BLOCKED,
          host,
          "TCP port %d is blocked there".formatted(open.mesh() ? managementPort : meshPort),
          "allow that port between the nodes in the firewalls");
    }
    String ports = "TCP ports %d and %d".formatted(meshPort, managementPort);
    return open.mesh()
        ? Problem.error(
            ProblemCode.CLUSTER_SPLIT,
            host,
            "speakers there accept connections, but do not join",
            "check that they can reach " + ports + " of the other nodes, and read their logs")
        : Problem.warning(
            ProblemCode.PORT_BLOCKED,
            host,
            ports + " do not answer there",
            "if their pods are running, allow both ports between the nodes in the firewalls");
  }

  private static String names(List<String> hosts) {
    int named = Math.min(MAX_NAMED, hosts.size());
    return String.join(", ", hosts.subList(0, named))
        + (hosts.size() > named ? " and " + (hosts.size() - named) + " more" : "");
  }
}
