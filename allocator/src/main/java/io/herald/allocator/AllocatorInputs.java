package io.herald.allocator;

import io.herald.allocator.observation.SpeakerWatch;
import io.herald.allocator.routing.RoutingActor;
import io.herald.dynamicpools.tracking.PoolReport;
import io.herald.model.net.MacAddress;
import io.herald.model.nodes.NodeView;
import io.herald.model.plan.Plan;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.placement.history.LocalTraffic;
import io.herald.placement.history.ObservedNodes;
import io.herald.placement.plan.PlannerInput.SpeakerRoster;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The latest information that the {@link AllocatorCore} has received about the Kubernetes objects,
 * the speakers, the nodes' health and the BGP routers. Each allocation pass starts from it. Not
 * thread-safe.
 */
final class AllocatorInputs {

  private static final Logger log = LoggerFactory.getLogger(AllocatorInputs.class);

  /** How soon an allocation pass has to follow a change of the nodes' health. */
  enum Urgency {
    NO_PASS,
    THROTTLED_PASS,
    /**
     * A pass must run at once, without throttling, because a node has started or stopped failing a
     * health check. Clients of a failing node lose requests until the plan changes.
     */
    IMMEDIATE_PASS
  }

  private final LongSupplier nanoTime;
  private final LocalTraffic localTraffic = new LocalTraffic();
  private final ObservedNodes observedNodes = new ObservedNodes();
  private Optional<ClusterSnapshot> snapshot = Optional.empty();
  private Map<String, SpeakerReport> speakers = Map.of();
  private SpeakerWatch.Speakers live = SpeakerWatch.Speakers.NONE;
  private RoutingActor.State routing = RoutingActor.State.NONE;
  private NodeView view;
  private Map<String, PoolReport> poolReports = Map.of();
  private boolean apiReachable;

  AllocatorInputs(LongSupplier nanoTime, NodeView view) {
    this.nanoTime = nanoTime;
    this.view = view;
  }

  /**
   * Stores a new snapshot of the Kubernetes objects, and returns the health checks that the caller
   * must start. Each check asks a node's kube-proxy whether it already sends traffic to a pod that
   * has just become ready on that node.
   */
  Collection<LocalTraffic.ProxyCheck> updateSnapshot(ClusterSnapshot next) {
    snapshot = Optional.of(next);
    return localTraffic.update(next, speakers, nanoTime.getAsLong());
  }

  /** Records whether the API server answers, and returns whether that has changed. */
  boolean updateApiReachable(boolean reachable) {
    if (reachable == apiReachable) {
      return false;
    }
    apiReachable = reachable;
    log.info(
        reachable
            ? "API server answers"
            : "API server does not answer: continuing with the last known state");
    return true;
  }

  /**
   * Records a kube-proxy's answer to whether it sends a Service's traffic to a new local pod.
   * Returns false if the kube-proxy has to be asked again.
   */
  boolean recordProxyAnswer(LocalTraffic.ProxyCheck check, boolean serves) {
    return localTraffic.recordAnswer(check, serves, nanoTime.getAsLong());
  }

  void updateSpeakers(SpeakerWatch.Speakers next) {
    if (!next.missingSpeakers().keySet().equals(missingSpeakers())) {
      log.atInfo()
          .addKeyValue("nodes", next.missingSpeakers().keySet())
          .log("unreachable speakers keep their addresses until a standby takes over");
    }
    speakers = Map.copyOf(next.reports());
    live = next;
  }

  Urgency updateNodes(NodeView next) {
    NodeView before = view;
    view = next;
    if (!next.failures().equals(before.failures())) {
      return Urgency.IMMEDIATE_PASS;
    }
    boolean unchanged =
        live.missingOnLiveNodes(next).equals(live.missingOnLiveNodes(before))
            && next.down().equals(before.down())
            && next.failedNodes().equals(before.failedNodes());
    return unchanged ? Urgency.NO_PASS : Urgency.THROTTLED_PASS;
  }

  /**
   * Stores the state of BGP, and returns whether the nodes' routers or their sessions have changed.
   */
  boolean updateRouting(RoutingActor.State next) {
    boolean changed = !next.routers().equals(routing.routers());
    routing = next;
    return changed;
  }

  /**
   * Returns the API server's snapshot with what Herald has observed itself. Nodes get their
   * interfaces and failed health checks, and new pods are left out until their node's kube-proxy
   * sends traffic to them.
   */
  ClusterSnapshot addObservations(ClusterSnapshot read, Plan plan) {
    long now = nanoTime.getAsLong();
    // ObservedNodes comes first, because it would take LocalTraffic's edits for changes that a
    // proxy can miss.
    ClusterSnapshot observed =
        observedNodes.addTo(read, live.links(), view.failures(), speakers.values(), now);
    return localTraffic.withoutUnverified(observed, plan);
  }

  /**
   * Returns the latest snapshot of the Kubernetes objects; empty until they have first been listed.
   */
  Optional<ClusterSnapshot> snapshot() {
    return snapshot;
  }

  boolean isApiReachable() {
    return apiReachable;
  }

  boolean isConfigured() {
    return snapshot.flatMap(ClusterSnapshot::configuration).isPresent();
  }

  void updatePoolReports(Map<String, PoolReport> next) {
    poolReports = next;
  }

  Collection<PoolReport> poolReports() {
    return poolReports.values();
  }

  NodeView view() {
    return view;
  }

  RoutingActor.State routing() {
    return routing;
  }

  Map<String, SpeakerReport> speakers() {
    return speakers;
  }

  Map<String, SpeakerReport> speakersIncludingMissing() {
    Map<String, SpeakerReport> all = new HashMap<>(live.missingSpeakers());
    all.putAll(speakers);
    return all;
  }

  Set<String> missingSpeakers() {
    return live.missingSpeakers().keySet();
  }

  /** Returns the state of all speakers, given the nodes that have a speaker's pod. */
  SpeakerRoster roster(Set<String> expected) {
    return new SpeakerRoster(
        List.copyOf(speakers.values()),
        expected,
        missingSpeakers(),
        live.missingOnLiveNodes(view),
        view.silentNodes(),
        view.failedNodes());
  }

  boolean haveAllReported() {
    return live.allReported();
  }

  boolean isSpeaker(MacAddress mac) {
    return speakers.values().stream()
        .flatMap(report -> report.links().stream())
        .anyMatch(link -> link.macs().anyMatch(mac::equals));
  }
}
