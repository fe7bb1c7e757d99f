package io.herald.datapath;

import io.herald.actors.net.IpAddress;
import io.herald.actors.net.IpFamily;
import io.herald.actors.nodes.NodeView;
import io.herald.actors.plan.DataPathStatus;
import io.herald.actors.plan.SpeakerReport;
import io.herald.actors.spread.SpreadAddress;
import io.herald.actors.watchdog.Loop;
import io.herald.actors.watchdog.Progress;
import io.herald.datapath.rules.LocalView;
import io.herald.datapath.rules.PathProbe;
import io.herald.datapath.rules.Ruleset;
import io.herald.datapath.rules.Target;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's part in spreading. It lives as long as the process and has its own thread. Its rules
 * outlive the process, so that a restart of the speaker disturbs no connection. Thread-safe.
 */
public final class DataPath implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(DataPath.class);

  private static final Duration INTERVAL = Duration.ofMillis(500);

  /** The time that the forwarding check needs to find a failure of a node that has just joined. */
  private static final Duration SETTLING_TIME = Duration.ofSeconds(8);

  /** The time after which a node with a problem is checked again. */
  private static final Duration RETRY_INTERVAL = Duration.ofMinutes(1);

  /** A transaction also fails if the ruleset was just flushed, which is a transient problem. */
  private static final int MAX_FAILURES = 3;

  private record Inputs(
      Optional<List<SpreadAddress>> table, Map<String, SpeakerReport> reports, NodeView nodes) {}

  private final Nft nft;
  private final Installer installer;
  private final PathProber prober;
  private final Loop loop = new Loop("herald-datapath", this::round);
  private final AtomicReference<Inputs> inputs =
      new AtomicReference<>(new Inputs(Optional.empty(), Map.of(), NodeView.EMPTY));
  private volatile DataPathStatus status = DataPathStatus.STARTING;
  private volatile Optional<Ruleset> activeRuleset = Optional.empty();
  private volatile Runnable listener = () -> {};

  // These belong to the loop's thread.
  private LocalView view;
  private @Nullable Inputs lastInputs;
  private @Nullable Target target;
  private Set<PathProbe> probes = Set.of();
  private OptionalLong joinedAt = OptionalLong.empty();
  private OptionalLong checkedAt = OptionalLong.empty();
  private String problem = "";
  private int failures;

  private DataPath(String node, Nft nft, Consumer<PathProbe> wire) {
    this.nft = nft;
    installer = new Installer(nft);
    prober = new PathProber(nft, wire);
    view = LocalView.of(node);
  }

  /** Starts the thread. The kernel's rules stay as they are until there is a table. */
  public static DataPath start(String node, Nft nft, Consumer<PathProbe> wire) {
    DataPath path = new DataPath(node, nft, wire);
    path.loop.start();
    return path;
  }

  /** Takes the allocator's table. */
  public void table(List<SpreadAddress> table) {
    update(now -> new Inputs(Optional.of(table), now.reports(), now.nodes()));
  }

  /** The allocator's table. */
  public List<SpreadAddress> table() {
    return inputs.get().table().orElse(List.of());
  }

  /** Takes the reports of all speakers, by node name. */
  public void reports(Map<String, SpeakerReport> reports) {
    update(now -> new Inputs(now.table(), reports, now.nodes()));
  }

  /** Takes this speaker's view of the other nodes. */
  public void nodes(NodeView nodes) {
    update(now -> new Inputs(now.table(), now.reports(), nodes));
  }

  private void update(UnaryOperator<Inputs> change) {
    inputs.updateAndGet(change);
    loop.wake();
  }

  /** The status for this speaker's report. */
  public DataPathStatus status() {
    return status;
  }

  /** Replaces the listener, which is called after each change of the status and must not block. */
  public void listen(Runnable next) {
    listener = next;
  }

  /** Reads the counters of the spread addresses. Blocks; empty if they cannot be read. */
  public Map<IpAddress, Traffic> traffic() {
    Map<IpAddress, Traffic> traffic = new TreeMap<>();
    try {
      for (Ruleset ruleset : activeRuleset.stream().toList()) {
        for (IpFamily family : ruleset.schema().families()) {
          traffic.putAll(nft.traffic(ruleset.table(), family));
        }
      }
    } catch (IOException e) {
      log.debug("cannot read the counters of spread addresses", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return traffic;
  }

  private void round(Progress progress) throws InterruptedException {
    long now = System.nanoTime();
    if (checkedAt.isEmpty()
        || (!problem.isEmpty() && now - checkedAt.getAsLong() >= RETRY_INTERVAL.toNanos())) {
      setProblem(Kernel.problem(nft), now);
    }
    observe(inputs.get(), now);
    boolean reached = true;
    try {
      reached = target == null || install(target, now);
      failures = 0;
    } catch (IOException e) {
      log.atDebug().setCause(e).log("cannot change the rules for spread addresses");
      if (problem.isEmpty() && ++failures >= MAX_FAILURES) {
        setProblem(Kernel.explain(e), now);
      }
    }
    activeRuleset = installer.activeRuleset();
    publish(reached, now);
    if (reached && inputs.get().equals(lastInputs)) {
      progress.markIdle();
      LockSupport.parkNanos(
          this, (table().isEmpty() && status.settled() ? RETRY_INTERVAL : INTERVAL).toNanos());
    }
  }

  private void observe(Inputs next, long now) {
    if (next.equals(lastInputs)) {
      return;
    }
    lastInputs = next;
    SpeakerReport own = next.reports().get(view.self());
    if (own == null || own.dataPath().isEmpty()) {
      return;
    }
    List<SpreadAddress> table = next.table().orElse(List.of());
    view = view.next(table, next.reports(), next.nodes());
    probes = PathProbe.due(table, next.reports(), view);
    if (next.table().isPresent()) {
      target = Target.of(table, next.reports(), view, Kernel.tcpLoose());
    }
    // The hello is watched only between members of one cluster.
    if (joinedAt.isEmpty() && !next.nodes().watched().isEmpty()) {
      joinedAt = OptionalLong.of(now);
    }
  }

  private boolean install(Target next, long now) throws IOException, InterruptedException {
    if (!problem.isEmpty()) {
      // Rules that are still there expire with their leases.
      return true;
    }
    boolean reached = installer.step(next, now);
    if (reached && installer.activeRuleset().isPresent()) {
      prober.probe(probes, installer.activeRuleset().get(), now);
    }
    return reached;
  }

  private void setProblem(String next, long now) {
    if (!next.isEmpty() && !next.equals(problem)) {
      log.atWarn().addKeyValue("reason", next).log("this node cannot spread addresses");
    }
    problem = next;
    checkedAt = OptionalLong.of(now);
  }

  private void publish(boolean reached, long now) {
    // A settled status confirms the rules, so it must not come before the addresses that are
    // installed.
    boolean loaded =
        (activeRuleset.isPresent() && (reached || status.settled()))
            || target == null
            || target.addresses().isEmpty();
    boolean settled =
        loaded && joinedAt.isPresent() && now - joinedAt.getAsLong() >= SETTLING_TIME.toNanos();
    Set<IpAddress> installed =
        target == null || activeRuleset.isEmpty()
            ? Set.of()
            : reached ? target.unverified() : status.installed();
    DataPathStatus next = new DataPathStatus(problem, settled, installed, prober.arrived());
    if (!next.equals(status)) {
      status = next;
      listener.run();
    }
  }

  /** Deletes the rules, because no speaker follows on this node. Blocks. */
  public void leave() {
    close();
    try {
      if (loop.join(Duration.ofSeconds(2))) {
        installer.remove();
      }
    } catch (IOException e) {
      log.atWarn()
          .addKeyValue("reason", e.getMessage())
          .log("cannot remove the rules for spread addresses; they expire by themselves");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Stops the thread and leaves the rules in the kernel. */
  @Override
  public void close() {
    loop.close();
  }
}
