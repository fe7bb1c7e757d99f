package io.herald.datapath;

import io.herald.datapath.rules.HostState;
import io.herald.datapath.rules.LocalView;
import io.herald.datapath.rules.PathProbe;
import io.herald.datapath.rules.PathProbePlan;
import io.herald.datapath.rules.Ruleset;
import io.herald.datapath.rules.Schema.Netfilter;
import io.herald.datapath.rules.Target;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.nodes.NodeStatus;
import io.herald.model.nodes.NodeView;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.report.CheckReport.KubeProxy;
import io.herald.model.report.DataPathStatus;
import io.herald.model.report.SpeakerReport;
import io.herald.model.spread.SpreadAddress;
import java.io.IOException;
import java.io.UncheckedIOException;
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

/** Brings the kernel's rules to the table, one transaction in each round. Not thread-safe. */
final class Reconciler {
  private static final Logger log = LoggerFactory.getLogger(Reconciler.class);

  /** The time that the forwarding check needs to find a failure of a node that has just joined. */
  static final Duration SETTLING_TIME = Duration.ofSeconds(8);

  /** The time after which a node with a problem is checked again. */
  static final Duration RETRY_INTERVAL = Duration.ofMinutes(1);

  private static final Duration HOST_INTERVAL = Duration.ofSeconds(2);

  private static final Duration ROUND_INTERVAL = Duration.ofMillis(450);

  /** The table arrives within this time after the plan, unless no address was ever spread. */
  static final Duration TABLE_TIMEOUT = Duration.ofSeconds(5);

  /** A transaction also fails if the ruleset was just flushed, which is a transient problem. */
  static final int MAX_FAILURES = 3;

