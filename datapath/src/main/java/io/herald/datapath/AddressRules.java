package io.herald.datapath;

import io.herald.datapath.kernel.Conntrack;
import io.herald.datapath.kernel.Kernel;
import io.herald.datapath.kernel.LeasedTable;
import io.herald.datapath.kernel.Nft;
import io.herald.datapath.kernel.host.HostState;
import io.herald.datapath.local.GatewayTable;
import io.herald.datapath.local.Gateways;
import io.herald.datapath.local.VirtualMacs;
import io.herald.datapath.local.script.PingRules;
import io.herald.datapath.pods.PodProbes;
import io.herald.datapath.pods.SilentPodDetector;
import io.herald.datapath.pods.ledger.DeadPodResets;
import io.herald.datapath.pods.ledger.Destination;
import io.herald.datapath.pods.ledger.Detours;
import io.herald.datapath.pods.ledger.Detours.Detour;
import io.herald.datapath.pods.ledger.HeldPorts;
import io.herald.datapath.pods.ledger.StartupEntries;
import io.herald.datapath.pods.script.DetourRules;
import io.herald.datapath.pods.script.HoldRules;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.noderules.GatewayStatus;
import io.herald.model.noderules.NodeRulesAddress;
import io.herald.model.noderules.VirtualMacIo;
import io.herald.model.nodes.NodeStatus;
import io.herald.model.nodes.NodeView;
import io.herald.model.report.CheckReport.KubeProxy;
import io.herald.model.report.DataPlane;
import io.herald.model.report.DataPlane.Feature;
import io.herald.model.report.SpeakerReport;
import io.herald.model.report.VirtualMacStatus;
import io.herald.model.threads.Loop;
import io.herald.model.threads.Progress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains this node's nftables rules for four independent features:
 *
 * <ul>
 *   <li>virtual MAC addresses ({@link VirtualMacs});
 *   <li>skipping the pods of dead nodes ({@link DetourRules} and {@link DeadPodResets}), and those
 *       that the {@link SilentPodDetector} finds, and waiting for a silent node that has all pods
 *       ({@link HeldPorts});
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

  private static final Duration INTERVAL = Duration.ofSeconds(2);

  /**
   * How long the rules that skip dead pods keep working after the speaker has stopped. The time is
   * short, because these rules contain pod addresses, which nothing updates without a speaker.
   */
  private static final Duration DETOUR_LEASE = Duration.ofSeconds(20);

  private static final Duration PING_LEASE = Duration.ofMinutes(10);

  /**
   * The settings of the features that this class maintains.
   *
   * @param silentNodeTimeout how long a node must have been dead before the TCP connections to its
   *     pods are reset. The wait is never shorter than {@code DeadPodResets.MIN_WAIT}
   */
  public record Options(
      boolean skipDeadPods, boolean answerPing, boolean virtualMacs, Duration silentNodeTimeout) {}

  /**
   * The current effect of the rules for dead pods, ping, virtual MAC addresses and gateways on this
   * node.
   *
   * @param skippedPods for each Service address, the IP addresses of the pods on dead nodes that
   *     get no new connections
   * @param problems the error message of each feature that does not work, keyed by a phrase such as
   *     "answer ping"
   */
  public record Status(
      Map<IpAddress, Set<IpAddress>> skippedPods,
      long pingableAddresses,
      VirtualMacStatus virtualMacs,
      List<GatewayStatus> gateways,
      Map<String, String> problems) {}

  /**
   * The cached nftables script for ping, with the inputs from which it was generated. It is cached
   * because generating it takes time in proportion to the number of addresses.
   */
  private record PingScript(List<NodeRulesAddress> table, List<Link> links, String text) {}

  interface Step {
    void run() throws IOException, InterruptedException;
  }

  private final String node;
  private final Options options;
  private final SilentPodDetector silentPods;
  private final Loop loop = new Loop("herald-served", this::round);
  private final AtomicBoolean changed = new AtomicBoolean();
  private final AtomicBoolean beaconsRequested = new AtomicBoolean();
  private volatile Optional<List<NodeRulesAddress>> table = Optional.empty();
  private volatile Map<String, SpeakerReport> reports = Map.of();
  private volatile NodeView nodes = NodeView.EMPTY;
  private final AtomicReference<Map<String, Long>> deadSince = new AtomicReference<>(Map.of());
  private volatile Status status =
      new Status(Map.of(), 0, VirtualMacStatus.NONE, List.of(), Map.of());
  private volatile Runnable listener = () -> {};

  // Only the thread of the loop uses the fields below, until that thread has ended.
  private final VirtualMacs macs;
  private final LeasedTable detourTable;
  private final LeasedTable holdTable;
  private final LeasedTable pingTable;
  private final GatewayTable gatewayTable;
  private final Detours detours = new Detours();
  private final DeadPodResets resets;
  private final StartupEntries startupEntries = new StartupEntries();
  private final HeldPorts heldPorts = new HeldPorts();
  private final PodProbes podProbes = new PodProbes();
  private final Map<String, String> problems = new HashMap<>();
  private PingScript ping = new PingScript(List.of(), List.of(), "");
  private HostState host = HostState.PLAIN;

  private AddressRules(
      String node,
      Options options,
      Nft nft,
      VirtualMacIo wire,
      Gateways.Network gateways,
      SilentPodDetector silentPods) {
    this.node = node;
    this.options = options;
    this.silentPods = silentPods;
    resets = new DeadPodResets(options.silentNodeTimeout());
    macs = new VirtualMacs(nft, wire, System.nanoTime());
    detourTable = new LeasedTable(nft, DetourRules.TABLE, DETOUR_LEASE);
    holdTable = new LeasedTable(nft, HoldRules.TABLE, DETOUR_LEASE);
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
      SilentPodDetector silentPods) {
    AddressRules rules = new AddressRules(node, options, nft, wire, gateways, silentPods);
    silentPods.listen(rules::wake);
    rules.loop.start();
    return rules;
  }

  public void updateTable(List<NodeRulesAddress> next) {
    table = Optional.of(next);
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
      boolean replaced = !dataPlane.allows(Feature.ADDRESS_RULES);
      List<NodeRulesAddress> current = isTableMaintained() && !replaced ? table.get() : List.of();
      VirtualMacStatus before = status.virtualMacs();
      VirtualMacStatus virtual = syncMacs(current, own);
      List<NodeRulesAddress> withPods =
          dataPlane.allows(Feature.SKIPPING_PODS) ? current : List.of();
      Map<IpAddress, Set<IpAddress>> skipped = syncDetours(withPods, own);
      syncHeldPorts(withPods);
      Status next =
          new Status(
              skipped,
              syncPing(current, own),
              virtual,
              // Give the gateway rules all announced addresses even if another speaker runs without
              // nftables rules. That turns off ping, virtual MAC addresses and skipping dead pods,
              // but sending replies to a gateway does not depend on other speakers.
              gatewayTable.sync(
                  replaced ? List.of() : table.get(),
                  own.links(),
                  this::readHost,
                  System.nanoTime()),
              Map.copyOf(problems));
      status = replaced ? withoutKubeProxy() : next;
      if (!status.virtualMacs().equals(before)) {
        listener.run();
      }
      pause = Math.min(pause, macs.nextBeaconsIn(System.nanoTime()));
      pause = Math.min(pause, resets.nextDueIn(System.nanoTime()));
    }
    // Sleep only if no input has changed during this iteration. The flag is needed because waiting
    // for the nft process may have consumed the permit of LockSupport.unpark.
    if (!changed.get()) {
      progress.markIdle();
      LockSupport.parkNanos(this, pause);
    }
  }

  /**
   * Returns the status of a node on which an eBPF data plane replaces kube-proxy, with a problem
   * for each of ping, virtual MAC addresses and skipping dead pods that is enabled. Such a data
   * plane translates a packet before any of these nftables rules sees it.
   */
  private Status withoutKubeProxy() {
    Map<String, String> unsupported = new HashMap<>();
    Map.of(
            SKIPPING,
            options.skipDeadPods(),
            "answer ping",
            options.answerPing(),
            "use virtual MAC addresses",
            options.virtualMacs())
        .forEach(
            (purpose, wanted) -> {
              if (wanted) {
                unsupported.put(purpose, KubeProxy.REPLACED);
              }
            });
    return new Status(
        Map.of(),
        0,
        new VirtualMacStatus(KubeProxy.REPLACED, Map.of(), Map.of()),
        List.of(),
        unsupported);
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
            report ->
                report.readsNodeRulesAddresses()
                    || nodes.status(report.node()) == NodeStatus.NODE_DOWN);
  }

  private VirtualMacStatus syncMacs(List<NodeRulesAddress> current, SpeakerReport own)
      throws InterruptedException {
    if (!options.virtualMacs()) {
      return new VirtualMacStatus("herald.spread.virtual-macs is off", Map.of(), Map.of());
    }
    Set<IpAddress> wanted =
        current.stream()
            .filter(NodeRulesAddress::virtualMac)
            .map(NodeRulesAddress::address)
            .collect(Collectors.toSet());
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

  private Map<IpAddress, Set<IpAddress>> syncDetours(
      List<NodeRulesAddress> current, SpeakerReport own) throws InterruptedException {
    Map<String, Long> declaredDeadAt = options.skipDeadPods() ? deadSince.get() : Map.of();
    Set<String> dead = declaredDeadAt.keySet();
    silentPods.update(current, own.links(), dead);
    Set<Destination> silent = silentPods.skipped();
    long now = System.nanoTime();
    List<Detour> needed =
        detours.update(dead.isEmpty() && silent.isEmpty() ? List.of() : current, dead, silent, now);
    Map<IpAddress, Set<IpAddress>> skipped = new HashMap<>();
    for (Detour detour : needed) {
      detour.skipped().stream()
          .filter(pod -> dead.contains(pod.node()))
          .forEach(
              pod ->
                  skipped
                      .computeIfAbsent(detour.address(), unused -> new HashSet<>())
                      .add(pod.address()));
    }
    boolean loaded =
        attempt(
            SKIPPING,
            () -> {
              boolean replaced = detourTable.sync(DetourRules.script(needed), now);
              silentPods.confirmDetours(silent);
              // Redirect existing flows away from dead pods if the nftables table or the set of
              // those pods has changed. The table alone does not show a node's death if it already
              // avoided the node's pods because they did not answer.
              if (!skipped.isEmpty() && (replaced || !skipped.equals(status.skippedPods()))) {
                log.atInfo()
                    .addKeyValue("nodes", dead)
                    .addKeyValue("ports", needed.size())
                    .log("skipping the pods of dead nodes");
                redirectFlows(skipped);
              }
              resetConnections(options.skipDeadPods() ? current : List.of(), declaredDeadAt, now);
              deleteStartupEntries(options.skipDeadPods() ? current : List.of(), now);
            });
    return loaded ? skipped : Map.of();
  }

  /**
   * Deletes the conntrack entries of the UDP flows and unanswered connections to the given dead
   * pods, so that their next packet is translated to a live pod. Established TCP connections keep
   * their entries, because they can survive a short outage.
   */
  private static void redirectFlows(Map<IpAddress, Set<IpAddress>> podsByAddress)
      throws IOException {
    Conntrack.delete(
        flow ->
            (flow.isUdp() || !flow.answered())
                && podsByAddress.getOrDefault(flow.destination(), Set.of()).contains(flow.pod()));
  }

  /**
   * Deletes the conntrack entries of the TCP connections to the pods of dead nodes. The client's
   * next packet then goes to a live pod, which answers with a reset.
   */
  private void resetConnections(
      List<NodeRulesAddress> current, Map<String, Long> declaredDeadAt, long now)
      throws IOException {
    Set<Destination> due = resets.due(current, declaredDeadAt, nodes, now);
    Set<Destination> recent = resets.recentlyReset(now);
    if (due.isEmpty() && recent.isEmpty()) {
      return;
    }
    int count =
        Conntrack.delete(
            flow -> {
              var pod = new Destination(flow.destination(), flow.port(), flow.pod());
              return flow.isTcp()
                  && (due.contains(pod) || (!flow.answered() && recent.contains(pod)));
            });
    resets.confirm(due, now);
    if (!due.isEmpty()) {
      log.atInfo()
          .addKeyValue("connections", count)
          .log("resetting the connections to the pods of dead nodes");
    }
  }

  /** Deletes the unanswered conntrack entries that {@link StartupEntries} selects. */
  private void deleteStartupEntries(List<NodeRulesAddress> current, long now) throws IOException {
    Optional<Predicate<Destination>> unwanted = startupEntries.due(current, now);
    if (unwanted.isEmpty()) {
      return;
    }
    int count =
        Conntrack.delete(
            flow ->
                flow.isTcp()
                    && !flow.answered()
                    && unwanted
                        .get()
                        .test(new Destination(flow.destination(), flow.port(), flow.pod())));
    if (count > 0) {
      log.atInfo()
          .addKeyValue("connections", count)
          .log("resetting the connections that lead to no pod");
    }
  }

  /**
   * Updates the rules that drop the packets of unknown connections while all pods are on silent
   * nodes; see {@link HeldPorts}. The rules are off if the silent-node timeout is zero. That
   * setting turns off passing packets between nodes, so the connections could not continue anyway.
   */
  private void syncHeldPorts(List<NodeRulesAddress> current) throws InterruptedException {
    long now = System.nanoTime();
    Set<String> silent = new HashSet<>(deadSince.get().keySet());
    silent.addAll(nodes.down());
    HeldPorts.Result held =
        heldPorts.update(
            options.silentNodeTimeout().isZero() ? List.of() : current,
            silent,
            podProbes.collect(now),
            now);
    attempt(HOLDING, () -> holdTable.sync(HoldRules.script(held.ports()), now));
    podProbes.start(held.probes(), now);
  }

  private long syncPing(List<NodeRulesAddress> current, SpeakerReport own)
      throws InterruptedException {
    List<NodeRulesAddress> pinged = options.answerPing() ? current : List.of();
    if (!ping.table().equals(pinged) || !ping.links().equals(own.links())) {
      ping =
          new PingScript(
              pinged, own.links(), PingRules.script(pinged, host.devices(own.links()).values()));
    }
    return attempt("answer ping", () -> pingTable.sync(ping.text(), System.nanoTime()))
        ? pinged.stream().filter(entry -> !entry.pingSources().isEmpty()).count()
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
              detourTable.sync("", 0);
              holdTable.sync("", 0);
              podProbes.close();
              pingTable.sync("", 0);
              gatewayTable.remove();
              macs.remove();
              silentPods.stopAndDelete();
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
