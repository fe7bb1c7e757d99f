package io.herald.speaker.simulation.week;

import static io.herald.speaker.simulation.VirtualTime.MS;

import com.google.gson.JsonObject;
import io.herald.configuration.ActiveConfiguration;
import io.herald.kubernetes.watch.StoredCluster;
import io.herald.model.api.EventReason;
import io.herald.model.meta.ObjectRef;
import io.herald.model.net.IpAddress;
import io.herald.model.nodes.HeartbeatStatus;
import io.herald.model.nodes.NodeStatus;
import io.herald.model.nodes.NodeView;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Plan;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceKey;
import io.herald.placement.history.BriefSilences;
import io.herald.placement.history.LocalTraffic;
import io.herald.placement.history.ObservedNodes;
import io.herald.placement.incremental.PassCheck;
import io.herald.placement.owners.PlacementResult;
import io.herald.placement.owners.PlacementSettings;
import io.herald.placement.plan.PlacementStart;
import io.herald.placement.plan.Planner;
import io.herald.placement.plan.PlannerInput;
import io.herald.placement.plan.PlannerInput.SpeakerRoster;
import io.herald.speaker.simulation.week.Host.Presence;
import io.herald.speaker.simulation.week.LoadBalancer.Traffic;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Assertions;

/**
 * One allocator, from its election until its speaker stops. It connects the real reader of
 * Kubernetes objects, the histories such as {@link LocalTraffic}, and {@link Planner} as the
 * allocator's actor does.
 */
final class Allocator {
  static final long PROXY_POLL_INTERVAL = 100 * MS;
  private static final long RESYNC_INTERVAL = 5000 * MS;
  private static final PlacementSettings SETTINGS =
      new PlacementSettings(false, false, PlacementSettings.DEFAULT_MAX_CANDIDATES, "");

  private final Cluster cluster;
  private final Planner planner;
  private final long term;
  private final PlacementStart placementStart = new PlacementStart();
  private final LocalTraffic localTraffic = new LocalTraffic();
  private final ObservedNodes observedNodes = new ObservedNodes();
  private final BriefSilences briefSilences = new BriefSilences();
  private final StoredCluster store = new StoredCluster();
  private final ActiveConfiguration configuration =
      new ActiveConfiguration(new ObjectRef("v1", "ConfigMap", "herald", "config", ""), () -> 0);
  private final Lag nodeWatch;
  private final Lag serviceWatch;
  private final Lag sliceWatch;
  private final PassCheck check = new PassCheck(Assertions::fail);
  private int passes;
  private ClusterSnapshot snapshot;
  private boolean storeChanged;
  private boolean passRequested;
  private boolean laterPassRequested;

  Allocator(Cluster cluster, long term, Plan inherited, boolean founder) {
    this.cluster = cluster;
    nodeWatch = new Lag(cluster, cluster.watchLag);
    serviceWatch = new Lag(cluster, cluster.watchLag);
    sliceWatch = new Lag(cluster, cluster.watchLag);
    this.term = term;
    planner = new Planner(inherited, founder, SETTINGS, new Random(term), check);
  }

  /** Lists all objects, and starts the periodic passes. */
  void start() {
    Manifests.CONFIGURATION.forEach(this::put);
    cluster.hosts.forEach(host -> put(Manifests.node(host)));
    for (LoadBalancer service : cluster.services) {
      put(Manifests.service(service));
      put(Manifests.slice(service, true));
      put(Manifests.slice(service, false));
    }
    later(RESYNC_INTERVAL, this::resync);
    later(
        cluster.gossipLag * MS + PlacementStart.WAIT.toNanos(),
        () -> {
          placementStart.endWait();
          requestPass();
        });
  }

  boolean plans() {
    return placementStart.hasStarted();
  }

  void nodeChanged(Host host) {
    watch(nodeWatch, Manifests.node(host));
  }

  void serviceChanged(LoadBalancer service) {
    watch(serviceWatch, Manifests.service(service));
  }

  void sliceChanged(LoadBalancer service, boolean hasPorts) {
    watch(sliceWatch, Manifests.slice(service, hasPorts));
  }

  private void watch(Lag watch, JsonObject object) {
    watch.send(() -> put(object));
  }

  private void put(JsonObject object) {
    store.put(object, false);
    storeChanged = true;
    requestPass();
  }

  /** Schedules a planning pass, which also handles all changes that arrive before it runs. */
  void requestPass() {
    if (!passRequested) {
      passRequested = true;
      later(cluster.millis(1, 20), this::pass);
    }
  }

  private void resync() {
    later(RESYNC_INTERVAL, this::resync);
    requestPass();
  }

  private void later(long delay, Runnable action) {
    cluster.after(
        delay,
        () -> {
          if (cluster.election.allocator().orElse(null) == this) {
            cluster.election.leader().whenConnected(action);
          }
        });
  }

  private void pass() {
    passRequested = false;
    Map<String, SpeakerReport> speakers = reports(Presence.REACHABLE, Presence.BRIEFLY_UNREACHABLE);
    if (storeChanged) {
      storeChanged = false;
      snapshot = store.snapshot(configuration, () -> {});
      localTraffic.update(snapshot, speakers, cluster.now).forEach(this::checkProxy);
    }
    boolean complete =
        cluster.speakers().stream().allMatch(host -> speakers.containsKey(host.name))
            && (!planner.hasNoPlanYet() || speakers.size() >= snapshot.nodes().size());
    if (placementStart.tryStart(speakers.size(), complete, false)) {
      place(List.copyOf(speakers.values()));
    }
  }

