package io.herald.datapath.connections;

import io.herald.datapath.connections.routing.LocalView;
import io.herald.datapath.connections.routing.PathProbe;
import io.herald.datapath.connections.routing.PathProbePlan;
import io.herald.datapath.connections.routing.Ring;
import io.herald.datapath.connections.routing.RuleLayout.Netfilter;
import io.herald.datapath.connections.routing.Target;
import io.herald.datapath.connections.script.Ruleset;
import io.herald.datapath.kernel.DupModule;
import io.herald.datapath.kernel.Kernel;
import io.herald.datapath.kernel.Nft;
import io.herald.datapath.kernel.host.HostState;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.nodes.NodeStatus;
import io.herald.model.nodes.NodeView;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.report.CheckReport.KubeProxy;
import io.herald.model.report.DataPlane;
import io.herald.model.report.NodeRulesStatus;
import io.herald.model.report.SpeakerReport;
import io.herald.model.spread.SpreadAddress;
import io.herald.model.state.NodeProblems;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The control loop for the nftables rules that pass packets between nodes. Each call of {@link
 * #reconcile} is one round, which does the following:
 *
 * <ol>
 *   <li>It tests whether the kernel supports the rules, if that test is due.
 *   <li>It computes the desired rules, a {@link Target}, from the allocator's table of spread
 *       addresses, the plan, and the state of the other nodes.
 *   <li>It has the {@link Installer} apply the next transaction toward that target. Where nftables
 *       cannot pass packets, {@link ProgramRings} takes the target instead.
 *   <li>It sends the probes that test whether packets can be passed between this node and the
 *       others.
 * </ol>
 *
 * <p>Not thread-safe.
 */
public final class Reconciler {
  private static final Logger log = LoggerFactory.getLogger(Reconciler.class);

  /**
   * How long after joining the cluster a speaker waits before it reports that it is ready for the
   * connections of spread addresses. The other speakers need this time to test whether the node
   * forwards Service traffic.
   */
  public static final Duration SETTLING_TIME = Duration.ofSeconds(8);

  /**
   * The time after which a kernel that has refused Herald's nftables rules is tested again. It is
   * also the longest pause of the control loop while no address is spread.
   */
  static final Duration RETRY_INTERVAL = Duration.ofMinutes(1);

  private static final Duration HOST_INTERVAL = Duration.ofSeconds(2);

  public static final Duration ROUND_INTERVAL = Duration.ofMillis(450);

  /**
   * How long after the first plan the speaker waits for the allocator's table of spread addresses
   * before it assumes an empty table. The allocator writes no such table if no address has ever
   * been spread.
   */
  public static final Duration TABLE_TIMEOUT = Duration.ofSeconds(5);

  /**
   * The number of consecutive failures to apply the nftables rules after which the node reports a
   * problem. A single failure is harmless, and happens for example just after {@code nft flush
   * ruleset}.
   */
  static final int MAX_FAILURES = 3;

  /**
   * The cluster state from which this node's nftables rules are computed.
   *
   * @param table the allocator's table of spread addresses, or an empty Optional until it has
   *     arrived
   * @param reports the status report of each speaker, by node name
   */
  public record Inputs(
      Optional<List<SpreadAddress>> table,
      Plan plan,
      Map<String, SpeakerReport> reports,
      NodeView nodes) {
    static final Inputs NONE = new Inputs(Optional.empty(), Plan.EMPTY, Map.of(), NodeView.EMPTY);
  }

  private sealed interface State {
    /** Returns why this node cannot run the nftables rules, or an empty string. */
    default String problem() {
      return "";
    }
  }

  /**
   * The initial state, in which the kernel's support for the nftables rules has not been tested
   * yet.
   */
  private record Unchecked() implements State {}

  /**
   * The state in which an eBPF data plane replaces kube-proxy, so no nftables rules are loaded or
   * renewed. When the speakers' status reports show that kube-proxy is back, the kernel's support
   * for the rules is tested at once.
   */
  private record WithoutKubeProxy() implements State {
    @Override
    public String problem() {
      return KubeProxy.REPLACED;
    }
  }

  /**
   * The state in which nft or the kernel refuses the nftables rules. Rules that are still in the
   * kernel are not renewed, and so expire. The kernel is tested again {@link #RETRY_INTERVAL} after
   * {@code since}.
   */
  private record Unsupported(String problem, long since) implements State {}

  /**
   * The state in which a new set of nftables tables is being filled. It lasts until those tables
   * handle the traffic and have all of the desired content.
   */
  private record Loading() implements State {}

  /**
   * The state in which the kernel supports the nftables rules, and no new tables are being filled.
   * Small changes are applied in place. Until the allocator's table of spread addresses arrives,
   * the rules of the previous speaker stay in effect.
   *
   * @param installed the spread addresses whose rules are loaded, but for which the allocator has
   *     not confirmed yet that packets can be passed to this node
   */
  private record Ready(Set<IpAddress> installed) implements State {}

  /**
   * The values from which the desired nftables state, a {@link Target}, was last computed. It is
   * computed again only if one of these values changes, or if probes change the nodes to which
   * packets can be passed.
   *
   * @param held the spread addresses that are also configured on an interface of this node
   */
  private record Observation(
      Inputs inputs, HostState host, Netfilter netfilter, LocalView view, Set<IpAddress> held) {}

  /**
   * The desired nftables state. A goal starts as {@link Unprobed}, which has only the state. It
   * becomes {@link Probed} when the reconciler has chosen the probes that test the rules. The
   * reconciler chooses them only after it has loaded the rules, so that this work never delays the
   * rules that stop sending packets to a dead node.
   */
  private sealed interface Goal {
    Target target();
  }

  private record Unprobed(Target target) implements Goal {}

  private record Probed(Target target, PathProbePlan probes) implements Goal {}

  private final String node;
  private final Nft nft;
  private final Supplier<HostState> kernel;
  private final BooleanSupplier tcpLoose;
  private final BooleanSupplier dupMayBeLoadable;
  private final LongSupplier clock;
  private final Installer installer;
  private final ProgramRings program;
  private final PathProber pathProber;
  private final RingProber ringProber;

  private State state = new Unchecked();
  private Observation observed;

  /**
   * The desired nftables state, which is empty until the allocator's table of spread addresses is
   * known.
   */
  private Optional<Goal> goal = Optional.empty();

  private int consecutiveFailures;
  private boolean wasSupported;
  private boolean canReject;
  private String spreadingProblem = "";
  private OptionalLong hostReadAt = OptionalLong.empty();
  private OptionalLong joinedAt = OptionalLong.empty();
  private OptionalLong firstPlanAt = OptionalLong.empty();

  Reconciler(
      String node,
      Nft nft,
      Path programFolder,
      Supplier<HostState> kernel,
      BooleanSupplier tcpLoose,
      BooleanSupplier dupMayBeLoadable,
      Supplier<Consumer<List<PathProbe>>> senders,
      Duration silentNodeTimeout,
      LongSupplier clock) {
    this.node = node;
    this.nft = nft;
    this.kernel = kernel;
    this.tcpLoose = tcpLoose;
    this.dupMayBeLoadable = dupMayBeLoadable;
    this.clock = clock;
    installer = new Installer(nft);
    program = new ProgramRings(programFolder, clock);
    pathProber = new PathProber(nft, senders.get(), clock);
    ringProber = new RingProber(silentNodeTimeout, senders.get(), clock);
    LocalView view = LocalView.of(node, silentNodeTimeout);
    observed = new Observation(Inputs.NONE, HostState.PLAIN, Netfilter.DEFAULT, view, Set.of());
  }

  Optional<Ruleset> activeRuleset() {
    return installer.activeRuleset();
  }

  /**
   * Returns the status of the nftables rules, which this speaker publishes to the other speakers.
   * They treat {@link NodeRulesStatus#settled} as confirmation that the rules are loaded, so it is
   * false while new tables are being filled.
   */
  NodeRulesStatus status() {
    return new NodeRulesStatus(
            state.problem().isEmpty() ? spreadingProblem : state.problem(),
            program.isLoaded()
                || (state instanceof Ready
                    && hasPassed(SETTLING_TIME, joinedAt, clock.getAsLong())),
            state instanceof Ready ready ? ready.installed() : Set.of(),
            observed.held(),
            pathProber.results())
        .withPods(pathProber.pods())
        .withRings(hasRings() ? ringProber.replicatedReports() : List.of());
  }

  /**
   * Returns the nodes whose TCP connections would survive if a layer 2 address moved to this node.
   */
  RingStatus ringStatus() {
    String problem =
        !program.problem().isEmpty()
            ? state.problem() + "; " + program.problem()
            : program.isLoaded() ? "" : state.problem();
    return hasRings()
        ? new RingStatus(problem, ringProber.reports(), ringProber.blocked())
        : new RingStatus(problem, List.of(), List.of());
  }

  private boolean isSupported() {
    return state instanceof Loading || state instanceof Ready;
  }

  /** Returns whether nftables or the eBPF program can pass packets. */
  private boolean canPass() {
    return isSupported() || program.isLoaded();
  }

  /** Returns the part of the kernel that runs this node's rings, if there are any. */
  private Optional<RingKernel> ringKernel() {
    Optional<RingKernel> rings =
        isSupported()
            ? activeRuleset().map(NftRings::new)
            : program.isInstalled() ? Optional.of(program) : Optional.empty();
    return rings.filter(running -> running.layout().hasRings());
  }

  private boolean hasRings() {
    return ringKernel().isPresent();
  }

  /**
   * Returns how many nanoseconds the caller should wait before it calls {@link #reconcile} again,
   * unless the inputs change earlier.
   */
  long nanosUntilNextRound() {
    boolean idle =
        !ringProber.needsUpdate()
            && observed.inputs().table().filter(List::isEmpty).isPresent()
            && consecutiveFailures == 0
            && status().settled();
    long pause = (idle || !canPass() ? RETRY_INTERVAL : ROUND_INTERVAL).toNanos();
    return hasRings() && consecutiveFailures == 0 ? Math.min(pause, ringProber.dueIn()) : pause;
  }

  /**
   * Brings the kernel's nftables rules one transaction closer to what the inputs require, and sends
   * the probes that are due. Returns true if work remains, so that the caller should call again at
   * once.
   */
  boolean reconcile(Inputs next) throws InterruptedException {
    long now = clock.getAsLong();
    checkSupport(next.reports(), now);
    chooseKernel();
    observe(withTable(next, now), now);
    if (!canPass() || goal.isEmpty()) {
      return false;
    }
    try {
      boolean reached = install(goal.get(), next.reports(), now);
      boolean ringChanged = probeRings(next);
      // Keep counting while new tables are being filled. If the kernel refuses only their last
      // transaction, they would otherwise be loaded again and again without a report.
      if (reached || activeRuleset().isPresent()) {
        consecutiveFailures = 0;
      }
      return ringChanged || !reached;
    } catch (IOException e) {
      countFailure(e, now);
      return false;
    }
  }

  /** Prepares the next attempt after a round has failed, or gives up if several have. */
  private void countFailure(IOException cause, long now) throws InterruptedException {
    log.atDebug().setCause(cause).log("cannot change the node rules");
    // Check the nftables tables and read the interfaces again in the next round, because the likely
    // cause is that a table or an interface has been deleted.
    installer.checkSoon();
    hostReadAt = OptionalLong.empty();
    if (isSupported() && activeRuleset().isEmpty()) {
      state = new Loading();
    }
    if (++consecutiveFailures < MAX_FAILURES) {
      return;
    }
    if (isSupported()) {
      suspend(new Unsupported(Kernel.explain(cause, nft), now));
    } else {
      program.suspend(cause);
    }
  }

  void removeRules() throws IOException, InterruptedException {
    program.remove();
    installer.remove();
  }

  /** Loads the eBPF program if nftables cannot pass packets, and removes it if nftables can. */
  private void chooseKernel() {
    boolean wasLoaded = program.isLoaded();
    if (state instanceof WithoutKubeProxy || state.problem().equals(NodeProblems.NO_DUP_MODULE)) {
      program.load();
    } else if (isSupported()) {
      program.remove();
    }
    if (program.isLoaded() != wasLoaded) {
      ringProber.restart();
      consecutiveFailures = 0;
    }
  }

  private void checkSupport(Map<String, SpeakerReport> reports, long now)
      throws InterruptedException {
    if (DataPlane.of(node, reports).replacesKubeProxy()) {
      program.markNeeded();
      suspend(new WithoutKubeProxy());
    } else if (state instanceof Unchecked
        || (state instanceof WithoutKubeProxy && !program.lingers())
        || (state instanceof Unsupported last && now - last.since() >= RETRY_INTERVAL.toNanos())) {
      String problem = Kernel.problem(nft, Ruleset.sample());
      if (problem.isEmpty() && program.lingers()) {
        suspend(new WithoutKubeProxy());
      } else if (problem.isEmpty()) {
        state = new Ready(Set.of());
        consecutiveFailures = 0;
        wasSupported = true;
      } else {
        boolean lacksModule =
            !wasSupported && DupModule.isMissing(nft) && !dupMayBeLoadable.getAsBoolean();
        suspend(new Unsupported(lacksModule ? NodeProblems.NO_DUP_MODULE : problem, now));
      }
      canReject = isSupported() && Kernel.accepts(nft, Ruleset.rejectSample());
      spreadingProblem = Kernel.spreadingProblem();
    }
  }

  /**
   * Enters a state in which this node cannot run the nftables rules, and logs the problem if it is
   * new.
   */
  private void suspend(State next) {
    if (!next.problem().equals(state.problem())) {
      log.atLevel(NodeProblems.isFault(next.problem()) ? Level.WARN : Level.INFO)
          .addKeyValue("reason", next.problem())
          .log("nftables cannot pass packets to other nodes, so this node cannot spread addresses");
    }
    state = next;
    pathProber.reset();
  }

  /**
   * Returns the inputs, with an empty table of spread addresses if the allocator's table has not
   * arrived within {@link #TABLE_TIMEOUT} of the first plan. The allocator writes no table if no
   * address has ever been spread.
   */
  private Inputs withTable(Inputs next, long now) {
    if (firstPlanAt.isEmpty() && !next.plan().version().equals(PlanVersion.NONE)) {
      firstPlanAt = OptionalLong.of(now);
    }
    return next.table().isEmpty() && hasPassed(TABLE_TIMEOUT, firstPlanAt, now)
        ? new Inputs(Optional.of(List.of()), next.plan(), next.reports(), next.nodes())
        : next;
  }

  private boolean probeRings(Inputs next) throws IOException {
    SpeakerReport own = next.reports().get(node);
    List<Link> links = own == null ? List.of() : own.links();
    Optional<RingKernel> rings = ringKernel();
    return rings.isPresent() && ringProber.probe(rings.get(), next.nodes(), links);
  }

  private boolean isTrusted(SpeakerReport own, LocalView.LinkFamily path, Ring.Peer peer) {
    return !program.isLoaded()
        || own.links().stream()
            .filter(link -> link.name().equals(path.link()))
            .anyMatch(link -> program.trusts(link.index(), path.family(), peer.macs()));
  }

  /** Computes a new {@link Target} if the inputs or this node's own observations have changed. */
  private void observe(Inputs next, long now) {
    SpeakerReport own = next.reports().get(node);
    if (own == null || own.nodeRules().isEmpty()) {
      return;
    }
    List<SpreadAddress> table = next.table().orElse(List.of());
    HostState host = readHost(table.isEmpty() ? RETRY_INTERVAL : HOST_INTERVAL, now);
    // Read the sysctl nf_conntrack_tcp_loose in every round. If the nftables rules assume the wrong
    // value, the connections of an address that has moved hang.
    Netfilter netfilter = new Netfilter(tcpLoose.getAsBoolean(), canReject);
    Set<String> blocked = table.isEmpty() ? Set.of() : ringProber.nonMembers();
    Set<String> responsive =
        observed.view().skippedSince().isEmpty() ? Set.of() : responsiveNodes(next.nodes());
    LocalView aged = observed.view().at(now).withLiveness(responsive, blocked);
    if (!ringProber.needsUpdate()
        && observed.equals(new Observation(next, host, netfilter, aged, observed.held()))) {
      return;
    }
    if (next.table().isPresent()
        && (ringProber.needsUpdate()
            || goal.isEmpty()
            || !next.plan().equals(observed.inputs().plan())
            || !next.reports().equals(observed.inputs().reports()))) {
      ringProber.update(next, own, (path, peer) -> isTrusted(own, path, peer));
    }
    LocalView view =
        observed
            .view()
            .next(table, next.reports(), next.nodes(), now)
            .withLiveness(responsive, blocked);
    Set<IpAddress> held =
        table.stream()
            .map(SpreadAddress::address)
            .filter(host.addresses()::contains)
            .collect(Collectors.toSet());
    observed = new Observation(next, host, netfilter, view, held);
    if (next.table().isPresent()) {
      Target target =
          Target.of(
              table,
              ringProber.addresses(),
              ringProber.rings(),
              next.reports(),
              view,
              host,
              netfilter);
      goal = Optional.of(new Unprobed(target));
    }
    // Record when this speaker joined a cluster with other speakers. Watching another node's
    // heartbeats shows that, because only members of the same cluster watch each other.
    if (joinedAt.isEmpty() && !next.nodes().watched().isEmpty()) {
      joinedAt = OptionalLong.of(now);
    }
  }

  /**
   * Returns the nodes whose connections must not be reset, because they show signs of life. Such a
   * node either sends heartbeats and passes its health checks, or still returns this node's probes.
   *
   * <p>A node that has come back gets no traffic until its speaker reports that it is ready.
   * Without this exemption, its connections could time out during that wait.
   */
  private Set<String> responsiveNodes(NodeView nodes) {
    Set<String> responsive = new HashSet<>(nodes.names(entry -> entry.status() == NodeStatus.UP));
    responsive.removeAll(nodes.failures().keySet());
    responsive.addAll(ringProber.members());
    return responsive;
  }

  private HostState readHost(Duration maxAge, long now) {
    if (hostReadAt.isPresent() && !hasPassed(maxAge, hostReadAt, now)) {
      return observed.host();
    }
    try {
      HostState read = kernel.get();
      hostReadAt = OptionalLong.of(now);
      spreadingProblem = Kernel.spreadingProblem();
      return read;
    } catch (UncheckedIOException e) {
      log.debug("an interface changed while it was read", e);
      return observed.host();
    }
  }

  /**
   * Applies the next transaction toward the desired state, and returns true if no further one is
   * needed. With nftables, the method then also sends the due probes for spread addresses.
   */
  private boolean install(Goal current, Map<String, SpeakerReport> reports, long now)
      throws IOException, InterruptedException {
    Target target = current.target();
    if (program.isLoaded()) {
      program.step(target);
      return true;
    }
    if (!installer.step(target, now)) {
      if (activeRuleset().isEmpty()) {
        state = new Loading();
      }
      return false;
    }
    state = new Ready(target.unverified());
    if (activeRuleset().isPresent() && target.layout().spreads()) {
      PathProbePlan probes =
          current instanceof Probed probed
              ? probed.probes()
              : PathProbePlan.of(target, reports, observed.held());
      goal = Optional.of(new Probed(target, probes));
      pathProber.probe(probes, activeRuleset().orElseThrow());
    } else {
      pathProber.reset();
    }
    return true;
  }

  private static boolean hasPassed(Duration duration, OptionalLong since, long now) {
    return since.isPresent() && now - since.getAsLong() >= duration.toNanos();
  }
}
