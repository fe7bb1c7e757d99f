package io.herald.datapath.pods.ledger;

import io.herald.datapath.pods.ledger.PodDecisions.Check;
import io.herald.datapath.pods.ledger.PodDecisions.Deletion;
import io.herald.datapath.pods.ledger.PodDecisions.HeldPort;
import io.herald.datapath.pods.ledger.PodRecord.Listing;
import io.herald.datapath.pods.ledger.Treatment.Alternative;
import io.herald.datapath.pods.ledger.Treatment.NodeCondition;
import io.herald.datapath.pods.ledger.Treatment.PodCondition;
import io.herald.model.net.Flow;
import io.herald.model.net.IpAddress;
import io.herald.model.net.TcpConnection;
import io.herald.model.noderules.NodeRulesAddress;
import io.herald.model.noderules.NodeRulesAddress.Pod;
import io.herald.model.noderules.NodeRulesAddress.Port;
import io.herald.model.nodes.NodeView;
import io.herald.model.plan.AddressMap;
import io.herald.model.snapshot.ServicePort;
import io.herald.model.spread.Ports;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Records how the pods in the allocator's table of announced addresses change, and decides the
 * {@link Treatment} of each. A pod gets a {@link PodRecord} when it stops being ready, when it
 * leaves its Service, or when its node falls silent. Other pods need none.
 *
 * <p>A {@link Sweep} finds the connections that this node has to the pods that may have ended.
 * Those are the pods that have left, even before the speaker started, and those that are
 * {@linkplain NodeRulesAddress#isUnready not ready}. Such a pod is then checked for as long as it
 * has connections. Not thread-safe; times are those of {@link System#nanoTime}.
 */
public final class PodLedger {

  /**
   * How long a dead pod is still skipped after it has stopped being ready. kube-proxy can see that
   * change this much later than Herald, if the API server that it was watching died with the node.
   */
  static final Duration PROXY_DELAY = Duration.ofMinutes(1);

  /**
   * How long a record is kept after it has last been needed. Within this time, the kubelet of a
   * rebooted node reports which pods are gone, and a sweep finds the connections to such pods.
   */
  static final Duration RECORD_LIFETIME = Duration.ofMinutes(2);

  /**
   * The most records that are kept of unlisted pods without connections. They take about 6 MB. The
   * oldest are dropped first, and a sweep still finds the connections to their pods.
   */
  static final int MAX_UNLISTED = 20_000;

  /** The shortest time between two checks of a pod. It is longer than a probe's timeout. */
  static final Duration CHECK_INTERVAL = Duration.ofMillis(500);

  /**
   * How long a pod that has left its Service or stopped being ready is checked at every {@link
   * #CHECK_INTERVAL}. Afterwards, it is checked only when the caller's loop runs anyway, unless it
   * is {@linkplain PodRecord#isUndecided undecided}.
   */
  private static final Duration FREQUENT_CHECK_PERIOD = Duration.ofSeconds(10);

  /** The most pods that are checked at a time. */
  static final int MAX_CHECKS = 16;

  private final String self;
  private final boolean skips;
  private final NodeOutages outages;
  private final SweepSchedule schedule;
  private final Map<IpAddress, Map<IpAddress, PodRecord>> records = new HashMap<>();
  private AddressMap<NodeRulesAddress> entries = AddressMap.empty();
  private Map<String, Long> boots = Map.of();

  /**
   * Creates an empty ledger.
   *
   * @param self the name of this node
   * @param skips whether the pods of dead nodes are skipped and reset
   * @param silentNodeTimeout how long a node must be dead before the connections to its pods are
   *     reset. The wait is never shorter than {@link NodeOutages#MIN_WAIT}
   * @param schedule is told of the changes that need a sweep
   */
  public PodLedger(String self, boolean skips, Duration silentNodeTimeout, SweepSchedule schedule) {
    this.self = self;
    this.skips = skips;
    this.schedule = schedule;
    outages = new NodeOutages(silentNodeTimeout);
  }

  /**
   * Records the present state of the pods and nodes.
   *
   * @param next the announced addresses with their pods
   * @param declaredDeadAt for each dead node, the time since which it has been declared dead
   *     without interruption
   * @param nextBoots identifies the present boot of each node's kernel, with 0 if it is unknown
   */
  public void update(
      AddressMap<NodeRulesAddress> next,
      Map<String, Long> declaredDeadAt,
      NodeView nodes,
      Map<String, Long> nextBoots,
      long now) {
    Set<String> interrupted = outages.update(declaredDeadAt, nodes, now);
    // When the table stops being empty, treat this node as if it had been silent. Its pods are
    // then swept as soon as they leave, because the table may still list those from before a
    // reboot.
    if (entries.isEmpty() && !next.isEmpty()) {
      interrupted.add(self);
    }
    recordTable(next, now);
    if (!interrupted.isEmpty()) {
      recordInterruption(interrupted, now);
    }
    records.forEach(
        (address, pods) -> pods.values().forEach(pod -> applyOutages(address, pod, now)));
    boots = nextBoots;
    allRecords().forEach(pod -> pod.recordBoot(boots.getOrDefault(pod.node, 0L)));
    dropOldRecords(now);
  }

  private void recordTable(AddressMap<NodeRulesAddress> next, long now) {
    List<AddressMap.Change<NodeRulesAddress>> changes = next.changesSince(entries);
    entries = next;
    for (AddressMap.Change<NodeRulesAddress> change : changes) {
      NodeRulesAddress before = change.before();
      NodeRulesAddress after = change.after();
      if (before == null || after == null) {
        schedule.recordChangedAddresses(now);
      }
      recordEntry(
          before == null ? withoutPods(after) : before,
          after == null ? withoutPods(before) : after,
          now);
    }
  }

  /** Returns the entry that stands for an address while the table does not have it. */
  private static NodeRulesAddress withoutPods(NodeRulesAddress entry) {
    return new NodeRulesAddress(
        entry.address(),
        false,
        List.of(),
        List.of(),
        Optional.empty(),
        Optional.of(NodeRulesAddress.OtherPods.NONE),
        entry.probed(),
        List.of(),
        Optional.empty());
  }

  private void recordEntry(NodeRulesAddress before, NodeRulesAddress after, long now) {
    IpAddress address = after.address();
    Map<IpAddress, Pod> ready = byAddress(after.ports().stream().flatMap(PodLedger::pods));
    Optional<Set<IpAddress>> listed = after.allPods();
    addRecords(before, pod -> !ready.containsKey(pod.address()), now);
    Map<IpAddress, PodRecord> pods = recordsOf(address);
    before.allPods().orElse(Set.of()).stream()
        .filter(pod -> listed.isPresent() && !listed.get().contains(pod))
        .forEach(pod -> pods.computeIfAbsent(pod, unused -> newRecord("", now)));
    for (IpAddress ip : List.copyOf(pods.keySet())) {
      PodRecord pod = pods.get(ip);
      Listing listing =
          ready.containsKey(ip)
              ? Listing.READY
              : listed
                  .map(all -> all.contains(ip) ? Listing.NOT_READY : Listing.LEFT)
                  .orElse(Listing.UNKNOWN);
      pod.probed = after.probed();
      if (listing != Listing.LEFT && !mayHaveEnded(after, ip)) {
        pod.forgetConnections();
      }
      // Drop the record if its IP address may now belong to another pod.
      if ((pod.listing == Listing.LEFT && listing != Listing.LEFT)
          || (listing == Listing.READY && !ready.get(ip).node().equals(pod.node))) {
        pods.remove(ip);
      } else if (listing != pod.listing) {
        if (pod.listing == Listing.READY && condition(pod.node).isDead()) {
          pod.withdrawnAt = OptionalLong.of(now);
        }
        if (listing == Listing.LEFT) {
          pod.terminating = before.isTerminating(ip);
          schedule.recordDeparture(new ServicePod(address, ip), pod.interrupted, now);
        } else if (listing == Listing.READY) {
          pod.recordRunning();
        }
        pod.listing = listing;
        pod.changedAt = now;
      }
    }
    before.allPods().orElse(Set.of()).stream()
        .filter(pod -> mayHaveEnded(after, pod) && !before.isUnready(pod))
        .forEach(pod -> schedule.recordDeparture(new ServicePod(address, pod), false, now));
    if (before.ports().isEmpty() && !after.ports().isEmpty()) {
      schedule.recordFirstReadyPod(now);
    }
  }

  /** Returns whether a listed pod may have ended, and probes are allowed to find that out. */
  private static boolean mayHaveEnded(NodeRulesAddress entry, IpAddress pod) {
    return entry.probed() && entry.isUnready(pod);
  }

  private PodRecord newRecord(String node, long now) {
    return new PodRecord(node, boots.getOrDefault(node, 0L), now);
  }

  /** Gives the matching ready pods of an entry a record, unless they have one. */
  private void addRecords(NodeRulesAddress entry, Predicate<Pod> wanted, long now) {
    for (Port port : entry.ports()) {
      for (Pod pod : byAddress(pods(port)).values()) {
        if (wanted.test(pod)) {
          recordsOf(entry.address())
              .computeIfAbsent(pod.address(), unused -> newRecord(pod.node(), now))
              .ports
              .put(port.port(), pod.port());
        }
      }
    }
  }

  private void recordInterruption(Set<String> nodes, long now) {
    entries.values().forEach(entry -> addRecords(entry, pod -> nodes.contains(pod.node()), now));
    allRecords().filter(pod -> nodes.contains(pod.node)).forEach(pod -> pod.interrupted = true);
  }

  /**
   * Keeps a listed pod's record from expiring while its node is silent, and discards the missed
   * probes and stalls that an outage explains.
   */
  private void applyOutages(IpAddress address, PodRecord pod, long now) {
    if (pod.listing != Listing.LEFT && outages.isSilent(pod.node)) {
      pod.changedAt = now;
    }
    if (isExplainedByOutage(address, pod)) {
      pod.clearEvidence();
    }
  }

  /**
   * Returns whether an outage explains why a pod does not answer. A pod on a silent node is judged
   * only if its clients have a ready pod to reconnect to, and if it has left its Service or its
   * node still shows life. For a pod that is exempt from probes, the outage also counts just after
   * the node has returned, because a connection stays stalled until its client retransmits.
   */
  private boolean isExplainedByOutage(IpAddress address, PodRecord pod) {
    return outages.isBrieflySilent(pod.node, !pod.probed)
        || (outages.isSilent(pod.node) && readyPorts(address).isEmpty())
        || (outages.isLifeless(pod.node) && pod.listing != Listing.LEFT);
  }

  private void dropOldRecords(long now) {
    Predicate<PodRecord> unlisted =
        pod ->
            (pod.listing == Listing.LEFT || pod.listing == Listing.UNKNOWN)
                && pod.connections.isEmpty();
    Set<PodRecord> surplus =
        allRecords().count() <= MAX_UNLISTED
            ? Set.of()
            : allRecords()
                .filter(unlisted)
                .sorted(Comparator.comparingLong(pod -> now - pod.changedAt))
                .skip(MAX_UNLISTED)
                .collect(Collectors.toSet());
    Predicate<PodRecord> expired =
        pod ->
            (pod.listing == Listing.READY || unlisted.test(pod))
                && now - pod.changedAt > RECORD_LIFETIME.toNanos();
    records.values().forEach(pods -> pods.values().removeIf(expired.or(surplus::contains)));
    records.values().removeIf(Map::isEmpty);
  }

  /**
   * Returns the treatment of all pods, as of the last {@link #update}.
   *
   * @param unresponsive the ready pods that do not answer through this node
   */
  public PodDecisions decide(Set<Destination> unresponsive, long now) {
    Set<IpAddress> addresses = new TreeSet<>();
    unresponsive.forEach(pod -> addresses.add(pod.address()));
    if (!outages.isEmpty()) {
      addresses.addAll(entries.keySet());
    }
    records.keySet().stream()
        .filter(
            address ->
                records.get(address).values().stream().anyMatch(pod -> pod.evidence().isPresent()))
        .forEach(addresses::add);
    PodDecisions decisions = PodDecisions.empty();
    for (IpAddress address : addresses) {
      Map<ServicePort, Port> ports = new LinkedHashMap<>();
      readyPorts(address).forEach(port -> ports.put(port.port(), port));
      records.getOrDefault(address, Map.of()).values().stream()
          .flatMap(pod -> pod.ports.keySet().stream())
          .forEach(port -> ports.putIfAbsent(port, new Port(port, false, false, List.of())));
      ports.values().forEach(port -> decide(address, port, unresponsive, now, decisions));
    }
    return decisions;
  }

  private void decide(
      IpAddress address, Port port, Set<Destination> unresponsive, long now, PodDecisions result) {
    boolean tcp = port.port().protocol().equals(Ports.TCP);
    Predicate<Pod> answers =
        pod ->
            !tcp
                || !unresponsive.contains(
                    new Destination(address, port.port().port(), pod.address()));
    Map<IpAddress, PodRecord> known = records.getOrDefault(address, Map.of());
    Map<IpAddress, Pod> ready = byAddress(pods(port));
    Map<IpAddress, Pod> all = new TreeMap<>(ready);
    known.forEach(
        (ip, pod) -> {
          if (pod.ports.containsKey(port.port())) {
            all.putIfAbsent(ip, new Pod(ip, pod.ports.get(port.port()), pod.node));
          }
        });
    Alternative alternative = alternative(ready.values(), answers);
    List<Pod> live = new ArrayList<>();
    List<Pod> skipped = new ArrayList<>();
    for (Pod pod : all.values()) {
      PodRecord history = known.get(pod.address());
      NodeCondition node = condition(pod.node());
      boolean unproven = node == NodeCondition.DEAD && !outages.hasFailed(pod.node());
      if (unproven && port.affinity()) {
        // A client's new connection belongs to its session, so it must not go to another pod yet.
        node = NodeCondition.SILENT;
      }
      Treatment treatment =
          Treatment.of(condition(history, answers.test(pod), alternative), node, alternative);
      ServicePod key = new ServicePod(address, pod.address());
      boolean isReady = ready.containsKey(pod.address());
      boolean avoided = treatment == Treatment.SKIP || treatment == Treatment.RESET;
      if (avoided && (isReady || (node.isDead() && wasJustWithdrawn(history, now)))) {
        skipped.add(pod);
        if (!unproven || !port.hasUdpSessions()) {
          result.deletions().add(new Deletion(key, port.port(), Evidence.SKIPPED));
        }
      } else if (isReady) {
        live.add(pod);
      }
      Optional<Evidence> evidence = history == null ? Optional.empty() : history.evidence();
      if (treatment == Treatment.RESET) {
        evidence = evidence.filter(Evidence::isProof).or(() -> Optional.of(Evidence.DEAD_NODE));
      }
      evidence.ifPresent(each -> result.deletions().add(new Deletion(key, port.port(), each)));
      boolean held = treatment == Treatment.HOLD && tcp;
      if (held) {
        result.held().add(new HeldPort(address, port.port().port()));
      }
      boolean awaited = held && isReady && outages.needsProbe(pod.node());
      boolean onDeadNode =
          tcp && avoided && node.isDead() && (history == null || history.listing != Listing.LEFT);
      if ((awaited || onDeadNode) && entries.get(address).probed()) {
        result
            .probes()
            .putIfAbsent(pod.node(), new Check(key, OptionalInt.of(pod.port()), List.of()));
      }
    }
    if (!skipped.isEmpty() && !live.isEmpty()) {
      result
          .detours()
          .add(new Detour(address, port.port(), port.selective(), port.affinity(), live, skipped));
    }
  }

  private Alternative alternative(Collection<Pod> ready, Predicate<Pod> answers) {
    if (ready.stream().allMatch(pod -> condition(pod.node()).isDead())) {
      return Alternative.NONE;
    }
    return ready.stream().anyMatch(answers.and(pod -> condition(pod.node()) == NodeCondition.UP))
        ? Alternative.HEALTHY
        : Alternative.DOUBTFUL;
  }

  /**
   * Returns the condition of a pod. One that is both unresponsive and unreachable counts as
   * unresponsive if a healthy pod can take its clients, so that it is skipped.
   */
  private PodCondition condition(
      @Nullable PodRecord pod, boolean answers, Alternative alternative) {
    if (pod != null && pod.hasEnded()) {
      return PodCondition.ENDED;
    }
    boolean unreachable =
        pod != null
            && pod.interrupted
            && pod.listing != Listing.LEFT
            && outages.hidesPods(pod.node);
    if (!answers && (!unreachable || alternative == Alternative.HEALTHY)) {
      return PodCondition.UNRESPONSIVE;
    }
    return unreachable ? PodCondition.UNREACHABLE : PodCondition.RUNNING;
  }

  /** Returns the condition of a node. No node counts as dead if skipping is turned off. */
  private NodeCondition condition(String node) {
    NodeCondition condition = outages.condition(node);
    return condition.isDead() && !skips ? NodeCondition.SILENT : condition;
  }

  /** Returns whether kube-proxy may not know yet that a dead node's pod is no longer ready. */
  private static boolean wasJustWithdrawn(@Nullable PodRecord pod, long now) {
    return pod != null
        && pod.withdrawnAt.isPresent()
        && now - pod.withdrawnAt.getAsLong() < PROXY_DELAY.toNanos();
  }

  /** Returns the checks that are due, and records their time. */
  public List<Check> startChecks(long now) {
    Map<ServicePod, PodRecord> due = new HashMap<>();
    records.forEach(
        (address, pods) ->
            pods.forEach(
                (ip, pod) -> {
                  if (!pod.connections.isEmpty()
                      && !isExplainedByOutage(address, pod)
                      && sinceCheck(pod, now) >= CHECK_INTERVAL.toNanos()) {
                    due.put(new ServicePod(address, ip), pod);
                  }
                }));
    List<Check> checks = new ArrayList<>();
    for (ServicePod key :
        due.keySet().stream()
            .sorted(Comparator.comparingLong(key -> -sinceCheck(due.get(key), now)))
            .limit(MAX_CHECKS)
            .toList()) {
      PodRecord pod = due.get(key);
      pod.checkedAt = OptionalLong.of(now);
      checks.add(
          new Check(
              key,
              pod.probed ? OptionalInt.of(pod.connections.get(0).podPort()) : OptionalInt.empty(),
              pod.needsLookup()
                  ? pod.connections.stream().map(Flow::connection).toList()
                  : List.of()));
    }
    return checks;
  }

  private static long sinceCheck(PodRecord pod, long now) {
    return pod.checkedAt.isPresent() ? now - pod.checkedAt.getAsLong() : Long.MAX_VALUE;
  }

  /**
   * Records the result of a probe. A refusal shows that something uses the pod's IP address, so a
   * client gets a reply or a reset, and does not hang. It does not show that a silent node's pods
   * are reachable, because it may come from a router.
   */
  public void recordProbe(ServicePod key, ProbeReply reply, long now) {
    PodRecord pod = records.getOrDefault(key.address(), Map.of()).get(key.pod());
    if (pod != null && reply != ProbeReply.NONE) {
      pod.recordRunning();
    } else if (pod != null && !pod.connections.isEmpty()) {
      pod.recordMissedProbe();
    }
    if (pod != null && reply == ProbeReply.ACCEPTED) {
      outages.recordAnswer(pod.node, now);
    }
  }

  /**
   * Records the conntrack entries of the connections that a check has named.
   *
   * @return the stalled connections whose entries must be deleted now, by their reason
   */
  public Map<Reset, List<Flow>> recordLookup(
      Check check, Map<TcpConnection, Flow> conntrack, long now) {
    ServicePod key = check.pod();
    PodRecord pod = records.getOrDefault(key.address(), Map.of()).get(key.pod());
    if (pod == null || check.connections().isEmpty()) {
      return Map.of();
    }
    // A connection whose entry was deleted can have a new one that leads to another pod.
    List<Flow> flows =
        check.connections().stream()
            .map(conntrack::get)
            .filter(flow -> flow != null && flow.pod().equals(key.pod()))
            .toList();
    pod.recordLookup(flows);
    List<Flow> stalled = flows.stream().filter(Flow::isStalled).toList();
    Optional<Evidence> evidence = pod.evidence();
    if (evidence.isEmpty() || stalled.isEmpty()) {
      return Map.of();
    }
    schedule.recordReset(key.pod(), now);
    return Map.of(new Reset(key, evidence.get()), stalled);
  }

  /**
   * Returns a sweep that applies these decisions to conntrack.
   *
   * @param targets the pods of a targeted sweep, or an empty set for a full one
   */
  public Sweep newSweep(Set<IpAddress> targets, PodDecisions decisions, long now) {
    AddressMap<NodeRulesAddress> current = entries;
    // An address that the table has dropped has no pods, but may still have connections.
    Map<IpAddress, Optional<Set<IpAddress>>> listed = new HashMap<>();
    records.keySet().stream()
        .filter(address -> !current.containsKey(address))
        .forEach(address -> listed.put(address, Optional.of(Set.of())));
    return new Sweep(
        targets,
        decisions.deletions(),
        address ->
            current.containsKey(address)
                ? listed.computeIfAbsent(address, unused -> current.get(address).allPods())
                : listed.getOrDefault(address, Optional.empty()),
        (address, pod) -> current.containsKey(address) && mayHaveEnded(current.get(address), pod),
        now);
  }

  /**
   * Records the connections that a finished sweep has collected. A full sweep can finish after a
   * targeted one that began later, and then leaves that sweep's pods as they are.
   */
  public void recordSweep(Sweep sweep, long now) {
    Map<ServicePod, Sample> found = new HashMap<>(sweep.collected());
    records.forEach(
        (address, pods) ->
            pods.forEach(
                (ip, pod) -> {
                  var key = new ServicePod(address, ip);
                  if (sweep.spared().contains(key)) {
                    outages.recordLife(pod.node, now);
                  }
                  if (pod.sweptAt.isPresent() && pod.sweptAt.getAsLong() - sweep.startedAt() > 0) {
                    found.remove(key);
                  } else if (sweep.covers(ip)) {
                    pod.sweptAt = OptionalLong.of(sweep.startedAt());
                    if (!found.containsKey(key)) {
                      pod.forgetConnections();
                    }
                  }
                }));
    found.forEach((key, sample) -> recordSample(key, sample, sweep.startedAt(), now));
  }

  private void recordSample(ServicePod key, Sample sample, long sweptAt, long now) {
    NodeRulesAddress entry = entries.get(key.address());
    boolean left =
        entry == null || entry.allPods().filter(all -> !all.contains(key.pod())).isPresent();
    // Ignore a pod that has become ready while the sweep was running.
    if (entry != null && !left && !mayHaveEnded(entry, key.pod())) {
      return;
    }
    Map<IpAddress, PodRecord> pods = recordsOf(key.address());
    boolean probed =
        entry == null ? pods.values().stream().allMatch(pod -> pod.probed) : entry.probed();
    PodRecord pod = pods.computeIfAbsent(key.pod(), unused -> newRecord("", now));
    pod.listing = left ? Listing.LEFT : Listing.NOT_READY;
    pod.probed = probed;
    pod.sweptAt = OptionalLong.of(sweptAt);
    pod.recordSample(sample);
    for (Flow flow : sample.flows()) {
      pod.ports.put(new ServicePort(Ports.TCP, flow.port()), flow.podPort());
    }
  }

  /**
   * Returns the nanoseconds until the next update is urgent, or {@code Long.MAX_VALUE}. The caller
   * must also update the ledger every few seconds, because the other deadlines are not included.
   */
  public long nextUpdateIn(long now) {
    boolean watching =
        allRecords()
            .filter(pod -> !pod.connections.isEmpty())
            .anyMatch(
                pod -> pod.isUndecided() || now - pod.changedAt < FREQUENT_CHECK_PERIOD.toNanos());
    return Math.min(outages.nextChangeIn(), watching ? CHECK_INTERVAL.toNanos() : Long.MAX_VALUE);
  }

  private Map<IpAddress, PodRecord> recordsOf(IpAddress address) {
    return records.computeIfAbsent(address, unused -> new HashMap<>());
  }

  private Stream<PodRecord> allRecords() {
    return records.values().stream().flatMap(pods -> pods.values().stream());
  }

  private List<Port> readyPorts(IpAddress address) {
    return entries.containsKey(address) ? entries.get(address).ports() : List.of();
  }

  private static Stream<Pod> pods(Port port) {
    return port.pods().stream();
  }

  /**
   * Returns the pods by their IP addresses. If two have the same address, the one on a live node is
   * chosen, because it has inherited the address from the other.
   */
  private Map<IpAddress, Pod> byAddress(Stream<Pod> pods) {
    return pods.collect(
        Collectors.toMap(
            Pod::address,
            pod -> pod,
            (first, second) -> outages.isSilent(first.node()) ? second : first));
  }
}
