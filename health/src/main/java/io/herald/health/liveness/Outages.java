package io.herald.health.liveness;

import io.herald.health.liveness.OwnConnectivity.Gap;
import io.herald.model.nodes.Outage;
import io.herald.model.report.SpeakerReport;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Keeps the one {@link Outage} of each node that is down, and decides when it is proven. Not
 * thread-safe; times are those of {@link System#nanoTime}.
 */
final class Outages {

  /** What this speaker finds about a node that is not up. */
  enum Finding {
    /** Only the speaker is down, and the node seems to work. */
    SPEAKER_DOWN,
    /** Only the speaker is down, and nobody can answer on the node's behalf. */
    UNANSWERED,
    /** The node seems down, but this node may be the one that is cut off. */
    DOUBTFUL,
    DOWN,
    /** The node has failed a check that has applied a timeout of its own. */
    FAILED;

    boolean concernsOnlySpeaker() {
      return this == SPEAKER_DOWN || this == UNANSWERED;
    }
  }

  private final Duration proof;
  private final Map<String, Downtime> earlier = new HashMap<>();

  /** When each outage would have begun if this speaker had been able to observe all of it. */
  private final Map<String, Long> observedSince = new HashMap<>();

  private Optional<Gap> lastGap = Optional.empty();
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
    own.lastGap().filter(gap -> !lastGap.equals(Optional.of(gap))).ifPresent(this::interrupt);
    Map<String, Outage> all = new HashMap<>();
    next.forEach(
        (node, finding) -> {
          boolean speakerOnly = finding.concernsOnlySpeaker();
          Outage before = current.get(node);
          if (before == null || (before.speakerOnly() && !speakerOnly)) {
            before = new Outage(now, speakerOnly, reports, false);
            observedSince.put(node, now);
          }
          boolean proven = isProven(node, finding, before, now);
          all.put(
              node,
              new Outage(
                  before.since(), speakerOnly, before.reportsBefore(), proven, own.isPresumed()));
        });
    // An outage that this node's own link may have caused says nothing about the other node.
    for (String node : current.keySet()) {
      boolean isBack = !all.containsKey(node) || all.get(node).speakerOnly();
      if (isBack && findings.get(node) == Finding.DOWN) {
        downtime(node).add(observedSince.get(node), now);
      }
    }
    earlier.values().removeIf(downtime -> downtime.expire(proof, now));
    observedSince.keySet().retainAll(all.keySet());
    current = all;
    findings = next;
    return all;
  }

  /**
   * Ends the observation of all outages at a gap in this node's own network, in which a node may
   * have been back. What was seen before the gap still adds to a node's downtime.
   */
  private void interrupt(Gap gap) {
    current.forEach(
        (node, outage) -> {
          long since = observedSince.get(node);
          if (!outage.speakerOnly() && gap.from() - since > 0) {
            downtime(node).add(since, gap.from());
          }
          observedSince.put(node, gap.until() - since > 0 ? gap.until() : since);
        });
    lastGap = Optional.of(gap);
  }

  /**
   * Leaves a pause of this process out of all outages. The observation does not start over, because
   * a speaker that is paused again and again would then never take over.
   */
  void skip(Duration pause) {
    observedSince.replaceAll((node, since) -> since + pause.toNanos());
  }

  private boolean isProven(String node, Finding finding, Outage outage, long now) {
    return switch (finding) {
      case SPEAKER_DOWN -> outage.proven() || now - observedSince.get(node) >= proof.toNanos();
      case DOUBTFUL -> outage.proven();
      case DOWN -> outage.proven() || downtime(node).proves(observedSince.get(node), proof, now);
      case UNANSWERED, FAILED -> true;
    };
  }

  private Downtime downtime(String node) {
    return earlier.computeIfAbsent(node, unused -> new Downtime());
  }
}
