package io.herald.datapath.pods.ledger;

import io.herald.model.net.Flow;
import io.herald.model.snapshot.ServicePort;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * What the {@link PodLedger} remembers about one pod of one Service address. Not thread-safe; times
 * are those of {@link System#nanoTime}.
 */
final class PodRecord {

  /**
   * The number of probes in a row that a pod must miss, and of lookups in a row that must find no
   * working connection, before any of its connections is reset.
   */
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

  /** True if the pod's node has fallen silent since the record was created. */
  boolean interrupted;

  /** Some of the established connections that this node has to the pod, if it may have ended. */
  List<Flow> connections = List.of();

  /** The time at which the sweep began that last looked for the pod's connections. */
  OptionalLong sweptAt = OptionalLong.empty();

  OptionalLong checkedAt = OptionalLong.empty();

  /** The boot of its node in which the pod is known to have run, or 0 if that is unknown. */
  private long boot;

  private boolean rebooted;
  private int missedProbes;
  private int quietLookups;
  private boolean hasOtherConnections;

  // These two flags describe the connections as they were last seen.
  private boolean waiting;
  private boolean stalled;

  PodRecord(String node, long boot, long now) {
    this.node = node;
    this.boot = boot;
    changedAt = now;
  }

  /** Records the present boot of the pod's node, which is 0 if it is unknown. */
  void recordBoot(long current) {
    if (current != 0) {
      rebooted |= boot != 0 && boot != current;
      boot = current;
    }
  }

  /** Records that a pod runs at this IP address, so that an earlier reboot proves nothing. */
  void recordRunning() {
    rebooted = false;
    clearEvidence();
  }

  void recordMissedProbe() {
    missedProbes++;
  }

  /** Replaces the connections by those that a sweep has collected. */
  void recordSample(Sample sample) {
    connections = sample.flows();
    hasOtherConnections = sample.isPartial();
    recordStates(connections);
  }

  /** Records the present conntrack entries of the {@link #connections}. */
  void recordLookup(List<Flow> flows) {
    quietLookups = Math.min(quietLookups + 1, REQUIRED_MISSES);
    recordStates(flows);
  }

  private void recordStates(List<Flow> flows) {
    waiting = flows.stream().anyMatch(Flow::isWaiting);
    stalled = flows.stream().anyMatch(Flow::isStalled);
    if (flows.stream().anyMatch(Flow::isWorking)) {
      quietLookups = 0;
    }
  }

  void clearEvidence() {
    missedProbes = 0;
    quietLookups = 0;
    waiting = false;
    stalled = false;
  }

  /** Stops checking the pod, until a sweep finds connections to it again. */
  void forgetConnections() {
    connections = List.of();
    clearEvidence();
  }

  /**
   * Returns whether the connections must be looked up, because no probe shows that the pod runs.
   */
  boolean needsLookup() {
    return !probed || missedProbes > 0;
  }

  /** Returns whether the next few checks can lead to a reset, so that they must come soon. */
  boolean isUndecided() {
    return (missedProbes > 0 && missedProbes < REQUIRED_MISSES)
        || (needsLookup() && quietLookups > 0 && (quietLookups < REQUIRED_MISSES || waiting));
  }

  /**
   * Returns the evidence against the pod, which is empty while it shows any sign of life.
   *
   * <p>Silence alone is no proof, because a NetworkPolicy can drop the probes of a pod whose
   * clients are idle. Neither is the history alone, because a terminating pod can be relabelled or
   * deleted by force, and still send data. A stall can be the client's fault, so it counts only
   * against its own connection.
   */
  Optional<Evidence> evidence() {
    if (quietLookups < REQUIRED_MISSES || (probed && missedProbes < REQUIRED_MISSES)) {
      return Optional.empty();
    }
    if (probed && listing == Listing.LEFT && (terminating || rebooted)) {
      return Optional.of(terminating ? Evidence.TERMINATED : Evidence.REBOOTED);
    }
    // Only a sweep can find a stall among the connections that are not looked up.
    return stalled || hasOtherConnections
        ? Optional.of(probed ? Evidence.STALLED : Evidence.STALLED_WITHOUT_PROBES)
        : Optional.empty();
  }

  boolean hasEnded() {
    return evidence().filter(Evidence::isProof).isPresent();
  }
}
