package io.herald.bootstrap.merge;

import io.herald.model.problem.Problem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Decides when a listed speaker has stayed outside the cluster for so long that a firewall is the
 * likely cause, and names the port. No I/O and no clock. Not thread-safe.
 */
final class BlockedPorts {
  /** A starting speaker opens its two ports a few seconds apart. */
  private static final Duration ONE_PORT = Duration.ofSeconds(25);

  /** A pod may still be pulling its image, or its speaker may be waiting for others. */
  private static final Duration UNCLEAR = Duration.ofMinutes(2);

  private static final int MAX_NAMED = 5;

  /** Which of a speaker's TCP ports accept connections. */
  record Open(boolean management, boolean mesh) {}

  private record Finding(Open open, long since, boolean reported) {}

  private final int managementPort;
  private final int meshPort;
  private final Map<String, Finding> findings = new HashMap<>();
  private final Set<String> formerMembers = new HashSet<>();

  BlockedPorts(int managementPort, int meshPort) {
    this.managementPort = managementPort;
    this.meshPort = meshPort;
  }

  /** Records which listed speakers are members. If one stops responding later, it is just down. */
  void members(Set<String> listed, Set<String> members) {
    formerMembers.addAll(members);
    formerMembers.retainAll(listed);
  }

  /** Returns the messages that are due. A finding is reported once, and again if it recurs. */
  List<String> update(Map<String, Open> nonMembers, long nanos) {
    findings
        .entrySet()
        .removeIf(entry -> !entry.getValue().open().equals(nonMembers.get(entry.getKey())));
    Map<String, List<String>> due = new TreeMap<>();
    new TreeMap<>(nonMembers)
        .forEach(
            (host, open) -> {
              Finding finding =
                  findings.computeIfAbsent(host, unused -> new Finding(open, nanos, false));
              Duration wait = open.management() == open.mesh() ? UNCLEAR : ONE_PORT;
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

  /** Returns the findings that were reported and still hold. */
  List<Problem> problems() {
    return findings.entrySet().stream()
        .filter(entry -> entry.getValue().reported())
        .map(entry -> problem(entry.getKey(), entry.getValue().open()))
        .toList();
  }

  private Problem problem(String host, Open open) {
    if (open.management() != open.mesh()) {
      return Problem.error(
          "PortBlocked",
          host,
          "TCP port %d is blocked there".formatted(open.mesh() ? managementPort : meshPort),
          "allow that port between the nodes in the firewalls");
    }
    String ports = "TCP ports %d and %d".formatted(meshPort, managementPort);
    return open.mesh()
        ? Problem.error(
            "ClusterSplit",
            host,
            "speakers there accept connections, but do not join",
            "check that they can reach " + ports + " of the other nodes, and read their logs")
        : Problem.warning(
            "PortBlocked",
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
