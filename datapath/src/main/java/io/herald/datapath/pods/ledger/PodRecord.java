package io.herald.datapath.pods.ledger;

import io.herald.model.net.Flow;
import io.herald.model.snapshot.ServicePort;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * What the {@link PodLedger} remembers about one pod of one Service address. Not thread-safe; times
 * are those of {@link System#nanoTime}.
 */
final class PodRecord {

  /** The number of probes in a row that a pod must miss to count as ended. */
  static final int REQUIRED_MISSES = 3;

  /** How the allocator's table lists the pod. */
  enum Listing {
    READY,
    /** The pod is listed, but not among the ready pods of a port. */
    NOT_READY,
    /** The pod is not ready, and the table does not list all pods of its address. */
    UNKNOWN,
    /** The pod has left its Service. It may have ended, or only have been relabelled. */
    LEFT
  }

  /** The name of the pod's node, or an empty string if it is unknown. */
  final String node;

  /** The pod's own port for each Service port that has led to it. */
  final Map<ServicePort, Integer> ports = new HashMap<>();

  /** False if the pod's Service is exempt from probes. */
  boolean probed = true;

  Listing listing = Listing.READY;

  /** The time from which the record's lifetime is counted. */
  long changedAt;

  /** The time at which the pod stopped being ready, if its node was dead then. */
  OptionalLong withdrawnAt = OptionalLong.empty();

  /** True if the pod was terminating when it left its Service. */
  boolean terminating;

  /** True if the pod's node has fallen silent, so that it may have rebooted. */
  boolean interrupted;

  /** Some of the established connections that this node has to the pod, if it may have ended. */
  List<Flow> connections = List.of();

  OptionalLong checkedAt = OptionalLong.empty();
  private int missedProbes;

  /** True if the pod was already missing its probes when its node last fell silent. */
  private boolean dropsProbes;

  private boolean stalled;

  PodRecord(String node, long now) {
    this.node = node;
    changedAt = now;
  }

  /**
   * Records that the pod's node has fallen silent. That is no sign against a pod that was already
   * missing its probes, because those would show nothing new after the node's return.
   */
  void recordInterruption() {
    interrupted |= missedProbes < REQUIRED_MISSES && !dropsProbes;
    dropsProbes = !interrupted;
  }

  void recordProbe(boolean answered) {
    if (answered) {
      dropsProbes = false;
      clearEvidence();
    } else {
      missedProbes++;
    }
  }

  /** Records that the pod has left a client's data unacknowledged. */
  void recordStall() {
    stalled = true;
  }

  void clearEvidence() {
    missedProbes = 0;
    stalled = false;
  }

  /** Stops checking the pod, until a sweep finds connections to it again. */
  void forgetConnections() {
    connections = List.of();
    clearEvidence();
  }

  /** Returns whether the pod has missed a probe, but not yet enough of them. */
  boolean isMissingProbes() {
    return missedProbes > 0 && missedProbes < REQUIRED_MISSES;
  }

  /** Returns whether a stalled connection would be evidence that the pod has ended. */
  boolean needsStall() {
    return !stalled && (!probed || missedProbes > 0);
  }

  /**
   * Returns whether the pod has stopped. Two signs must agree, because each can mislead. A
   * terminating pod can be relabelled or deleted by force, and still send data. A silent node may
   * only have been paused. A NetworkPolicy can drop the probes of a relabelled pod whose
   * connections work.
   *
   * <p>A pod that is still listed needs a stalled connection as the second sign. For a pod that has
   * left and may not be probed, a stalled connection decides alone.
   */
  boolean hasEnded() {
    if (listing != Listing.LEFT) {
      return missedProbes >= REQUIRED_MISSES && stalled;
    }
    return probed
        ? missedProbes >= REQUIRED_MISSES && (terminating || interrupted || stalled)
        : stalled;
  }
}
