package io.herald.placement.plan;

import io.herald.model.report.SpeakerReport;
import io.herald.placement.plan.PlannerInput.SpeakerRoster;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Tracks the nodes that have stopped responding, to find out whether their pods were lost. A node
 * that returns without having rebooted has had no outage. Not thread-safe; times are those of
 * {@link System#nanoTime}.
 */
final class NodeLosses {

  /**
   * How long an outage is remembered, because the EndpointSlices show the loss of a node's pods
   * only after its kubelet has restarted.
   */
  static final Duration REMEMBERED_FOR = Duration.ofMinutes(5);

  /** The time from the start of a node's silence until its speaker is reachable again. */
  static final class Outage {

    /**
     * The last report from before the silence. It is empty if the speaker was gone already when
     * this allocator started.
     */
    private final Optional<SpeakerReport> before;

    private final long beganAt;
    private boolean silent;
    private boolean proven;
    private long lastSilentAt;
    private boolean rebooted;

    private Outage(Optional<SpeakerReport> before, long now) {
      beganAt = now;
      this.before = before;
    }

    /** Returns whether the node is silent, and the failure detector has proof that it is down. */
    boolean isDown() {
      return silent && proven;
    }

    boolean beganAfter(long time) {
      return beganAt - time > 0;
    }

    boolean isSilent() {
      return silent;
    }

    boolean endedInReboot() {
      return rebooted;
    }

    private boolean showsReboot(SpeakerReport after) {
      return before
          .map(
              old ->
                  old.boot() != 0 && after.boot() != 0
                      ? old.boot() != after.boot()
                      : old.process() != after.process())
          .orElse(true);
    }
  }

  private final Map<String, Outage> outages = new HashMap<>();
  private final Map<String, SpeakerReport> reports = new HashMap<>();

  void update(SpeakerRoster speakers, Set<String> nodes, long now) {
    Stream.concat(speakers.live().stream(), speakers.missingOnLiveNodes().stream())
        .forEach(report -> reports.putIfAbsent(report.node(), report));
    Set<String> silent = speakers.failedNodes();
    for (String node : silent) {
      Outage outage = outages.get(node);
      if (outage == null || outage.rebooted) {
        outage = new Outage(Optional.ofNullable(reports.get(node)), now);
        outages.put(node, outage);
      }
      outage.lastSilentAt = now;
    }
    outages.forEach(
        (node, outage) -> {
          outage.silent = silent.contains(node);
          outage.proven = speakers.provenDown().contains(node);
        });

    for (SpeakerReport report : speakers.live()) {
      reports.put(report.node(), report);
      Outage outage = outages.get(report.node());
      if (outage != null && !outage.isSilent() && !report.unreachable()) {
        outage.rebooted |= outage.showsReboot(report);
        if (!outage.rebooted) {
          outages.remove(report.node());
        }
      }
    }
    reports.keySet().retainAll(nodes);
    outages.values().removeIf(outage -> now - outage.lastSilentAt >= REMEMBERED_FOR.toNanos());
  }

  /** Returns the node's outage if that is still going on, or has recently ended in a reboot. */
  Optional<Outage> of(String node) {
    return Optional.ofNullable(outages.get(node));
  }
}
