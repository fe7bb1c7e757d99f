package io.herald.health.liveness;

import io.herald.model.nodes.Outage;
import io.herald.model.report.SpeakerReport;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Keeps the one {@link Outage} of each node that is down, and decides when it is proven. Not
 * thread-safe; times are those of {@link System#nanoTime}.
 */
final class Outages {

  /** What this speaker finds about a node that is not up. */
  enum Finding {
    /** Only the speaker is down, and the node seems to work. */
    SPEAKER_DOWN,
    /** The node seems down, but this node may be the one that is cut off. */
    DOUBTFUL,
    DOWN,
    /** The node has failed a check that has applied a timeout of its own. */
    FAILED
  }

  private final Duration proof;
  private final Map<String, Downtime> earlier = new HashMap<>();

  /** For each outage, how long this node had been cut off in all when it began. */
  private final Map<String, Long> cutOffBefore = new HashMap<>();

  private Map<String, Outage> current = Map.of();
  private Map<String, Finding> findings = Map.of();

  Outages(Duration proof) {
    this.proof = proof;
  }

  /**
   * Returns the outages, given the findings about all nodes that are not up. A node that fails
   * while its speaker is down begins a new outage, because it has worked until then.
   *
   * @param own this node's own network. The time in which that was down proves nothing about other
   *     nodes
   */
  Map<String, Outage> update(
      Map<String, Finding> next,
      Map<String, SpeakerReport> reports,
      OwnConnectivity own,
      long now) {
    long timeCutOff = own.timeCutOff();
    Set<String> ended = new HashSet<>(current.keySet());
    Map<String, Outage> all = new HashMap<>();
    next.forEach(
        (node, finding) -> {
          boolean speakerOnly = finding == Finding.SPEAKER_DOWN;
          Outage before = current.get(node);
          if (before != null && before.speakerOnly() == speakerOnly) {
            ended.remove(node);
          } else {
            before = new Outage(now, speakerOnly, reports, false);
            cutOffBefore.put(node, timeCutOff);
          }
          boolean proven =
              isProven(
                  node,
                  finding,
                  before,
                  timeCutOff - cutOffBefore.getOrDefault(node, timeCutOff),
                  now);
          all.put(
              node,
              new Outage(
                  before.since(), speakerOnly, before.reportsBefore(), proven, own.isPresumed()));
        });
    // An outage that this node's own link may have caused says nothing about the other node.
    for (String node : ended) {
      if (findings.get(node) == Finding.DOWN) {
        downtime(node).add(current.get(node).since(), now);
      }
    }
    earlier.values().removeIf(downtime -> downtime.expire(proof, now));
    cutOffBefore.keySet().retainAll(all.keySet());
    current = all;
    findings = next;
    return all;
  }

  private boolean isProven(String node, Finding finding, Outage outage, long unobserved, long now) {
    return switch (finding) {
      case SPEAKER_DOWN -> now - outage.since() >= proof.toNanos();
      case DOUBTFUL -> outage.proven();
      case DOWN ->
          outage.proven()
              || downtime(node)
                  .proves(outage.since() + Math.min(unobserved, now - outage.since()), proof, now);
      case FAILED -> true;
    };
  }

  private Downtime downtime(String node) {
    return earlier.computeIfAbsent(node, unused -> new Downtime());
  }
}
