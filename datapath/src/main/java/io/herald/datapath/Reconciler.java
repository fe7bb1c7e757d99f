package io.herald.datapath;

import io.herald.datapath.rules.HostState;
import io.herald.datapath.rules.LocalView;
import io.herald.datapath.rules.PathProbe;
import io.herald.datapath.rules.PathProbePlan;
import io.herald.datapath.rules.Ruleset;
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
import org.jspecify.annotations.Nullable;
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
      NodeView nodes) {}

  enum State {
    /** The kernel has not been checked yet. */
    UNCHECKED,
    /** The node cannot run the rules. Those that are still there expire with their leases. */
    UNSUPPORTED,
    /** There is no table yet, so the rules of an earlier speaker stay as they are. */
    WAITING,
    /** A new generation of rules is being filled, and no packet passes it yet. */
    LOADING,
    /** Packets pass the rules, and some changes are not applied yet. */
    UPDATING,
    /** The rules are those of the table. There are none if no packet is passed on here. */
    CURRENT
  }

  private final Nft nft;
  private final Supplier<HostState> kernel;
  private final BooleanSupplier tcpLoose;
  private final LongSupplier clock;
  private final Installer installer;
  private final PathProber prober;
  private final RingProber rings;

  private State state = State.UNCHECKED;
  private String problem = "";
  private String spreadingProblem = "";
  private boolean canReject;
  private long checkedAt;
  private int failures;
  private OptionalLong joinedAt = OptionalLong.empty();
  private OptionalLong plannedAt = OptionalLong.empty();
  private HostState host = HostState.PLAIN;
  private OptionalLong hostReadAt = OptionalLong.empty();
  private @Nullable Inputs inputs;
  private boolean ringsChanged;
  private LocalView view;
  private @Nullable Target target;

  /** It is made after the rules are loaded, because skipping a dead node must not wait for it. */
  private @Nullable PathProbePlan probes;

  private Set<IpAddress> held = Set.of();
  private Set<IpAddress> installed = Set.of();

  Reconciler(
      String node,
      Nft nft,
      Supplier<HostState> kernel,
      BooleanSupplier tcpLoose,
      Supplier<Consumer<List<PathProbe>>> senders,
      Duration silentNodeTimeout,
      LongSupplier clock) {
    this.nft = nft;
    this.kernel = kernel;
    this.tcpLoose = tcpLoose;
    this.clock = clock;
    installer = new Installer(nft);
    prober = new PathProber(nft, senders.get(), clock);
    rings = new RingProber(silentNodeTimeout, senders.get(), clock);
    view = LocalView.of(node, silentNodeTimeout);
  }

  State state() {
    return state;
  }

  Optional<Ruleset> activeRuleset() {
    return installer.activeRuleset();
  }

  /** A settled status confirms the rules, so it never comes before the installed addresses. */
  DataPathStatus status() {
    boolean loaded = state == State.WAITING || state == State.UPDATING || state == State.CURRENT;
    boolean hasRunLongEnough =
        joinedAt.isPresent() && clock.getAsLong() - joinedAt.getAsLong() >= SETTLING_TIME.toNanos();
    return new DataPathStatus(
            problem.isEmpty() ? spreadingProblem : problem,
            loaded && hasRunLongEnough,
            installed,
            held,
            prober.results(),
            false)
        .withPods(prober.pods())
        .withRings(ringStatus().rings());
  }

  /** Returns which connections survive a move to this node. */
  RingStatus ringStatus() {
    return hasRings()
        ? new RingStatus(problem, rings.reports(), rings.blocked())
        : new RingStatus(problem, List.of(), List.of());
  }

  private boolean hasRings() {
    return problem.isEmpty()
        && activeRuleset().filter(active -> active.schema().hasRings()).isPresent();
  }

  /** Returns the nanoseconds until the next round, unless the inputs change before. */
  long pause() {
    boolean idle =
        !ringsChanged
            && inputs != null
            && inputs.table().filter(List::isEmpty).isPresent()
            && failures == 0
            && status().settled();
    long pause = (idle || state == State.UNSUPPORTED ? RETRY_INTERVAL : ROUND_INTERVAL).toNanos();
    return hasRings() && failures == 0 ? Math.min(pause, rings.dueIn()) : pause;
  }

  /** Makes one round, and returns whether the next one should follow at once. */
  boolean reconcile(Inputs next) throws InterruptedException {
    long now = clock.getAsLong();
    if (KubeProxy.isReplaced(view.self(), next.reports())) {
      setProblem(KubeProxy.REPLACED, now);
    } else if (state == State.UNCHECKED
        || problem.equals(KubeProxy.REPLACED)
        || (state == State.UNSUPPORTED && now - checkedAt >= RETRY_INTERVAL.toNanos())) {
      setProblem(Kernel.problem(nft), now);
      canReject = problem.isEmpty() && Kernel.canReject(nft);
      spreadingProblem = Kernel.spreadingProblem();
    }
    observe(withTable(next, now), now);
    if (state == State.UNSUPPORTED || target == null) {
      return false;
    }
    try {
      install(target, next.reports(), now);
      boolean ringChanged = probeRings(next);
      failures = 0;
      return ringChanged || state != State.CURRENT;
    } catch (IOException e) {
      log.atDebug().setCause(e).log("cannot change the node rules");
      // The tables, or a port of a bridge, may have vanished.
      installer.checkSoon();
      hostReadAt = OptionalLong.empty();
      if (installer.activeRuleset().isEmpty()) {
        state = State.LOADING;
        installed = Set.of();
      }
      if (++failures >= MAX_FAILURES) {
        setProblem(Kernel.explain(e, nft), now);
      }
      return false;
    }
  }

  void removeRules() throws IOException, InterruptedException {
    installer.remove();
  }

  /** Stops waiting for a table that the allocator has had no reason to write. */
  private Inputs withTable(Inputs next, long now) {
    if (plannedAt.isEmpty() && !next.plan().version().equals(PlanVersion.NONE)) {
      plannedAt = OptionalLong.of(now);
    }
    boolean overdue =
        plannedAt.isPresent() && now - plannedAt.getAsLong() >= TABLE_TIMEOUT.toNanos();
    return next.table().isEmpty() && overdue
        ? new Inputs(Optional.of(List.of()), next.plan(), next.reports(), next.nodes())
        : next;
  }

  private boolean probeRings(Inputs next) throws IOException {
    List<Link> links =
        Optional.ofNullable(next.reports().get(view.self()))
            .map(SpeakerReport::links)
            .orElse(List.of());
    boolean changed = hasRings() && rings.probe(activeRuleset().orElseThrow(), next.nodes(), links);
    ringsChanged |= changed;
    return changed;
  }

  private void observe(Inputs next, long now) {
    SpeakerReport own = next.reports().get(view.self());
    if (own == null || own.dataPath().isEmpty()) {
      return;
    }
    List<SpreadAddress> table = next.table().orElse(List.of());
    // Each round reads tcp_loose, because rules for the wrong value make moved connections hang.
    HostState nextHost =
        readHost(table.isEmpty() ? RETRY_INTERVAL : HOST_INTERVAL, now)
            .withNetfilter(tcpLoose.getAsBoolean(), canReject);
    Set<String> blocked = table.isEmpty() ? Set.of() : rings.nonMembers();
    Set<String> heard = view.skippedSince().isEmpty() ? Set.of() : heard(next.nodes());
    if (!ringsChanged
        && next.equals(inputs)
        && nextHost.equals(host)
        && view.at(now).with(heard, blocked).equals(view)) {
      return;
    }
    if (next.table().isPresent()
        && (ringsChanged
            || inputs == null
            || target == null
            || !next.plan().equals(inputs.plan())
            || !next.reports().equals(inputs.reports()))) {
      rings.update(next, own);
    }
    inputs = next;
    ringsChanged = false;
    host = nextHost;
    view = view.next(table, next.reports(), next.nodes(), now).with(heard, blocked);
    held =
        table.stream()
            .map(SpreadAddress::address)
            .filter(host.addresses()::contains)
            .collect(Collectors.toSet());
    if (next.table().isPresent()) {
      target = Target.of(table, rings.addresses(), rings.rings(), next.reports(), view, host);
      probes = null;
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
    if (hostReadAt.isPresent() && now - hostReadAt.getAsLong() < maxAge.toNanos()) {
      return host;
    }
    try {
      HostState read = kernel.get();
      hostReadAt = OptionalLong.of(now);
      spreadingProblem = Kernel.spreadingProblem();
      return read;
    } catch (UncheckedIOException e) {
      log.debug("an interface changed while it was read", e);
      return host;
    }
  }

  private void install(Target next, Map<String, SpeakerReport> reports, long now)
      throws IOException, InterruptedException {
    boolean reached = installer.step(next, now);
    Optional<Ruleset> active = installer.activeRuleset();
    if (reached) {
      state = State.CURRENT;
      installed = next.unverified();
      if (active.isPresent() && next.schema().spreads()) {
        if (probes == null) {
          probes = PathProbePlan.of(next, reports, held);
        }
        prober.probe(probes, active.get());
      } else {
        prober.reset();
      }
    } else if (active.isEmpty() || state == State.LOADING) {
      state = State.LOADING;
      installed = Set.of();
    } else {
      state = State.UPDATING;
    }
  }

  private void setProblem(String next, long now) {
    if (!next.isEmpty() && !next.equals(problem)) {
      log.atWarn()
          .addKeyValue("reason", next)
          .log("this node cannot spread addresses, or keep connections when an address moves");
    }
    problem = next;
    checkedAt = now;
    if (next.isEmpty()) {
      state = State.WAITING;
    } else {
      state = State.UNSUPPORTED;
      installed = Set.of();
      prober.reset();
    }
  }
}
