package io.herald.datapath;

import io.herald.datapath.Reconciler.Inputs;
import io.herald.datapath.rules.PathProbe;
import io.herald.datapath.rules.Ruleset;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.nodes.NodeView;
import io.herald.model.plan.Plan;
import io.herald.model.report.DataPathStatus;
import io.herald.model.report.SpeakerReport;
import io.herald.model.spread.SpreadAddress;
import io.herald.model.threads.Loop;
import io.herald.model.threads.Progress;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's part in spreading, and in keeping the connections of addresses that have moved. It
 * lives as long as the process and has its own thread. Its rules outlive the process, so that a
 * restart of the speaker disturbs no connection. Thread-safe.
 */
public final class ConnectionRules implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(ConnectionRules.class);

  private final Nft nft;
  private final Loop loop = new Loop("herald-datapath", this::round);
  private final AtomicReference<Inputs> inputs = new AtomicReference<>(Inputs.NONE);
  private volatile DataPathStatus status = DataPathStatus.STARTING;
  private volatile Optional<Ruleset> activeRuleset = Optional.empty();
  private volatile RingStatus rings = RingStatus.NONE;
  private volatile Runnable listener = () -> {};

  /** It belongs to the loop's thread. */
  private final Reconciler reconciler;

  private ConnectionRules(
      String node,
      Nft nft,
      Supplier<Consumer<List<PathProbe>>> senders,
      Duration silentNodeTimeout) {
    this.nft = nft;
    reconciler =
        new Reconciler(
            node,
            nft,
            Kernel::read,
            Kernel::tcpLoose,
            senders,
            silentNodeTimeout,
            System::nanoTime);
  }

  /**
   * Starts the thread. The kernel's rules stay as they are until there is a table.
   *
   * @param senders makes a sender for each series of probes
   * @param silentNodeTimeout how long connections wait for a node that does not answer
   */
  public static ConnectionRules start(
      String node,
      Nft nft,
      Supplier<Consumer<List<PathProbe>>> senders,
      Duration silentNodeTimeout) {
    ConnectionRules path = new ConnectionRules(node, nft, senders, silentNodeTimeout);
    path.loop.start();
    return path;
  }

  /** Takes the allocator's table. */
  public void updateTable(List<SpreadAddress> table) {
    update(now -> new Inputs(Optional.of(table), now.plan(), now.reports(), now.nodes()));
  }

  /** The allocator's table. */
  public List<SpreadAddress> table() {
    return inputs.get().table().orElse(List.of());
  }

  /** Takes the plan, which lists the layer 2 addresses. */
  public void plan(Plan plan) {
    update(now -> new Inputs(now.table(), plan, now.reports(), now.nodes()));
  }

  public RingStatus rings() {
    return rings;
  }

  /** Takes the reports of all speakers, by node name. */
  public void reports(Map<String, SpeakerReport> reports) {
    update(now -> new Inputs(now.table(), now.plan(), reports, now.nodes()));
  }

  /** Takes this speaker's view of the other nodes. */
  public void nodes(NodeView nodes) {
    update(now -> new Inputs(now.table(), now.plan(), now.reports(), nodes));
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
    activeRuleset = reconciler.activeRuleset().filter(active -> active.schema().spreads());
    rings = reconciler.ringStatus();
    DataPathStatus next = reconciler.status();
    if (!next.equals(status)) {
      status = next;
      listener.run();
    }
    if (!unfinished && inputs.get().equals(current)) {
      progress.markIdle();
      LockSupport.parkNanos(this, reconciler.pause());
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
          .log("cannot remove the node rules; they expire by themselves");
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
