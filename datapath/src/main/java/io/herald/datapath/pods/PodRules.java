package io.herald.datapath.pods;

import io.herald.datapath.pods.ledger.Detour;
import io.herald.datapath.pods.ledger.PodDecisions;
import io.herald.datapath.pods.ledger.PodDecisions.Check;
import io.herald.datapath.pods.ledger.PodLedger;
import io.herald.datapath.pods.ledger.ProbeReply;
import io.herald.datapath.pods.ledger.Reset;
import io.herald.datapath.pods.ledger.ServicePod;
import io.herald.datapath.pods.ledger.Sweep;
import io.herald.datapath.pods.ledger.SweepSchedule;
import io.herald.model.net.Flow;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.net.TcpConnection;
import io.herald.model.noderules.NodeRulesAddress;
import io.herald.model.nodes.NodeView;
import io.herald.model.plan.AddressMap;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the decisions of the {@link PodLedger} to this node's kernel. It loads the nftables rules
 * that skip pods and hold packets, sends the ledger's probes, and starts its sweeps of conntrack.
 * Each sweep runs on a thread of its own, so that a long one delays neither the skipping of a dead
 * pod nor a targeted sweep.
 *
 * <p>Not thread-safe. In each round, the caller calls {@link #decide}, {@link #loadDetours}, {@link
 * #loadHolds} and {@link #cleanConntrack}, in that order.
 */
public final class PodRules {
  private static final Logger log = LoggerFactory.getLogger(PodRules.class);

  /** A sweep that has been started, and the time at which it finishes. */
  private record RunningSweep(Sweep sweep, CompletableFuture<Long> finishedAt) {}

  private final String node;
  private final boolean skips;
  private final Duration silentNodeTimeout;
  private final SilentPodDetector silentPods;
  private final PodKernel kernel;
  private final SynProbes<ServicePod> probes;
  private final Executor sweeper;
  private final List<RunningSweep> running = new ArrayList<>();
  private final ResetLog resets = new ResetLog();
  private SweepSchedule schedule = new SweepSchedule();
  private PodLedger ledger;
  private PodDecisions decisions;
  private Optional<IOException> sweepFailure = Optional.empty();
  private Set<String> deadNodes = Set.of();
  private boolean detoursLoaded;
  private long sweeps;
  private Runnable onChange = () -> {};

  /**
   * Creates an instance, which has loaded no rules yet.
   *
   * @param skips whether the pods of dead nodes are skipped and reset
   * @param silentNodeTimeout how long a node must be dead before the connections to its pods are
   *     reset. Zero turns off passing packets between nodes, so packets are not held either,
   *     because their connections could not continue
   * @param sweeper runs the sweeps, and must be able to run two at once
   */
  public PodRules(
      String node,
      boolean skips,
      Duration silentNodeTimeout,
      PodKernel kernel,
      SilentPodDetector silentPods,
      Executor sweeper) {
    this.node = node;
    this.skips = skips;
    this.silentNodeTimeout = silentNodeTimeout;
    this.silentPods = silentPods;
    this.kernel = kernel;
    this.sweeper = sweeper;
    ledger = new PodLedger(node, skips, silentNodeTimeout, schedule);
    decisions = ledger.decide(Set.of(), 0);
    probes = new SynProbes<>(kernel, this::recordProbe);
  }

  /**
   * Sets the listener that is called, on any thread, when another round is needed. The listener
   * must not block.
   */
  public void listen(Runnable listener) {
    onChange = listener;
    silentPods.listen(listener);
  }

  /**
   * Updates the ledger, and decides the treatment of each pod.
   *
   * @param table the announced addresses, or empty if the table cannot be trusted. The ledger then
   *     is cleared, because its pods would otherwise seem to have left their Services
   * @param declaredDeadAt for each dead node, the time since which it has been declared dead
   * @param boots identifies the present boot of each node's kernel, with 0 if it is unknown
   */
  public void decide(
      Optional<AddressMap<NodeRulesAddress>> table,
      List<Link> links,
      Map<String, Long> declaredDeadAt,
      NodeView nodes,
      Map<String, Long> boots) {
    long now = kernel.now();
    deadNodes = skips ? declaredDeadAt.keySet() : Set.of();
    silentPods.update(table.orElse(AddressMap.empty()), links, deadNodes);
    if (table.isPresent() && (skips || !silentNodeTimeout.isZero())) {
      running.stream()
          .filter(each -> each.finishedAt().isDone())
          .toList()
          .forEach(each -> recordSweep(each, now));
      silentPods.takeVisitedAddresses().forEach(address -> schedule.recordClient(address, now));
      ledger.update(table.get(), declaredDeadAt, nodes, boots, now);
    } else {
      running.clear();
      sweepFailure = Optional.empty();
      schedule = new SweepSchedule();
      ledger = new PodLedger(node, skips, silentNodeTimeout, schedule);
    }
    decisions = ledger.decide(silentPods.skipped(), now);
  }

  private void recordSweep(RunningSweep finished, long now) {
    running.remove(finished);
    Sweep sweep = finished.sweep();
    sweep.resets().forEach((reset, connections) -> resets.record(reset, connections, now));
    try {
      schedule.recordSuccess(sweep, finished.finishedAt().join());
      ledger.recordSweep(sweep, now);
      sweepFailure = Optional.empty();
    } catch (CompletionException e) {
      schedule.recordFailure(sweep, now);
      sweepFailure = Optional.of(new IOException(e.getCause().getMessage(), e.getCause()));
    }
  }

  private void recordProbe(ServicePod pod, ProbeReply reply) {
    ledger.recordProbe(pod, reply, kernel.now());
  }

  public void loadDetours() throws IOException, InterruptedException {
    detoursLoaded = false;
    boolean replaced = kernel.loadDetours(decisions.detours());
    detoursLoaded = true;
    if (replaced && !skippedPods().isEmpty()) {
      schedule.repeatDeletions();
      log.atInfo()
          .addKeyValue("nodes", deadNodes)
          .addKeyValue("ports", decisions.detours().size())
          .log("skipping the pods of dead nodes");
    }
  }

  public void loadHolds() throws IOException, InterruptedException {
    kernel.loadHolds(silentNodeTimeout.isZero() ? Set.of() : decisions.held());
  }

  /**
   * Starts the sweeps that are due, and checks the pods that may have ended.
   *
   * @throws IOException if conntrack cannot be read, or if the last sweep has failed
   */
  public void cleanConntrack() throws IOException {
    long now = kernel.now();
    resets.endPeriodIfDue(now);
    if (sweepDueIn(now) <= 0) {
      schedule.start(decisions.deletions(), now).forEach(targets -> startSweep(targets, now));
    }
    probes.collect();
    List<Check> checks = new ArrayList<>(ledger.startChecks(now));
    checks.addAll(silentNodeTimeout.isZero() ? List.of() : decisions.probes().values());
    for (Check check : checks) {
      check.probePort().ifPresent(port -> probes.sendWithAck(check.pod(), check.pod().pod(), port));
    }
    lookUpConnections(checks, now);
    // Start the next round at once if the results call for a sweep.
    if (checks.stream().anyMatch(check -> !check.connections().isEmpty())
        && !decisions
            .deletions()
            .containsAll(ledger.decide(silentPods.skipped(), now).deletions())) {
      onChange.run();
    }
    if (sweepFailure.isPresent()) {
      throw sweepFailure.get();
    }
  }

  /**
   * Looks up the connections that the checks name, and deletes the ones that the ledger gives up.
   */
  private void lookUpConnections(List<Check> checks, long now) throws IOException {
    Map<TcpConnection, Flow> flows =
        kernel.find(checks.stream().flatMap(check -> check.connections().stream()).toList());
    Map<Reset, List<Flow>> stalled = new HashMap<>();
    checks.forEach(check -> stalled.putAll(ledger.recordLookup(check, flows, now)));
    kernel.delete(stalled.values().stream().flatMap(List::stream).map(Flow::connection).toList());
    stalled.forEach(
        (reset, deleted) -> {
          int connections = (int) deleted.stream().filter(Flow::answered).count();
          if (connections > 0) {
            resets.record(reset, connections, now);
          }
        });
  }

  /**
   * Returns the nanoseconds until a sweep may start. None starts before the detours are loaded,
   * because kube-proxy could otherwise choose a dead pod again.
   */
  private long sweepDueIn(long now) {
    return detoursLoaded ? schedule.dueIn(decisions.deletions(), now) : Long.MAX_VALUE;
  }

  private void startSweep(Set<IpAddress> targets, long now) {
    Sweep sweep = ledger.newSweep(targets, decisions, now);
    sweeps += sweep.filter().isEmpty() ? 1 : 0;
    var result = new CompletableFuture<Long>();
    running.add(new RunningSweep(sweep, result));
    sweeper.execute(
        () -> {
          try {
            int count = kernel.sweep(sweep.filter(), sweep::visit);
            log.atDebug()
                .addKeyValue("pods", targets.size())
                .addKeyValue("deleted", count)
                .log("swept conntrack");
            result.complete(kernel.now());
          } catch (Throwable e) {
            result.completeExceptionally(e);
          }
          onChange.run();
        });
  }

  /** Returns the nanoseconds until the next round is needed, or {@code Long.MAX_VALUE}. */
  public long nextRoundIn(long now) {
    return Math.min(ledger.nextUpdateIn(now), sweepDueIn(now));
  }

  /** Returns, for each Service address, the pods on dead nodes that get no new connections. */
  public Map<IpAddress, Set<IpAddress>> skippedPods() {
    Map<IpAddress, Set<IpAddress>> skipped = new HashMap<>();
    for (Detour detour : detoursLoaded ? decisions.detours() : List.<Detour>of()) {
      detour.skipped().stream()
          .filter(pod -> deadNodes.contains(pod.node()))
          .forEach(
              pod ->
                  skipped
                      .computeIfAbsent(detour.address(), unused -> new HashSet<>())
                      .add(pod.address()));
    }
    return skipped;
  }

  /** Returns how often this speaker has read the whole conntrack table for the ledger. */
  public long sweeps() {
    return sweeps;
  }

  /** Deletes the nftables tables, and stops the detector of silent pods. */
  public void remove() throws IOException, InterruptedException {
    kernel.loadDetours(List.of());
    kernel.loadHolds(Set.of());
    silentPods.stopAndDelete();
  }
}