  /** What the rules are made from. The table is empty until the allocator's has been read. */
  record Inputs(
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

  /** The initial state, in which the kernel's support for the rules has not been tested yet. */
  private record Unchecked() implements State {}

  /**
   * The state in which an eBPF data plane replaces kube-proxy, so no rules are loaded or renewed.
   * The kernel is tested again as soon as the speakers' reports show that this has ended.
   */
  private record WithoutKubeProxy() implements State {
    @Override
    public String problem() {
      return KubeProxy.REPLACED;
    }
  }

  /**
   * The state in which nft or the kernel refuses the rules. Rules that are still in the kernel are
   * not renewed, and expire. The kernel is tested again {@link #RETRY_INTERVAL} after {@code
   * since}.
   */
  private record Unsupported(String problem, long since) implements State {}

  /**
   * The state in which a new set of nftables tables is being filled. It lasts until those tables
   * handle the traffic and match the target.
   */
  private record Loading() implements State {}

  /**
   * The state in which the rules in the kernel are in effect, and are changed in place. Until the
   * allocator's table of spread addresses arrives, they are the rules that the previous speaker
   * left.
   *
   * @param installed the spread addresses whose rules are loaded, but for which the allocator has
   *     not verified this node yet
   */
  private record Ready(Set<IpAddress> installed) implements State {}

  /**
   * Everything from which the current {@link Target} was computed. The target is computed again
   * only if one of these values changes, or if a {@link RingProber} result does.
   *
   * @param held the spread addresses that are also configured on an interface of this node
   */
  private record Observation(
      Inputs inputs, HostState host, Netfilter netfilter, LocalView view, Set<IpAddress> held) {}

  /**
   * The current {@link Target}, with or without its path probes. The probes are planned only after
   * the target's rules are loaded, so that planning never delays the rules that skip a dead node.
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
  private final LongSupplier clock;
  private final Installer installer;
  private final PathProber prober;
  private final RingProber rings;

  private State state = new Unchecked();
  private Observation observed;

  /** The current target. It is empty until the allocator's table of spread addresses is known. */
  private Optional<Goal> goal = Optional.empty();

  private int consecutiveFailures;
  private boolean canReject;
  private String spreadingProblem = "";
  private OptionalLong hostReadAt = OptionalLong.empty();
  private OptionalLong joinedAt = OptionalLong.empty();
  private OptionalLong firstPlanAt = OptionalLong.empty();

  Reconciler(
      String node,
      Nft nft,
      Supplier<HostState> kernel,
      BooleanSupplier tcpLoose,
      Supplier<Consumer<List<PathProbe>>> senders,
      Duration silentNodeTimeout,
      LongSupplier clock) {
    this.node = node;
    this.nft = nft;
    this.kernel = kernel;
    this.tcpLoose = tcpLoose;
    this.clock = clock;
    installer = new Installer(nft);
    prober = new PathProber(nft, senders.get(), clock);
    rings = new RingProber(silentNodeTimeout, senders.get(), clock);
    LocalView view = LocalView.of(node, silentNodeTimeout);
    observed = new Observation(Inputs.NONE, HostState.PLAIN, Netfilter.DEFAULT, view, Set.of());
  }

  Optional<Ruleset> activeRuleset() {
    return installer.activeRuleset();
  }

  /** A settled status confirms the rules, so it never comes before the installed addresses. */
  DataPathStatus status() {
    return new DataPathStatus(
            state.problem().isEmpty() ? spreadingProblem : state.problem(),
            state instanceof Ready && hasPassed(SETTLING_TIME, joinedAt, clock.getAsLong()),
            state instanceof Ready ready ? ready.installed() : Set.of(),
            observed.held(),
            prober.results(),
            false)
        .withPods(prober.pods())
        .withRings(ringStatus().rings());
  }

  /** Returns which connections survive a move to this node. */
  RingStatus ringStatus() {
    return hasRings()
        ? new RingStatus(state.problem(), rings.reports(), rings.blocked())
        : new RingStatus(state.problem(), List.of(), List.of());
  }

  private boolean isSupported() {
    return state instanceof Loading || state instanceof Ready;
  }

  private boolean hasRings() {
    return isSupported()
        && activeRuleset().filter(active -> active.schema().hasRings()).isPresent();
  }

  /** Returns the nanoseconds until the next round, unless the inputs change before. */
  long pause() {
    boolean idle =
        !rings.needsUpdate()
            && observed.inputs().table().filter(List::isEmpty).isPresent()
            && consecutiveFailures == 0
            && status().settled();
    long pause = (idle || !isSupported() ? RETRY_INTERVAL : ROUND_INTERVAL).toNanos();
    return hasRings() && consecutiveFailures == 0 ? Math.min(pause, rings.dueIn()) : pause;
  }

  /** Makes one round, and returns whether the next one should follow at once. */
  boolean reconcile(Inputs next) throws InterruptedException {
    long now = clock.getAsLong();
    checkSupport(next.reports(), now);
    observe(withTable(next, now), now);
    if (!isSupported() || goal.isEmpty()) {
      return false;
    }
    try {
      boolean reached = install(goal.get(), next.reports(), now);
      boolean ringChanged = probeRings(next);
      consecutiveFailures = 0;
      return ringChanged || !reached;
    } catch (IOException e) {
      log.atDebug().setCause(e).log("cannot change the node rules");
      // The tables, or a port of a bridge, may have vanished.
      installer.checkSoon();
      hostReadAt = OptionalLong.empty();
      if (activeRuleset().isEmpty()) {
        state = new Loading();
      }
      if (++consecutiveFailures >= MAX_FAILURES) {
        suspend(new Unsupported(Kernel.explain(e, nft), now));
      }
      return false;
    }
  }

  void removeRules() throws IOException, InterruptedException {
    installer.remove();
  }

  private void checkSupport(Map<String, SpeakerReport> reports, long now)
      throws InterruptedException {
    if (KubeProxy.isReplaced(node, reports)) {
      suspend(new WithoutKubeProxy());
    } else if (state instanceof Unchecked
        || state instanceof WithoutKubeProxy
        || (state instanceof Unsupported last && now - last.since() >= RETRY_INTERVAL.toNanos())) {
      String problem = Kernel.problem(nft);
      if (problem.isEmpty()) {
        state = new Ready(Set.of());
      } else {
        suspend(new Unsupported(problem, now));
      }
      canReject = isSupported() && Kernel.canReject(nft);
      spreadingProblem = Kernel.spreadingProblem();
    }
  }

  /** Enters a state in which this node cannot run the rules, and logs the problem if it is new. */
  private void suspend(State next) {
    if (!next.problem().equals(state.problem())) {
      log.atWarn()
          .addKeyValue("reason", next.problem())
          .log("this node cannot spread addresses, or keep connections when an address moves");
    }
    state = next;
    prober.reset();
  }

  /** Stops waiting for a table that the allocator has had no reason to write. */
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
    return hasRings() && rings.probe(activeRuleset().orElseThrow(), next.nodes(), links);
  }