  private void place(List<SpeakerReport> speakers) {
    Map<ServiceKey, List<IpAddress>> addresses = new HashMap<>();
    snapshot.services().forEach((key, service) -> addresses.put(key, service.ingress()));
    SpeakerRoster roster =
        new SpeakerRoster(
            speakers,
            snapshot.nodes().keySet(),
            reports(Presence.TIMED_OUT, Presence.DEPARTED).keySet(),
            List.copyOf(reports(Presence.DEPARTED).values()),
            cluster.hosts.stream()
                .filter(host -> host.silent)
                .map(host -> host.name)
                .collect(Collectors.toSet()));
    // Every third pass is held against a full one. The others build on small passes.
    check.setDue(++passes % 3 == 0);
    Plan before = planner.plan();
    Planner.Planned planned =
        planner.place(
            new PlannerInput(
                observe(speakers, before),
                addresses,
                roster,
                cluster.lan.claimsNewerThan(before),
                Set.of(),
                List.of(),
                term,
                cluster.now));
    if (planned.changed()) {
      recordMoves(before, planned.result());
      cluster.election.publish(planner.plan());
    }
  }

  private ClusterSnapshot observe(List<SpeakerReport> speakers, Plan plan) {
    Host self = cluster.election.leader();
    ClusterSnapshot observed =
        briefSilences.addTo(
            observedNodes.addTo(snapshot, Map.of(), Map.of(), speakers, cluster.now),
            plan,
            viewOf(self),
            self.name,
            cluster.now);
    if (briefSilences.toleratesAny() && !laterPassRequested) {
      laterPassRequested = true;
      later(
          1000 * MS,
          () -> {
            laterPassRequested = false;
            requestPass();
          });
    }
    return localTraffic.withoutUnverified(observed, plan);
  }

  /** A node that was cut off has seen all others go down and return. */
  private NodeView viewOf(Host self) {
    Map<String, NodeView.Entry> entries = new HashMap<>();
    for (Host host : cluster.hosts) {
      if (host != self) {
        NodeStatus status = host.silent ? NodeStatus.NODE_DOWN : NodeStatus.UP;
        long since = Math.max(host.statusSince, self.statusSince);
        entries.put(
            host.name,
            new NodeView.Entry(status, since, HeartbeatStatus.UNKNOWN, false, false, host.ip));
      }
    }
    return new NodeView(entries, entries.keySet(), Map.of());
  }

  private void checkProxy(LocalTraffic.ProxyCheck check) {
    boolean serves =
        cluster.hosts.stream()
            .filter(host -> host.powered && !host.cutOff && !host.proxyStopped)
            .filter(host -> host.name.equals(check.node()))
            .flatMap(host -> host.proxy.entrySet().stream())
            .anyMatch(
                rules ->
                    rules.getKey().name.equals(check.service().name()) && rules.getValue().ready());
    if (localTraffic.recordAnswer(check, serves, cluster.now)) {
      requestPass();
    } else {
      later(PROXY_POLL_INTERVAL, () -> checkProxy(check));
    }
  }

  private Map<String, SpeakerReport> reports(Presence... wanted) {
    Map<String, SpeakerReport> reports = new TreeMap<>();
    for (Host host : cluster.hosts) {
      if (List.of(wanted).contains(host.presence)) {
        boolean unreachable = host.presence == Presence.BRIEFLY_UNREACHABLE;
        reports.put(host.name, unreachable ? host.report.thatIsUnreachable() : host.report);
      }
    }
    return reports;
  }

  private void recordMoves(Plan before, PlacementResult result) {
    for (Assignment next : planner.plan().assignments().values()) {
      IpAddress address = next.address();
      Optional<String> owner = next.owner().map(Candidate::node);
      if (!before
          .assignment(address)
          .flatMap(Assignment::owner)
          .map(Candidate::node)
          .equals(owner)) {
        cluster.note(
            "planner",
            address + " -> " + owner.orElse("nobody") + ": " + result.explanations().get(address));
        owner.ifPresent(
            node -> cluster.lan.decided(address, node, next.epoch(), decision(next, result)));
      }
    }
  }

  private Decision decision(Assignment planned, PlacementResult result) {
    Map<String, Set<Traffic>> served = new HashMap<>();
    for (ServiceKey key : planned.services()) {
      Service service = snapshot.services().get(key);
      Set<Traffic> traffic = EnumSet.noneOf(Traffic.class);
      service
          .exposure()
          .ports()
          .values()
          .forEach(port -> traffic.add(Traffic.valueOf(port.protocol())));
      if (service.clientAffinity()) {
        traffic.add(Traffic.SESSION);
      }
      served.put(key.name(), traffic);
    }

    boolean warned =
        result.events().stream()
            .filter(event -> event.reason().equals(EventReason.MOVE_DISTURBS_CLIENTS.label()))
            .anyMatch(event -> event.message().contains(planned.address().toString()));
    return new Decision(served, planned.unready(), warned);
  }
}
