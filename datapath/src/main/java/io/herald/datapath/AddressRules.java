package io.herald.datapath;

import io.herald.datapath.kernel.Kernel;
import io.herald.datapath.kernel.LeasedTable;
import io.herald.datapath.kernel.Nft;
import io.herald.datapath.kernel.host.HostState;
import io.herald.datapath.kernel.script.TableContent;
import io.herald.datapath.local.GatewayTable;
import io.herald.datapath.local.Gateways;
import io.herald.datapath.local.VirtualMacs;
import io.herald.datapath.local.script.PingRules;
import io.herald.datapath.pods.PodRules;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.noderules.GatewayStatus;
import io.herald.model.noderules.NodeRulesAddress;
import io.herald.model.noderules.VirtualMacIo;
import io.herald.model.nodes.NodeStatus;
import io.herald.model.nodes.NodeView;
import io.herald.model.plan.AddressMap;
import io.herald.model.report.CheckReport.KubeProxy;
import io.herald.model.report.DataPlane;
import io.herald.model.report.DataPlane.Feature;
import io.herald.model.report.SpeakerReport;
import io.herald.model.report.VirtualMacStatus;
import io.herald.runtime.threads.Loop;
import io.herald.runtime.threads.Progress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains this node's nftables rules for four independent features:
 *
 * <ul>
 *   <li>virtual MAC addresses ({@link VirtualMacs});
 *   <li>skipping, holding and resetting the traffic for pods that have failed ({@link PodRules});
 *   <li>answering ping ({@link PingRules});
 *   <li>sending replies through a pool's gateway ({@link GatewayTable}).
 * </ul>
 *
 * <p>All four are computed from the allocator's table of announced addresses, in which each address
 * is a {@link NodeRulesAddress}. They have their own thread, so that a failover never waits while
 * the rules of many spread addresses are being loaded. Thread-safe.
 */
