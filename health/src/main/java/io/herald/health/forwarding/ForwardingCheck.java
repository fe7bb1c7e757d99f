package io.herald.health.forwarding;

import io.herald.health.forwarding.ProbeWire.Reply;
import io.herald.health.forwarding.ProbeWire.Syn;
import io.herald.health.liveness.Forwarding;
import io.herald.model.report.CheckReport;
import io.herald.model.report.CheckReport.KubeProxy;
import io.herald.model.snapshot.NodeFailure;
import io.herald.model.state.StateDocument.PodProbe;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * One speaker's part in the forwarding check: it probes other nodes, and gives the verdict on its
 * own. Not thread-safe; times are those of {@link System#nanoTime}.
 */
public final class ForwardingCheck {

  /** The time between ticks while no node is in doubt. */
  public static final Duration RESTING_TICK = Prober.TIMEOUT;

  /** A kube-proxy that has run may be restarting for this long, before it counts as removed. */
  private static final Duration RESTART_TIME = Duration.ofMinutes(10);

  private final Findings findings;
  private final Prober prober;
  private final OwnVerdict verdict;
  private Topology topology;

  /** The topology from which the routes were computed. */
  private Topology probed;

  private KubeProxy kubeProxy = KubeProxy.UNKNOWN;
  private boolean kubeProxyMissed;
  private boolean calicoEbpf;
  private Optional<Long> kubeProxyRanAt = Optional.empty();

  /**
   * Starts without any result.
   *
   * @param send sends a probe
   * @param cancel resets a probe that got no reply
   * @param firstId a random number
   */
  public ForwardingCheck(
      Topology topology, Consumer<Syn> send, Consumer<Syn> cancel, int firstId, long now) {
    this.topology = topology;
    probed = topology;
    findings = new Findings(topology);
    prober = new Prober(findings, send, cancel, firstId, now);
    verdict = new OwnVerdict(topology, findings);
  }

  /**
   * Sets the current nodes, targets and reports. The routes follow at the next tick, so that a
   * burst of changes costs no more than one.
   */
  public void update(Topology next, long now) {
    topology = next.withCalicoEbpf(calicoEbpf);
    verdict.update(topology, now);
    verdict.conclude(now);
  }

  /** Records a reply from the wire. */
  public void replied(Reply reply) {
    prober.replied(topology, reply);
  }

  /** Records a health check of this node's kube-proxy. One failure may be a restart. */
  public void kubeProxyChecked(ProxyAnswer answer, long now) {
    calicoEbpf = answer == ProxyAnswer.CALICO_HEALTHY || answer == ProxyAnswer.CALICO_NOT_HEALTHY;
    if (calicoEbpf != topology.calicoEbpf()) {
      update(topology, now);
    }
    boolean healthy = answer == ProxyAnswer.HEALTHY || answer == ProxyAnswer.CALICO_HEALTHY;
    if (healthy || answer == ProxyAnswer.RUNS) {
      kubeProxyRanAt = Optional.of(now);
    }
    if (answer == ProxyAnswer.ONLY_EBPF
        && kubeProxyRanAt.filter(at -> now - at < RESTART_TIME.toNanos()).isEmpty()) {
      kubeProxy = KubeProxy.ABSENT;
    } else if (healthy || kubeProxyMissed) {
      kubeProxy = healthy ? KubeProxy.HEALTHY : KubeProxy.DOWN;
    }
    kubeProxyMissed = !healthy;
  }

  /** Sends the probes that are due, and returns the time until the next tick. */
  @SuppressWarnings("ReferenceEquality") // Comparing two plans would cost as much as the update.
  public Duration tick(long now) {
    if (probed != topology) {
      probed = topology;
      findings.update(topology);
    }
    boolean fast = prober.tick(topology, now);
    verdict.conclude(now);
    return fast ? Prober.FAST_INTERVAL : RESTING_TICK;
  }

  /** The verdict on this node. */
  public Optional<NodeFailure> failure() {
    return verdict.failure();
  }

  /** Everything else that the other speakers and the allocator need to know. */
  public CheckReport report(long now) {
    return new CheckReport(
        verdict.result(now),
        kubeProxy,
        verdict.servedElsewhere(),
        findings.silentPaths(now),
        findings.refused());
  }

  /** The result for each probed node whose speaker is down. */
  public Map<String, Forwarding> results(long now) {
    return findings.results(now);
  }

  /** Which pods answer through the probed nodes. Only {@code doctor} draws conclusions from it. */
  public List<PodProbe> podProbes() {
    return findings.podProbes();
  }
}
