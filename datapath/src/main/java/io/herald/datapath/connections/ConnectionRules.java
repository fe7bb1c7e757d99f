package io.herald.datapath.connections;

import io.herald.datapath.connections.Reconciler.Inputs;
import io.herald.datapath.connections.routing.PathProbe;
import io.herald.datapath.connections.script.Ruleset;
import io.herald.datapath.kernel.DupModule;
import io.herald.datapath.kernel.Kernel;
import io.herald.datapath.kernel.NfTables;
import io.herald.datapath.kernel.Nft;
import io.herald.datapath.kernel.script.NftNames;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.noderules.NodeRulesAddress;
import io.herald.model.nodes.NodeView;
import io.herald.model.plan.Plan;
import io.herald.model.report.NodeRulesStatus;
import io.herald.model.report.SpeakerReport;
import io.herald.model.spread.SpreadAddress;
import io.herald.runtime.threads.Loop;
import io.herald.runtime.threads.Progress;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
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
 * Maintains the nftables rules that pass packets between nodes. These rules divide the traffic of
 * spread addresses among the nodes, and they keep the TCP connections of every layer 2 address
 * alive after the address has moved to another node. A <i>spread address</i> is a Service address
 * whose connections are served by several nodes, rather than only by the node that announces it.
 *
 * <p>An instance lives as long as the process. It collects the inputs, and runs a {@link
 * Reconciler} on its own thread. The rules stay in the kernel when the process exits, so that
 * restarting the speaker disturbs no connection. Thread-safe.
 */
