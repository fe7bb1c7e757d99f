package io.herald.datapath;

import io.herald.actors.net.IpAddress;
import io.herald.actors.net.IpFamily;
import io.herald.actors.nodes.NodeView;
import io.herald.actors.plan.DataPathStatus;
import io.herald.actors.plan.SpeakerReport;
import io.herald.actors.spread.SpreadAddress;
import io.herald.actors.watchdog.Loop;
import io.herald.actors.watchdog.Progress;
import io.herald.datapath.Reconciler.Inputs;
import io.herald.datapath.rules.PathProbe;
import io.herald.datapath.rules.Ruleset;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's part in spreading. It lives as long as the process and has its own thread. Its rules
 * outlive the process, so that a restart of the speaker disturbs no connection. Thread-safe.
 */
public final class DataPath implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(DataPath.class);

  private static final Duration INTERVAL = Duration.ofMillis(450);

  private final Nft nft;
  private final Loop loop = new Loop("herald-datapath", this::round);
  private final AtomicReference<Inputs> inputs =
      new AtomicReference<>(new Inputs(Optional.empty(), Map.of(), NodeView.EMPTY));
  private volatile DataPathStatus status = DataPathStatus.STARTING;
  private volatile Optional<Ruleset> activeRuleset = Optional.empty();
  private volatile Runnable listener = () -> {};

  /** It belongs to the loop's thread. */
  private final Reconciler reconciler;

  private DataPath(String node, Nft nft, Consumer<List<PathProbe>> wire) {
    this.nft = nft;
    reconciler = new Reconciler(node, nft, Kernel::read, wire, System::nanoTime);
  }

  /** Starts the thread. The kernel's rules stay as they are until there is a table. */
  public static DataPath start(String node, Nft nft, Consumer<List<PathProbe>> wire) {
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
    Inputs current = inputs.get();
    boolean unfinished = reconciler.reconcile(current);
    activeRuleset = reconciler.activeRuleset();
    DataPathStatus next = reconciler.status();
    if (!next.equals(status)) {
      status = next;
      listener.run();
    }
    if (!unfinished && inputs.get().equals(current)) {
      progress.markIdle();
      LockSupport.parkNanos(
          this,
          (table().isEmpty() && status.settled() ? Reconciler.RETRY_INTERVAL : INTERVAL).toNanos());
    }
  }

  /** Deletes the rules, because no speaker follows on this node. Blocks. */
  public void leave() {
    close();
    try {
      if (loop.join(Duration.ofSeconds(2))) {
        reconciler.removeRules();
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