public final class AddressRules implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(AddressRules.class);
  // These phrases complete the message "this node cannot".
  static final String SKIPPING = "skip dead pods";
  static final String HOLDING = "wait for the pods of silent nodes";
  static final String RESETTING = "reset the connections to pods that have ended";

  /** The longest pause between two rounds. */
  public static final Duration INTERVAL = Duration.ofSeconds(2);

  private static final Duration PING_LEASE = Duration.ofMinutes(10);

  /** The settings of the features that this class maintains. */
  public record Options(
      boolean skipDeadPods, boolean answerPing, boolean virtualMacs, Duration silentNodeTimeout) {}

  /**
   * The current effect of the rules for dead pods, ping, virtual MAC addresses and gateways on this
   * node.
   *
   * @param skippedPods for each Service address, the IP addresses of the pods on dead nodes that
   *     get no new connections
   * @param conntrackSweeps how often this speaker has read the whole conntrack table to clean it
   * @param problems the error message of each feature that does not work, keyed by a phrase such as
   *     "answer ping"
   */
  public record Status(
      Map<IpAddress, Set<IpAddress>> skippedPods,
      long conntrackSweeps,
      long pingableAddresses,
      VirtualMacStatus virtualMacs,
      List<GatewayStatus> gateways,
      Map<String, String> problems) {}

  /**
   * The content of the nftables table for ping, with the inputs that it matches. It is kept because
   * generating it takes time in proportion to the number of addresses.
   */
  private record Ping(AddressMap<NodeRulesAddress> table, List<Link> links, TableContent content) {}

  interface Step {
    void run() throws IOException, InterruptedException;
  }

  private final String node;
  private final Options options;
  private final Loop loop = new Loop("herald-served", this::round);
  private final AtomicBoolean changed = new AtomicBoolean();
  private final AtomicBoolean beaconsRequested = new AtomicBoolean();
  private volatile Optional<AddressMap<NodeRulesAddress>> table = Optional.empty();
  private volatile Map<String, SpeakerReport> reports = Map.of();
  private volatile NodeView nodes = NodeView.EMPTY;
  private final AtomicReference<Map<String, Long>> deadSince = new AtomicReference<>(Map.of());
  private volatile Status status =
      new Status(Map.of(), 0, 0, VirtualMacStatus.NONE, List.of(), Map.of());
  private volatile Runnable listener = () -> {};

  // Only the thread of the loop uses the fields below, until that thread has ended.
  private final VirtualMacs macs;
  private final PodRules pods;
  private final LeasedTable pingTable;
  private final GatewayTable gatewayTable;
  private final Map<String, String> problems = new HashMap<>();
  private Ping ping = new Ping(AddressMap.empty(), List.of(), TableContent.NONE);
  private HostState host = HostState.PLAIN;

  private AddressRules(
      String node,
      Options options,
      Nft nft,
      VirtualMacIo wire,
      Gateways.Network gateways,
      PodRules pods) {
    this.node = node;
    this.options = options;
    this.pods = pods;
    macs = new VirtualMacs(nft, wire, System.nanoTime());
    pingTable = new LeasedTable(nft, PingRules.TABLE, PING_LEASE);
    gatewayTable = new GatewayTable(nft, wire, new Gateways(gateways, this::wake));
  }

  /**
   * Creates an instance and starts its thread. The nftables rules of a previous speaker stay
   * unchanged until {@link #updateTable} supplies the announced addresses.
   */
  public static AddressRules start(
      String node,
      Options options,
      Nft nft,
      VirtualMacIo wire,
      Gateways.Network gateways,
      PodRules pods) {
    AddressRules rules = new AddressRules(node, options, nft, wire, gateways, pods);
    pods.listen(rules::wake);
    rules.loop.start();
    return rules;
  }

  public void updateTable(List<NodeRulesAddress> next) {
    table = Optional.of(AddressMap.of(next, NodeRulesAddress::address));
    wake();
  }

  public void updateReports(Map<String, SpeakerReport> next) {
    reports = next;
    wake();
  }

  public void updateNodes(NodeView next) {
    nodes = next;
  }

  /**
   * Replaces the set of nodes that a majority of the speakers has declared dead. The pods on these
   * nodes are skipped.
   */
  public void updateDeadNodes(Set<String> next) {
    long now = System.nanoTime();
    deadSince.updateAndGet(
        before ->
            next.stream()
                .collect(Collectors.toMap(dead -> dead, dead -> before.getOrDefault(dead, now))));
    wake();
  }

  /**
   * Sends a broadcast frame from each of this node's virtual MAC addresses as soon as possible, so
   * that switches deliver the traffic for those addresses to this node again.
   */
  public void reclaimVirtualMacs() {
    beaconsRequested.set(true);
    wake();
  }

  private void wake() {
    changed.set(true);
    loop.wake();
  }

  /** Returns whether the speakers' reports show that Cilium replaces kube-proxy on this node. */
  public boolean isKubeProxyReplaced() {
    return DataPlane.of(node, reports).replacesKubeProxy();
  }

  public Status status() {
    return status;
  }

  /**
   * Replaces the listener that is called when the status of the virtual MAC addresses changes,
   * which this speaker must publish to the other speakers. The listener must not block.
   */
  public void listen(Runnable next) {
    listener = next;
  }

  private void round(Progress progress) throws InterruptedException {
    changed.set(false);
    SpeakerReport own = reports.get(node);
    long pause = INTERVAL.toNanos();
    if (table.isPresent() && own != null) {
      DataPlane dataPlane = DataPlane.of(node, reports);
      Optional<AddressMap<NodeRulesAddress>> usable = table.filter(unused -> isTableMaintained());
      AddressMap<NodeRulesAddress> current =
          usable
              .filter(unused -> dataPlane.allows(Feature.PING_AND_VIRTUAL_MACS))
              .orElse(AddressMap.empty());
      VirtualMacStatus before = status.virtualMacs();
      VirtualMacStatus virtual = syncMacs(current, own);
      syncPods(usable.filter(unused -> dataPlane.allows(Feature.SKIPPING_PODS)), own);
      status =
          new Status(
              pods.skippedPods(),
              pods.sweeps(),
              syncPing(current, own),
              virtual,
              syncGateways(dataPlane, own),
              problems(dataPlane));
      if (!status.virtualMacs().equals(before)) {
        listener.run();
      }
      pause = Math.min(pause, macs.nextBeaconsIn(System.nanoTime()));
      pause = Math.min(pause, pods.nextRoundIn(System.nanoTime()));
    }
    // Sleep only if no input has changed during this iteration. The flag is needed because waiting
    // for the nft process may have consumed the permit of LockSupport.unpark.
    if (!changed.get()) {
      progress.markIdle();
      LockSupport.parkNanos(this, pause);
    }
  }

  /**
   * Returns why each enabled feature does not work. Skipping dead pods is listed without kube-proxy
   * although that is no fault. A speaker of 0.8.0 lists it too, and would take it for a fault of
   * its own version during a rollback if the other speakers did not.
   */
  private Map<String, String> problems(DataPlane dataPlane) {
    Map<String, String> all = new HashMap<>(problems);
    if (options.skipDeadPods() && dataPlane.replacesKubeProxy()) {
      all.put(SKIPPING, KubeProxy.REPLACED);
    }
    return Map.copyOf(all);
  }

  /**
   * Loads the rules for gateways, and returns the status of each gateway. Unlike the other
   * features, gateways also work while another speaker runs without the node rules.
   */
  private List<GatewayStatus> syncGateways(DataPlane dataPlane, SpeakerReport own)
      throws InterruptedException {
    AddressMap<NodeRulesAddress> all = table.orElseThrow();
    if (dataPlane.allows(Feature.GATEWAYS)) {
      return gatewayTable.sync(all, own.links(), this::readHost, System.nanoTime());
    }
    gatewayTable.sync(AddressMap.empty(), own.links(), this::readHost, System.nanoTime());
    String fix = "remove the pool's gateway, and route the replies on the nodes instead";
    return all.values().stream()
        .flatMap(entry -> entry.gateway().stream())
        .distinct()
        .map(gateway -> new GatewayStatus(gateway.toString(), "", false, KubeProxy.REPLACED, fix))
        .toList();
  }

  /**
   * Returns whether the speakers of all live nodes support the allocator's table of announced
   * addresses. If one does not, ping, virtual MAC addresses and skipping dead pods are turned off.
   * That speaker could be the allocator and leave the table stale, and it would mistake a virtual
   * MAC address for another host that uses the IP address.
   */
  private boolean isTableMaintained() {
    return reports.values().stream()
        .allMatch(
            report -> report.hasNodeRules() || nodes.status(report.node()) == NodeStatus.NODE_DOWN);
  }

  private VirtualMacStatus syncMacs(AddressMap<NodeRulesAddress> current, SpeakerReport own)
      throws InterruptedException {
    if (!options.virtualMacs()) {
      return new VirtualMacStatus("herald.virtual-macs.enabled is off", Map.of(), Map.of());
    }
    Set<IpAddress> wanted = current.addressesWhere(NodeRulesAddress::virtualMac);
    if (beaconsRequested.getAndSet(false)) {
      macs.repeatBeacons();
    }
    String purpose = "use virtual MAC addresses";
    try {
      VirtualMacStatus next =
          macs.sync(
              wanted,
              holders(),
              own.links(),
              wanted.isEmpty() ? Map.of() : readHost().devices(own.links()),
              System.nanoTime());
      problems.remove(purpose);
      return next;
    } catch (IOException e) {
      macs.suspend();
      reportFailure(purpose, e);
      return new VirtualMacStatus(String.valueOf(e.getMessage()), Map.of(), Map.of());
    }
  }

  private HostState readHost() {
    try {
      host = Kernel.read();
    } catch (UncheckedIOException e) {
      log.debug("an interface changed while it was read", e);
    }
    return host;
  }

  private Map<IpAddress, Set<MacAddress>> holders() {
    return reports.values().stream()
        .flatMap(report -> report.nodeRules().stream())
        .flatMap(path -> path.virtualMacs().inUse().entrySet().stream())
        .collect(
            Collectors.groupingBy(
                Map.Entry::getKey, Collectors.mapping(Map.Entry::getValue, Collectors.toSet())));
  }

  private void syncPods(Optional<AddressMap<NodeRulesAddress>> current, SpeakerReport own)
      throws InterruptedException {
    Map<String, Long> boots = new HashMap<>();
    reports.forEach((name, report) -> boots.put(name, report.boot()));
    pods.decide(current, own.links(), deadSince.get(), nodes, boots);
    attempt(SKIPPING, pods::loadDetours);
    attempt(HOLDING, pods::loadHolds);
    attempt(RESETTING, pods::cleanConntrack);
  }

  private long syncPing(AddressMap<NodeRulesAddress> current, SpeakerReport own)
      throws InterruptedException {
    AddressMap<NodeRulesAddress> pinged = options.answerPing() ? current : AddressMap.empty();
    boolean outdated =
        !ping.links().equals(own.links())
            || pinged.changesSince(ping.table()).stream().anyMatch(PingRules::isAffectedBy);
    ping =
        new Ping(
            pinged,
            own.links(),
            outdated
                ? PingRules.content(pinged, host.devices(own.links()).values())
                : ping.content());
    return attempt("answer ping", () -> pingTable.sync(ping.content(), System.nanoTime()))
        ? PingRules.count(ping.content())
        : 0;
  }

  private boolean attempt(String purpose, Step step) throws InterruptedException {
    try {
      step.run();
      problems.remove(purpose);
      return true;
    } catch (IOException e) {
      reportFailure(purpose, e);
      return false;
    }
  }

  private void reportFailure(String purpose, IOException failure) {
    if (problems.put(purpose, String.valueOf(failure.getMessage())) == null) {
      log.atWarn().addKeyValue("reason", failure.getMessage()).log("this node cannot " + purpose);
    }
  }

  /**
   * Stops the thread and deletes the nftables rules, and blocks until that is done. Call this
   * method only if no replacement speaker will maintain the rules on this node.
   */
  public void stopAndDelete() {
    close();
    try {
      if (loop.join(INTERVAL)) {
        attempt(
            "remove its rules, which expire by themselves",
            () -> {
              pods.remove();
              pingTable.sync("", 0);
              gatewayTable.remove();
              macs.remove();
            });
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Stops the thread. The nftables rules stay in the kernel for the next speaker. */
  @Override
  public void close() {
    loop.close();
  }
}
