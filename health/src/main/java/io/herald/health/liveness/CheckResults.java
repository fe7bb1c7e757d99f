package io.herald.health.liveness;

import io.herald.model.snapshot.NodeFailure.Check;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The results of the kubelet check and the forwarding check for a node whose speaker is down. Each
 * watching speaker decides from its own results whether the node has failed.
 *
 * <p>How long the kubelet may stay unresponsive depends on the forwarding probes to the API
 * server's Service through that node:
 *
 * <pre>
 * the kubelet              probes lost         result unknown        probes answered
 * refuses connections      CONFIRMED_TIMEOUT   UNCONFIRMED_TIMEOUT   RESTART_TIMEOUT
 * accepts, but is silent   HANG_TIMEOUT        HANG_TIMEOUT          HANG_TIMEOUT
 * is unreachable           CONFIRMED_TIMEOUT   no limit              no limit
 * </pre>
 *
 * <p>These limits hold if moving the node's addresses would cut connections, and none is then
 * shorter than {@link TakeoverTiming#proof}. If the move is harmless, {@link #suspected} accepts
 * weaker signs.
 *
 * <p>The last row separates a node that has lost the pods' network from one that has lost only a
 * management network. A node that has lost the pods' network may still answer ARP on the LAN while
 * it receives no messages from the other speakers. Its standby, the node that is next in line for
 * its addresses, therefore ignores those answers. The failed node gives an address up when it has
 * been isolated for {@code PeerFacts.MIN_ISOLATION} and sees another node announce the address.
 *
 * @param kubelet the result of the latest kubelet probe
 * @param kubeletDownFor for how many nanoseconds no kubelet probe has been answered
 * @param kubeletSeen whether the kubelet's port has ever been open. If not, a firewall may block
 *     the port, so the node cannot fail the kubelet check
 */
record CheckResults(
    KubeletResult kubelet, long kubeletDownFor, boolean kubeletSeen, ForwardingResult forwarding) {

  static final CheckResults NONE =
      new CheckResults(KubeletResult.ANSWERS, 0, false, ForwardingResult.UNKNOWN);

  /**
   * How long a node's kubelet may refuse connections or be unreachable before the node fails, if
   * forwarding probes through that node are lost too.
   */
  private static final Duration CONFIRMED_TIMEOUT = Duration.ofSeconds(2);

  /**
   * How long a node's kubelet may refuse connections before the node fails, if the forwarding check
   * has no result for that node.
   */
  private static final Duration UNCONFIRMED_TIMEOUT = Duration.ofSeconds(5);

  /**
   * How long a node's kubelet may accept connections without answering before the node fails. This
   * is longer than {@link #CONFIRMED_TIMEOUT} and {@link #UNCONFIRMED_TIMEOUT}, which apply to a
   * closed port, because an overloaded node answers late.
   */
  private static final Duration HANG_TIMEOUT = Duration.ofSeconds(7);

  /**
   * How long a node's kubelet may refuse connections before the node fails, if the node still
   * forwards traffic. This leaves time to restart the kubelet.
   */
  private static final Duration RESTART_TIMEOUT = Duration.ofSeconds(30);

  /**
   * Replaces {@link #CONFIRMED_TIMEOUT} for a kubelet that refuses connections, if the move is
   * harmless. The speaker, the kubelet and the forwarding probes are three independent signs.
   */
  private static final Duration QUICK_STOP_TIMEOUT = Duration.ofMillis(500);

  /**
   * Replaces {@link #HANG_TIMEOUT} if the speaker hangs too, and the move is harmless. It allows
   * for one TLS handshake. A speaker that is being replaced does not count, because its successor's
   * start makes the node busy.
   */
  private static final Duration QUICK_HANG_TIMEOUT = Duration.ofMillis(900);

  /**
   * Returns these results with one more kubelet probe. If the kubelet did not answer, its downtime
   * grows by {@code elapsed} nanoseconds.
   */
  CheckResults kubelet(KubeletResult result, long elapsed) {
    boolean open = result == KubeletResult.ANSWERS || result == KubeletResult.HANGS;
    long down = result == KubeletResult.ANSWERS ? 0 : kubeletDownFor + elapsed;
    return new CheckResults(result, down, kubeletSeen || open, forwarding);
  }

  CheckResults forwarding(ForwardingResult result) {
    return new CheckResults(kubelet, kubeletDownFor, kubeletSeen, result);
  }

  /**
   * Returns these results with the kubelet's downtime set back to zero, as if it had just answered.
   */
  CheckResults reset() {
    return new CheckResults(KubeletResult.ANSWERS, 0, kubeletSeen, forwarding);
  }

  /** Returns whether no check can fail with these results, however long they last. */
  boolean isClean() {
    return kubelet == KubeletResult.ANSWERS && forwarding != ForwardingResult.FAILING;
  }

  /**
   * Returns the check that the node fails, if moving its addresses cuts no connection.
   *
   * @param stalled whether the node's speaker hangs
   */
  Optional<Check> suspected(boolean stalled) {
    Optional<Duration> timeout = kubeletTimeout();
    if (kubelet == KubeletResult.HANGS && stalled) {
      timeout = Optional.of(QUICK_HANG_TIMEOUT);
    } else if (kubelet == KubeletResult.STOPPED && isLossy()) {
      timeout = Optional.of(QUICK_STOP_TIMEOUT);
    }
    return failed(timeout, true);
  }

  /** Returns the check that the node has failed for at least the time {@code proof}. */
  Optional<Check> proven(Duration proof, Duration failsForwardingFor) {
    return failed(
        kubeletTimeout().map(timeout -> Collections.max(List.of(timeout, proof))),
        failsForwardingFor.compareTo(proof) >= 0);
  }

  private Optional<Check> failed(Optional<Duration> timeout, boolean forwardingCounts) {
    if (kubeletSeen && timeout.filter(limit -> kubeletDownFor >= limit.toNanos()).isPresent()) {
      return Optional.of(Check.KUBELET);
    }
    return forwardingCounts && forwarding == ForwardingResult.FAILING
        ? Optional.of(Check.FORWARDING)
        : Optional.empty();
  }

  private boolean isLossy() {
    return forwarding == ForwardingResult.DEGRADED || forwarding == ForwardingResult.FAILING;
  }

  private Optional<Duration> kubeletTimeout() {
    boolean lossy = isLossy();
    Duration otherwise =
        forwarding == ForwardingResult.PASSING ? RESTART_TIMEOUT : UNCONFIRMED_TIMEOUT;
    return switch (kubelet) {
      case ANSWERS -> Optional.empty();
      case HANGS -> Optional.of(HANG_TIMEOUT);
      case STOPPED -> Optional.of(lossy ? CONFIRMED_TIMEOUT : otherwise);
      // Fail a node with an unreachable kubelet only if forwarding probes are lost too. Otherwise
      // only a management network, which carries no Service traffic, has failed.
      case UNREACHABLE -> lossy ? Optional.of(CONFIRMED_TIMEOUT) : Optional.empty();
    };
  }
}