  /** Computes a new {@link Target} if the inputs or this node's own observations have changed. */
  private void observe(Inputs next, long now) {
    SpeakerReport own = next.reports().get(node);
    if (own == null || own.dataPath().isEmpty()) {
      return;
    }
    List<SpreadAddress> table = next.table().orElse(List.of());
    HostState host = readHost(table.isEmpty() ? RETRY_INTERVAL : HOST_INTERVAL, now);
    // Each round reads tcp_loose, because rules for the wrong value make moved connections hang.
    Netfilter netfilter = new Netfilter(tcpLoose.getAsBoolean(), canReject);
    Set<String> blocked = table.isEmpty() ? Set.of() : rings.nonMembers();
    Set<String> heard = observed.view().skippedSince().isEmpty() ? Set.of() : heard(next.nodes());
    LocalView aged = observed.view().at(now).with(heard, blocked);
    if (!rings.needsUpdate()
        && observed.equals(new Observation(next, host, netfilter, aged, observed.held()))) {
      return;
    }
    if (next.table().isPresent()
        && (rings.needsUpdate()
            || goal.isEmpty()
            || !next.plan().equals(observed.inputs().plan())
            || !next.reports().equals(observed.inputs().reports()))) {
      rings.update(next, own);
    }
    LocalView view =
        observed.view().next(table, next.reports(), next.nodes(), now).with(heard, blocked);
    Set<IpAddress> held =
        table.stream()
            .map(SpreadAddress::address)
            .filter(host.addresses()::contains)
            .collect(Collectors.toSet());
    observed = new Observation(next, host, netfilter, view, held);
    if (next.table().isPresent()) {
      Target target =
          Target.of(table, rings.addresses(), rings.rings(), next.reports(), view, host, netfilter);
      goal = Optional.of(new Unprobed(target));
    }
    // The hello is watched only between members of one cluster.
    if (joinedAt.isEmpty() && !next.nodes().watched().isEmpty()) {
      joinedAt = OptionalLong.of(now);
    }
  }

  /**
   * A node that is back stays skipped until its speaker has settled, which can outlast the timeout.
   */
  private Set<String> heard(NodeView nodes) {
    Set<String> heard = new HashSet<>(nodes.names(entry -> entry.status() == NodeStatus.UP));
    heard.removeAll(nodes.failures().keySet());
    rings.rings().values().forEach(ring -> ring.members().forEach(peer -> heard.add(peer.node())));
    return heard;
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
   * Applies the next nftables transaction toward the target, and returns whether the kernel already
   * matched the target. In that case, the method also sends the path probes that are due.
   */
  private boolean install(Goal current, Map<String, SpeakerReport> reports, long now)
      throws IOException, InterruptedException {
    Target target = current.target();
    if (!installer.step(target, now)) {
      if (activeRuleset().isEmpty()) {
        state = new Loading();
      }
      return false;
    }
    state = new Ready(target.unverified());
    if (activeRuleset().isPresent() && target.schema().spreads()) {
      PathProbePlan probes =
          current instanceof Probed probed
              ? probed.probes()
              : PathProbePlan.of(target, reports, observed.held());
      goal = Optional.of(new Probed(target, probes));
      prober.probe(probes, activeRuleset().orElseThrow());
    } else {
      prober.reset();
    }
    return true;
  }

  private static boolean hasPassed(Duration duration, OptionalLong since, long now) {
    return since.isPresent() && now - since.getAsLong() >= duration.toNanos();
  }
}
