package io.herald.announcer.forwarding;

import io.herald.actors.net.IpFamily;
import io.herald.actors.plan.FailedPath;
import io.herald.actors.plan.SpeakerReport;
import io.herald.actors.snapshot.NodeFailure;
import io.herald.announcer.wire.ProbeWire.Handshake;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Concludes from the findings of other speakers whether this node fails the forwarding check.
 *
 * <p>The node is suspected when all of its probers get no answer, and the same probes are answered
 * through another node. It then samples its own traffic, because a firewall may drop only the
 * probes. The node passes if it accepts connections of clients but none of the probers. It also
 * passes while no client tries to connect, if its interface and its own rules work. Not
 * thread-safe; times are those of {@link System#nanoTime}.
 */
public final class OwnVerdict {

  /** How long one client clears the node. A single SYN-ACK may be a retransmission. */
  private static final Duration MIN_REPRIEVE = Duration.ofSeconds(3);

  /** The reprieve grows up to this time while clients keep coming, to bridge quiet periods. */
  private static final Duration MAX_REPRIEVE = Duration.ofMinutes(1);

  /** An interface of this node, for one IP family. */
  public record Subject(String link, IpFamily family) {}

  private record Clients(long first, long last) {
    boolean clearAt(long now) {
      return now - last < Math.min(MIN_REPRIEVE.toNanos() + (last - first), MAX_REPRIEVE.toNanos());
    }
  }

  private final Set<Subject> suspected = new HashSet<>();
  private final Set<Subject> failed = new HashSet<>();
  private final Map<Subject, Clients> clients = new HashMap<>();

  /** When a subject last passed although no probe reached it. */
  private final Map<Subject, Long> passedWithoutProbes = new HashMap<>();

  /**
   * Reads the findings in the speakers' reports.
   *
   * @param othersForward whether this node's own probes through others are answered. It is the only
   *     comparison in a cluster of two
   */
  public void update(Topology topology, Predicate<Subject> othersForward) {
    Map<Subject, Map<String, FailedPath>> findings = new HashMap<>();
    for (SpeakerReport report : topology.reports().values()) {
      for (FailedPath path : report.failedPaths()) {
        if (path.node().equals(topology.self()) && topology.isUp(report.node())) {
          findings
              .computeIfAbsent(new Subject(path.link(), path.family()), unused -> new HashMap<>())
              .put(report.node(), path);
        }
      }
    }
    // It takes all probers to fail a node, and all of them to let it pass again.
    failed.retainAll(findings.keySet());
    clients.keySet().retainAll(findings.keySet());
    passedWithoutProbes.keySet().retainAll(findings.keySet());
    suspected.clear();
    findings.forEach(
        (subject, byProber) -> {
          boolean compared =
              byProber.values().stream().anyMatch(FailedPath::compared)
                  || othersForward.test(subject);
          if (compared
              && !failed.contains(subject)
              && isUnanimous(topology, subject, byProber.keySet())) {
            suspected.add(subject);
          }
        });
  }

  private static boolean isUnanimous(Topology topology, Subject subject, Set<String> reporters) {
    return Stream.ofNullable(topology.reports().get(topology.self()))
        .flatMap(own -> own.links().stream())
        .filter(link -> link.name().equals(subject.link()))
        .map(link -> topology.probers(topology.self(), link, subject.family()))
        .anyMatch(probers -> !probers.isEmpty() && reporters.containsAll(probers));
  }

  /** The subjects whose traffic has to be sampled. */
  public Set<Subject> suspected() {
    return Set.copyOf(suspected);
  }

  /**
   * Evaluates a sample of the handshakes on a suspected interface.
   *
   * @param worksLocally whether this node's probes through others are answered on that interface,
   *     and it can connect to an address that it announces
   */
  public void sampled(
      Topology topology, Subject subject, Set<Handshake> sample, boolean worksLocally, long now) {
    if (!suspected.contains(subject)) {
      return;
    }
    boolean clientTried = false;
    boolean clientAccepted = false;
    boolean proberAccepted = false;
    for (Handshake one : sample) {
      if (topology.plan().assignment(one.server()).isPresent()) {
        Optional<String> node = topology.nodeAt(one.client());
        clientTried |= node.isEmpty();
        clientAccepted |= node.isEmpty() && one.accepted();
        proberAccepted |= node.isPresent() && !node.get().equals(topology.self()) && one.accepted();
      }
    }
    // If it answers the probers too, its answers are lost on the way, and so are those to clients.
    if (clientAccepted && !proberAccepted) {
      clients.merge(
          subject, new Clients(now, now), (before, next) -> new Clients(before.first(), now));
    }
    boolean cleared = clients.containsKey(subject) && clients.get(subject).clearAt(now);
    // Probes that arrive again show that the firewall is gone. The findings take a moment to
    // follow.
    Long passed = passedWithoutProbes.get(subject);
    cleared |= proberAccepted && passed != null && now - passed < MIN_REPRIEVE.toNanos();
    if (!cleared && (clientTried || !worksLocally)) {
      suspected.remove(subject);
      failed.add(subject);
    } else if (!proberAccepted) {
      passedWithoutProbes.put(subject, now);
    }
  }

  /** The failure for this speaker's report. */
  public Optional<NodeFailure> failure() {
    Set<IpFamily> families = failed.stream().map(Subject::family).collect(Collectors.toSet());
    return families.isEmpty()
        ? Optional.empty()
        : Optional.of(new NodeFailure(NodeFailure.Check.FORWARDING, families));
  }
}
