package io.herald.health.forwarding;

import io.herald.health.forwarding.CiliumTakeover.Probes;
import io.herald.health.forwarding.ProbeWire.Reply;
import io.herald.health.forwarding.ProbeWire.Syn;
import io.herald.health.liveness.ForwardingResult;
import io.herald.model.net.IpFamily;
import io.herald.model.noderules.ClientAnswer;
import io.herald.model.plan.ProbeTarget;
import io.herald.model.problem.Problem;
import io.herald.model.problem.ProblemCode;
import io.herald.model.report.CheckReport;
import io.herald.model.report.CheckReport.KubeProxy;
import io.herald.model.report.CiliumAgent;
import io.herald.model.report.DataPlane;
import io.herald.model.report.ServiceProxies;
import io.herald.model.report.ServiceProxies.Proxy;
import io.herald.model.snapshot.NodeFailure;
import io.herald.model.state.StateDocument.PodProbe;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * One speaker's share of the forwarding check. It sends TCP SYNs for Services through other nodes
 * and reports which go unanswered. From the other speakers' reports, it decides whether its own
 * node fails the check. Not thread-safe. Times are those of {@link System#nanoTime}.
 */
public final class ForwardingCheck {

  /** The time between calls of {@link #tick} while no node needs faster probes. */
  public static final Duration NORMAL_TICK = ForwardingProber.TIMEOUT;

  /**
   * How long the ports of a kube-proxy that has been running must stay closed before it counts as
   * replaced by Cilium. Until then it may only be restarting.
   */
  private static final Duration RESTART_TIME = Duration.ofMinutes(10);

  /**
   * A Cilium agent that becomes healthy this soon after a boot has no eBPF programs from before.
   */
  private static final Duration BOOT_TIME = Duration.ofMinutes(5);

  /**
   * How long such an agent gets to attach its programs. That takes half a minute on a busy node.
   */
  private static final Duration ATTACH_TIME = Duration.ofMinutes(1);

  private final Findings findings;
  private final ForwardingProber prober;
  private final OwnVerdict verdict;
  private final FailureProof proof;
  private final UnansweredClients clients;
  private final UnansweredServices unanswered;
  private final SilentServices silent;
  private final CiliumTakeover takeover = new CiliumTakeover();
  private Topology topology;

  /**
   * The cluster state from which this speaker last computed which Services to probe through which
   * nodes. It lags behind {@link #topology} until the next tick.
   */
  private Topology probed;

  private List<ProbeTarget> failingPorts = List.of();
  private KubeProxy kubeProxy = KubeProxy.UNKNOWN;
  private boolean kubeProxyMissed;
  private boolean kubeProxyWasHealthy;
  private CiliumAgent cilium = CiliumAgent.UNKNOWN;
  private boolean agentMissed;
  private boolean agentWasHealthy;
  private long agentStartsUntil;
  private DataPlane dataPlane = DataPlane.KUBE_PROXY;
  private Optional<Long> kubeProxyRanAt = Optional.empty();

  /**
   * Creates a forwarding check that has no results yet.
   *
   * @param cancel sends a TCP reset for a probe that got no reply
   * @param clientAnswers supplies the handshakes that clients have recently completed through this
   *     node
   * @param proofTime how long a failure must last before a move may cut connections
   * @param firstId a random number, which becomes the TCP sequence number of the first probe
   */
  public ForwardingCheck(
      Topology topology,
      Consumer<Syn> send,
      Consumer<Syn> cancel,
      Supplier<List<ClientAnswer>> clientAnswers,
      Duration proofTime,
      int firstId,
      long now) {
    this.topology = topology;
    probed = topology;
    findings = new Findings(topology);
    prober = new ForwardingProber(findings, send, cancel, firstId, now);
    verdict = new OwnVerdict(topology, findings, clientAnswers);
    proof = new FailureProof(proofTime);
    clients = new UnansweredClients(proofTime);
    unanswered = new UnansweredServices(topology, clientAnswers);
    silent = new SilentServices(topology, clientAnswers);
  }

  /**
   * Applies new speaker reports, node health or a new plan, and updates the verdict on this node.
   * What to probe is recomputed only at the next {@link #tick}, so that a burst of changes costs no
   * more than one.
   */
  public void update(Topology next, long now) {
    topology = next.withDataPlane(dataPlane);
    unanswered.update(topology);
    silent.update(topology);
    verdict.update(topology, now);
    conclude(now);
  }

  private void conclude(long now) {
    verdict.conclude(now);
    boolean suspected = verdict.failure().isPresent();
    proof.setApiServerDown(!verdict.hasReference(now));
    proof.update(topology, suspected, suspected && findings.hasSilentLink(), now);
  }

  /**
   * Returns the Services to which this node should connect through its own kernel now, which is
   * usually none. The caller must pass the result to {@link #connected}.
   */
  public List<ProbeTarget> startConnection(long now) {
    return proof.startConnection(topology, now);
  }

  /**
   * Records whether any of the Services from {@link #startConnection} has accepted a connection.
   */
  public void connected(boolean accepted, long now) {
    proof.recordConnection(accepted);
    conclude(now);
  }

  /**
   * Records the Service ports at which real clients get no answer through this node. Addresses that
   * another node announces are left out, so that the probes of an address end when it has moved.
   */
  public void clientsSampled(List<ProbeTarget> failing) {
    failingPorts =
        failing.stream()
            .filter(port -> !topology.isAnnouncedElsewhere(port.address()))
            .limit(CheckReport.MAX_FAILING_PORTS)
            .toList();
  }

  /**
   * Observes this node's clients while the node is suspected. Call it before each tick.
   *
   * @param disabled the IP families whose forwarding is turned off in the kernel. That is a
   *     suspicion too, which the probes miss if the node runs an API server. It is no proof,
   *     because pods on the host's network need no forwarding
   */
  public void watchClients(ClientWatch watch, Set<IpFamily> disabled, long now) {
    Set<IpFamily> suspected = EnumSet.noneOf(IpFamily.class);
    suspected.addAll(disabled);
    verdict.failure().ifPresent(failure -> suspected.addAll(failure.families()));
    clients.observe(watch, topology.plan(), suspected, now);
  }

  public void replied(Reply reply) {
    prober.replied(topology, reply);
  }

  /**
   * Records the result of a health check of this node's kube-proxy. It counts as down only after
   * two failed checks in a row, because a single failure may be a restart. A node whose kube-proxy
   * is down while others are healthy ranks last for addresses that it does not own yet.
   */
  public void kubeProxyChecked(ProxyAnswer answer, long now) {
    boolean absent =
        answer == ProxyAnswer.ONLY_EBPF
            && kubeProxyRanAt.filter(at -> now - at < RESTART_TIME.toNanos()).isEmpty();
    // Cilium's own health port closes or hangs with its agent, while its programs keep forwarding.
    boolean ciliumAlone =
        takeover.decide(answer, absent, probesOfKubeProxy(), now)
            || answer == ProxyAnswer.CILIUM_ALONE
            || (dataPlane == DataPlane.CILIUM
                && (answer == ProxyAnswer.RUNS || answer == ProxyAnswer.ONLY_EBPF));
    dataPlane = ciliumAlone ? DataPlane.CILIUM : answer.dataPlane();
    if (dataPlane != topology.dataPlane()) {
      update(topology, now);
    }
    boolean healthy = answer.isHealthy();
    if (healthy || answer == ProxyAnswer.RUNS) {
      kubeProxyRanAt = Optional.of(now);
    }
    if (ciliumAlone || absent) {
      kubeProxy = KubeProxy.ABSENT;
    } else if (healthy || kubeProxyMissed) {
      kubeProxy = healthy ? KubeProxy.HEALTHY : KubeProxy.DOWN;
    }
    kubeProxyMissed = !healthy;
    kubeProxyWasHealthy |= healthy;
  }

  private Probes probesOfKubeProxy() {
    if (DataPlane.tracksConnections(topology.self(), topology.reports())) {
      return Probes.RETURNED;
    }
    return verdict.canBeProbed() ? Probes.MISSING : Probes.IMPOSSIBLE;
  }

  /**
   * Returns the API server's Service if this node should test now whether Cilium translates a
   * connection to it. The caller must pass the result to {@link #translationTested}.
   */
  public Optional<ProbeTarget> startTranslationTest(long now) {
    return topology.plannedApiServer().filter(unused -> takeover.startTest(now));
  }

  /** Records the result of that test, which is empty if the connection failed. */
  public void translationTested(Optional<Boolean> translated, long now) {
    takeover.tested(translated, now);
  }

  /**
   * Records the result of one check of Cilium on this node. Like kube-proxy, its agent counts as
   * down only after two failed checks in a row.
   *
   * @param uptime supplies the time since this node has booted
   */
  public void ciliumChecked(CiliumAgent answer, Supplier<Duration> uptime, long now) {
    boolean missed = answer == CiliumAgent.DOWN;
    boolean healthy = answer == CiliumAgent.HEALTHY;
    if (healthy && !agentWasHealthy) {
      agentStartsUntil = uptime.get().compareTo(BOOT_TIME) < 0 ? now + ATTACH_TIME.toNanos() : now;
    }
    CiliumAgent agent = healthy && now - agentStartsUntil < 0 ? CiliumAgent.STARTING : answer;
    cilium = missed && !agentMissed ? cilium : agent;
    agentMissed = missed;
    agentWasHealthy |= healthy;
  }

  /** Sends the probes that are due, and returns the time until the next tick. */
  @SuppressWarnings("ReferenceEquality") // Topology.equals costs as much as an update.
  public Duration tick(long now) {
    if (probed != topology) {
      probed = topology;
      findings.update(topology);
    }
    boolean fast = prober.tick(topology, now);
    conclude(now);
    unanswered.recordClients();
    silent.recordClients();
    return fast ? ForwardingProber.FAST_INTERVAL : NORMAL_TICK;
  }

  /**
   * Returns the failure of this speaker's own node, if the other speakers' probes show that it does
   * not forward traffic, and {@link FailureProof} accepts that, or if its clients prove it.
   */
  public Optional<NodeFailure> failure() {
    Set<IpFamily> families = EnumSet.noneOf(IpFamily.class);
    families.addAll(clients.proven());
    if (proof.hasFailed()) {
      verdict.failure().ifPresent(failure -> families.addAll(failure.families()));
    }
    return families.isEmpty()
        ? Optional.empty()
        : Optional.of(new NodeFailure(NodeFailure.Check.FORWARDING, families));
  }

  /**
   * Returns the results of the forwarding check for this speaker's report: the status of its node
   * and its kube-proxy, and the probes through other nodes that go unanswered or are refused.
   */
  public CheckReport report(long now) {
    return new CheckReport(
        failure().isPresent() ? CheckReport.Result.BROKEN : verdict.result(now),
        kubeProxy,
        verdict.servedElsewhere(),
        findings.silentPaths(now),
        findings.refused(),
        dataPlane,
        verdict.filteredLinks(),
        findings.unanswered(now),
        cilium,
        failingPorts);
  }

  /**
   * Returns the result of the forwarding check for each probed node whose speaker is down, by node
   * name.
   */
  public Map<String, ForwardingResult> results(long now) {
    return findings.results(now);
  }

  /**
   * Returns which of a Service's pods answer through each probed node. No address moves because of
   * this; only the {@code doctor} command uses it, to detect a broken pod network.
   */
  public List<PodProbe> podProbes() {
    return findings.podProbes();
  }

  /**
   * Returns the faults of this node to which Herald does not react, because a move is not certain
   * to help.
   */
  public List<Problem> problems(long now) {
    List<Problem> problems =
        new ArrayList<>(unanswered.problems(verdict.servedElsewhere().keySet()));
    problems.addAll(silent.problems(verdict.servedElsewhere().keySet()));
    if (verdict.isUndecided(now)) {
      problems.add(
          Problem.warning(
              ProblemCode.NODE_CHECK_UNDECIDED,
              topology.self(),
              "the Service default/kubernetes has stopped answering through this node, but the node keeps its addresses, because no other node is known to work",
              "check the API server, and kube-proxy and the firewall on this node; if only this node is broken, run kubectl herald drain"));
    }
    if (proof.isUnconfirmed(now) && failure().isEmpty()) {
      problems.add(
          Problem.warning(
              ProblemCode.NODE_CHECK_UNDECIDED,
              topology.self(),
              "the other nodes' probes through this node go unanswered, but the node keeps its addresses, because a firewall may be dropping only the probes and a move could cut connections",
              "allow the probes in this node's firewall; if its clients get no answer either, run kubectl herald drain"));
    }
    boolean replaced = topology.replacesKubeProxy();
    boolean proxyFailed =
        replaced
            ? agentWasHealthy && cilium == CiliumAgent.DOWN
            : kubeProxyWasHealthy && kubeProxy == KubeProxy.DOWN;
    if (proxyFailed && ServiceProxies.of(topology.reports().values()).healthy().isEmpty()) {
      String proxy = (replaced ? Proxy.CILIUM : Proxy.KUBE_PROXY).title();
      problems.add(
          Problem.degraded(
              ProblemCode.KUBE_PROXY_DOWN,
              topology.self(),
              "its %s is no longer healthy, and neither is any other node's, so new Services and pods get no traffic"
                  .formatted(proxy),
              "read the logs of %s; if you have removed it on purpose, restart the speakers"
                  .formatted(proxy)));
    }
    return problems;
  }
}