public final class ConnectionRules implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(ConnectionRules.class);

  /** The folder in which a speaker keeps its eBPF program. */
  public static final Path PROGRAM_FOLDER = Path.of("/sys/fs/bpf/herald");

  private final Nft nft;
  private final StaleConnections staleConnections = new StaleConnections();
  private final Loop loop = new Loop("herald-datapath", this::round);
  private final AtomicReference<Inputs> inputs = new AtomicReference<>(Inputs.NONE);
  private final EndedConnections endedConnections;
  private volatile NodeRulesStatus status = NodeRulesStatus.STARTING;
  private volatile Optional<Ruleset> activeRuleset = Optional.empty();
  private volatile RingStatus ringStatus = RingStatus.NONE;
  private volatile Runnable listener = () -> {};

  /** Used only by the thread of {@link #loop}, until that thread has ended. */
  private final Reconciler reconciler;

  private ConnectionRules(
      String node,
      Nft nft,
      Path programFolder,
      Supplier<Consumer<List<PathProbe>>> senders,
      Duration silentNodeTimeout) {
    this.nft = nft;
    endedConnections = new EndedConnections(node, programFolder);
    reconciler =
        new Reconciler(
            node,
            nft,
            programFolder,
            Kernel::read,
            Kernel::tcpLoose,
            DupModule::mayBeLoadable,
            senders,
            silentNodeTimeout,
            System::nanoTime);
  }

  /**
   * Creates an instance and starts its thread. The nftables rules of a previous speaker stay
   * unchanged until the allocator's table of spread addresses is known.
   *
   * @param programFolder the folder in a BPF file system that keeps the eBPF program, which passes
   *     packets where nftables cannot
   * @param senders creates a function that sends probe packets. It is called once for the probes of
   *     spread addresses, and once for the probes that find out to which nodes packets can be
   *     passed
   * @param silentNodeTimeout how long the connections on an unresponsive node are kept before they
   *     are reset
   */
  public static ConnectionRules start(
      String node,
      Nft nft,
      Path programFolder,
      Supplier<Consumer<List<PathProbe>>> senders,
      Duration silentNodeTimeout) {
    ConnectionRules rules =
        new ConnectionRules(node, nft, programFolder, senders, silentNodeTimeout);
    rules.loop.start();
    rules.endedConnections.start();
    return rules;
  }

  /**
   * Replaces the allocator's table of spread addresses. The nftables rules follow asynchronously.
   */
  public void updateTable(List<SpreadAddress> table) {
    update(old -> new Inputs(Optional.of(table), old.plan(), old.reports(), old.nodes()));
  }

  /**
   * Returns the allocator's table of spread addresses, or an empty list if none has arrived yet.
   */
  public List<SpreadAddress> spreadAddresses() {
    return inputs.get().table().orElse(List.of());
  }

  /** Replaces the plan, which lists the layer 2 addresses whose connections must survive a move. */
  public void updatePlan(Plan plan) {
    update(old -> new Inputs(old.table(), plan, old.reports(), old.nodes()));
    endedConnections.updatePlan(plan);
  }

  /** Replaces the table of announced addresses, which says on which nodes their pods are. */
  public void updateAnnounced(List<NodeRulesAddress> table) {
    endedConnections.updateTable(table);
  }

  public RingStatus ringStatus() {
    return ringStatus;
  }

  /** Replaces the status reports of all speakers, which are keyed by node name. */
  public void updateReports(Map<String, SpeakerReport> reports) {
    update(old -> new Inputs(old.table(), old.plan(), reports, old.nodes()));
  }

  public void updateNodes(NodeView nodes) {
    update(old -> new Inputs(old.table(), old.plan(), old.reports(), nodes));
  }

  private void update(UnaryOperator<Inputs> change) {
    inputs.updateAndGet(change);
    loop.wake();
  }

  /**
   * Returns the status of these nftables rules, which this speaker publishes to the other speakers.
   */
  public NodeRulesStatus status() {
    return status;
  }

  /**
   * Replaces the listener that is called after each change of {@link #status()}. The listener must
   * not block.
   */
  public void listen(Runnable next) {
    listener = next;
  }

  /**
   * Returns this node's packet and byte counters for each spread address. The call blocks while
   * {@code nft} runs, and omits the counters that cannot be read.
   */
  public Map<IpAddress, Traffic> traffic() {
    Map<IpAddress, Traffic> traffic = new TreeMap<>();
    try {
      for (Ruleset ruleset :
          activeRuleset.filter(active -> active.layout().spreads()).stream().toList()) {
        for (IpFamily family : ruleset.layout().families()) {
          traffic.putAll(
              Traffic.parse(nft.list("netdev", ruleset.table(), NftNames.set("served", family))));
        }
      }
    } catch (IOException e) {
      log.debug("cannot read the counters of spread addresses", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return traffic;
  }

  /**
   * Returns the addresses for which this node's firewall has dropped a packet on its way to another
   * node in the last ten minutes.
   */
  public List<String> droppedCopies() {
    List<String> addresses = new ArrayList<>();
    try {
      for (Ruleset ruleset : activeRuleset.stream().toList()) {
        for (IpFamily family : ruleset.layout().families()) {
          NfTables.expiring(
                  NftNames.tableFamily(family) + " " + ruleset.table(),
                  "dropped",
                  key -> NfTables.address(key, family))
              .keySet()
              .forEach(address -> addresses.add(address.toString()));
        }
      }
    } catch (IOException e) {
      log.debug("cannot read which packets the firewall has dropped", e);
    }
    return addresses;
  }

  private void round(Progress progress) throws InterruptedException {
    Inputs current = inputs.get();
    boolean unfinished = reconciler.reconcile(current);
    activeRuleset = reconciler.activeRuleset();
    ringStatus = reconciler.ringStatus();
    NodeRulesStatus next = reconciler.status();
    if (!next.equals(status)) {
      status = next;
      listener.run();
    }
    if (!unfinished && inputs.get().equals(current)) {
      activeRuleset.ifPresent(staleConnections::delete);
      progress.markIdle();
      LockSupport.parkNanos(this, reconciler.nanosUntilNextRound());
    }
  }

  /**
   * Stops the thread and deletes the nftables rules, and blocks until that is done. Call this
   * method only if no replacement speaker will maintain the rules on this node.
   */
  public void stopAndDelete() {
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

  /** Stops the thread. The nftables rules stay in the kernel for the next speaker. */
  @Override
  public void close() {
    loop.close();
    endedConnections.close();
  }
}
