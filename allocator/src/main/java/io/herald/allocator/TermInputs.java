package io.herald.allocator;

import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import io.herald.actors.replication.Members;
import io.herald.allocator.allocation.MultiAddressGate;
import io.herald.allocator.observation.LocalTraffic;
import io.herald.allocator.observation.ObservedNodes;
import io.herald.allocator.observation.SpeakerWatch;
import io.herald.allocator.routing.RoutingTerm;
import io.herald.dynamicpools.tracking.PoolReport;
import io.herald.model.net.MacAddress;
import io.herald.model.nodes.NodeView;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.ClusterSnapshot;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The latest state of the cluster, the speakers and the routers that one term has seen. */
final class TermInputs {

  private static final Logger log = LoggerFactory.getLogger(TermInputs.class);

  /** What a change of the nodes' health requires. */
  enum Urgency {
    NO_PASS,
    THROTTLED_PASS,
    /**
     * A node has started or stopped failing a check. Clients lose requests until the plan changes.
     */
    IMMEDIATE_PASS
  }

  private final Cluster cluster;
  private final LocalTraffic localTraffic = new LocalTraffic();
  private final ObservedNodes observedNodes = new ObservedNodes();
  private Optional<ClusterSnapshot> snapshot = Optional.empty();
  private Map<String, SpeakerReport> speakers = Map.of();
  private SpeakerWatch.Live live = SpeakerWatch.Live.NONE;
  private RoutingTerm.State routing = RoutingTerm.State.NONE;
  private NodeView view;
  private Map<String, PoolReport> poolReports = Map.of();
  private boolean apiReachable;

  TermInputs(Cluster cluster, NodeView view) {
    this.cluster = cluster;
    this.view = view;
  }

  /** Returns the kube-proxies that have to be asked about new pods. */
  Collection<LocalTraffic.ProxyCheck> updateSnapshot(ClusterSnapshot next) {
    snapshot = Optional.of(next);
    return localTraffic.update(next, speakers, System.nanoTime());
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

  /** Returns whether the check is over. */
  boolean recordProxyAnswer(LocalTraffic.ProxyCheck check, boolean serves) {
    return localTraffic.answered(check, serves, System.nanoTime());
  }

  void updateSpeakers(SpeakerWatch.Live next) {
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
            && next.down().equals(before.down());
    return unchanged ? Urgency.NO_PASS : Urgency.THROTTLED_PASS;
  }

  /** Returns whether the routers or their sessions have changed. */
  boolean updateRouting(RoutingTerm.State next) {
    boolean changed = !next.routers().equals(routing.routers());
    routing = next;
    return changed;
  }

  /** Corrects the API server's picture with what the speakers and kube-proxies have shown. */
  ClusterSnapshot addObservations(ClusterSnapshot read) {
    return observedNodes.addTo(
        localTraffic.withoutUnverified(read), live.links(), view.failures(), speakers.values());
  }

  /** Empty until the term's watch has read the cluster. */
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

  RoutingTerm.State routing() {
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

  List<SpeakerReport> missingOnLiveNodes() {
    return live.missingOnLiveNodes(view);
  }

  boolean haveAllReported() {
    return live.allReported();
  }

  boolean isSpeaker(MacAddress mac) {
    return speakers.values().stream()
        .flatMap(report -> report.links().stream())
        .anyMatch(link -> link.macs().anyMatch(mac::equals));
  }

  /**
   * Returns whether a Service may have several addresses of one IP family. That depends on how many
   * cluster members run a release that supports such Services.
   */
  MultiAddressGate multiAddressGate() {
    List<Member> members =
        Members.byAge(cluster.state()).stream()
            .filter(member -> member.status().equals(MemberStatus.up()))
            .toList();
    return MultiAddressGate.with(
        members.size(),
        members.stream().filter(member -> member.hasRole(MultiAddressGate.ROLE)).count());
  }
}
