package io.herald.speaker.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.actors.replication.ClusterState;
import io.herald.allocator.AllocatorStatus;
import io.herald.allocator.allocation.Occupant;
import io.herald.allocator.allocation.PoolUsage;
import io.herald.allocator.explain.LastDecision;
import io.herald.announcer.arpndp.AddressStats;
import io.herald.announcer.takeover.AnnouncedAddress;
import io.herald.announcer.wire.LinkStats;
import io.herald.announcer.wire.WireProblem;
import io.herald.health.heartbeat.ClusterIdentity;
import io.herald.health.heartbeat.HeartbeatStats;
import io.herald.health.heartbeat.PeerStatus;
import io.herald.health.heartbeat.PeerView;
import io.herald.health.heartbeat.Rejection;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.config.NetworkState;
import io.herald.model.meta.ObjectRef;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.nodes.NodeView;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Claim;
import io.herald.model.plan.LinkSelection;
import io.herald.model.plan.MemberId;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.NodeFailure;
import io.herald.model.snapshot.ServiceKey;
import io.herald.placement.owners.Unannounced;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Tests each collector against its data source, through the text that a scraper sees. */
class CollectorsTest {
  private static final IpAddress ONE = IpAddress.parse("192.0.2.1");
  private static final IpAddress SIX = IpAddress.parse("2001:db8::1");
  private static final MacAddress OTHER_HOST = MacAddress.parse("02:00:00:00:00:99");
  private static final ServiceKey WEB = new ServiceKey("default", "web");
  private static final ServiceKey DNS = new ServiceKey("kube-system", "dns");

  private final PrometheusRegistry registry = new PrometheusRegistry();
  private final Registrar registrar = new Registrar(registry);
  private final AtomicLong nanoTime = new AtomicLong();
  private final SpeakerState speakerState = new SpeakerState(new ClusterState(), nanoTime::get);
  private final Map<IpAddress, AnnouncedAddress> wire = new HashMap<>();

  private Scrape scrape() {
    return Scrape.of(new String(Exposition.text(registry.scrape()), StandardCharsets.UTF_8));
  }

  @Test
  void nodeCheckFailed_hasASeriesUntilTheNodePasses() {
    AnnouncementMetrics.register(registrar, speakerState, "node-1");
    speakerState
        .cluster()
        .updateNodes(
            new NodeView(
                Map.of(), Set.of(), Map.of("node-2", NodeFailure.of(NodeFailure.Check.KUBELET))));
    assertThat(scrape().of(Catalogue.NODE_CHECK_FAILED))
        .containsExactly(Map.entry("{check=\"kubelet\",failed_node=\"node-2\"}", 1.0));

    speakerState.cluster().updateNodes(NodeView.EMPTY);
    assertThat(scrape().of(Catalogue.NODE_CHECK_FAILED)).isEmpty();
  }

  // ---- allocator

  @Test
  void allocator_onAnotherNode_exportsOnlyThatItIsNotTheHolder() {
    AllocatorMetrics.register(registrar, speakerState::allocator, speakerState.trend());

    assertThat(scrape().series())
        .containsOnly(
            Map.entry("herald_allocator_holding", 0.0), Map.entry("herald_allocator_waiting", 0.0));
  }

  @Test
  void allocator_holdingTheLease_exportsPoolsConfigurationAndTerm() {
    AllocatorMetrics.register(registrar, speakerState::allocator, speakerState.trend());
    speakerState.allocator(holding(List.of(new PoolUsage("lan", 2, 1, 9, 255, NetworkState.NONE))));

    Scrape scrape = scrape();

    assertThat(scrape.series())
        .containsEntry("herald_allocator_holding", 1.0)
        .containsEntry("herald_allocator_waiting", 0.0)
        .containsEntry("herald_allocator_term", 7.0)
        .containsEntry("herald_api_reachable", 1.0)
        .containsEntry("metallb_allocator_addresses_total{pool=\"lan\"}", 267.0)
        .containsEntry("metallb_allocator_addresses_in_use_total{pool=\"lan\"}", 3.0)
        .containsEntry("metallb_allocator_ipv4_addresses_total{pool=\"lan\"}", 11.0)
        .containsEntry("metallb_allocator_ipv4_addresses_in_use_total{pool=\"lan\"}", 2.0)
        .containsEntry("metallb_allocator_ipv6_addresses_total{pool=\"lan\"}", 256.0)
        .containsEntry("metallb_allocator_ipv6_addresses_in_use_total{pool=\"lan\"}", 1.0)
        .containsEntry("metallb_k8s_client_config_loaded_bool", 1.0)
        .containsEntry("metallb_k8s_client_config_stale_bool", 1.0)
        .containsEntry("herald_configuration_problems", 1.0)
        .containsEntry("herald_allocator_services_without_address", 1.0)
        .containsEntry("herald_allocator_addresses_without_node{reason=\"NoEligibleNode\"}", 1.0)
        .containsEntry("herald_allocator_addresses_without_node{reason=\"NoEndpoints\"}", 0.0);
    assertThat(scrape.of(Catalogue.QUARANTINED))
        .containsExactly(Map.entry("{ip=\"192.0.2.1\",mac=\"02:00:00:00:00:99\"}", 1.0));
    assertThat(scrape.types())
        .containsEntry("metallb_allocator_addresses_total", "gauge")
        .containsEntry("metallb_allocator_ipv6_addresses_in_use_total", "gauge");
  }

  @Test
  void allocator_poolRemovedAndLeaseLost_seriesAreRemoved() {
    AllocatorMetrics.register(registrar, speakerState::allocator, speakerState.trend());
    speakerState.allocator(holding(List.of(new PoolUsage("lan", 2, 1, 9, 255, NetworkState.NONE))));
    assertThat(scrape().of(Catalogue.POOL_ADDRESSES)).hasSize(1);

    speakerState.allocator(holding(List.of()));
    assertThat(scrape().of(Catalogue.POOL_ADDRESSES)).isEmpty();
    speakerState.allocator(AllocatorStatus.ELSEWHERE);
    assertThat(scrape().of(Catalogue.CONFIG_LOADED)).isEmpty();
  }

  private static AllocatorStatus holding(List<PoolUsage> pools) {
    ObjectRef object = new ObjectRef("metallb.io/v1beta1", "IPAddressPool", "herald", "lan", "");
    return new AllocatorStatus(
        true,
        true,
        true,
        7,
        true,
        true,
        Plan.EMPTY,
        List.of(new ConfigurationProblem(object, "spec.addresses[0]", "is no range", "write one")),
        Map.of(WEB, "no pool has a free address"),
        Map.of(ONE, new Unannounced(Unannounced.Cause.NO_ELIGIBLE_NODE, "no node is eligible")),
        pools,
        Map.of(ONE, new Occupant(OTHER_HOST, Optional.empty())),
        Map.of(),
        0.1,
        0,
        LastDecision.NONE);
  }

  @Test
  void pools_full_exportZeroSecondsToExhaustionUntilThePoolIsRemoved() {
    AllocatorMetrics.register(registrar, speakerState::allocator, speakerState.trend());
    speakerState.allocator(holding(List.of(new PoolUsage("full", 4, 0, 0, 0, NetworkState.NONE))));
    assertThat(scrape().series())
        .containsEntry("herald_pool_exhaustion_seconds{pool=\"full\"}", 0.0);

    speakerState.allocator(holding(List.of(new PoolUsage("free", 4, 0, 9, 0, NetworkState.NONE))));
    assertThat(scrape().of(Catalogue.EXHAUSTION)).isEmpty();
  }

  // ---- announcing

  @Test
  void answerers_otherHostClaimsTheAddress_areTwoUntilItIsNoLongerAnnounced() {
    AnnouncementMetrics.register(registrar, speakerState, "node-1");
    announce(new Claim(ONE, "node-1", 3, false), WEB);
    assertThat(scrape().series()).containsEntry("herald_address_answerers{ip=\"192.0.2.1\"}", 1.0);

    speakerState.conflictDetected(ONE, OTHER_HOST);
    speakerState.conflictDetected(ONE, OTHER_HOST);
    assertThat(scrape().series())
        .containsEntry("herald_address_answerers{ip=\"192.0.2.1\"}", 2.0)
        .containsEntry("herald_address_conflict{ip=\"192.0.2.1\",mac=\"02:00:00:00:00:99\"}", 1.0);

    speakerState.stopped(ONE);
    wire.clear();
    assertThat(scrape().of(Catalogue.ANSWERERS)).isEmpty();
    assertThat(scrape().of(Catalogue.CONFLICT)).isEmpty();
    announce(new Claim(ONE, "node-1", 3, false), WEB);
    assertThat(scrape().series()).containsEntry("herald_address_answerers{ip=\"192.0.2.1\"}", 1.0);
  }

  /** {@code doctor} reads both the metric and the list of problems. */
  @Test
  void conflict_senderWasASpeakerAndHasLeft_isReportedOnlyIfItSendsAgain() {
    AnnouncementMetrics.register(registrar, speakerState, "node-1");
    announce(new Claim(ONE, "node-1", 3, false), WEB);
    var links = List.of(new Link("eth0", 2, OTHER_HOST, true, true, List.of()));
    var report = new SpeakerReport("node-2", new MemberId("192.0.2.12:7946#1"), links, false);
    speakerState.cluster().updateSpeakers(Map.of("node-2", report));
    speakerState.conflictDetected(ONE, OTHER_HOST, true);
    assertThat(speakerState.conflicts("node-1")).isEmpty();
    assertThat(scrape().of(Catalogue.CONFLICT)).hasSize(1);

    speakerState.cluster().updateSpeakers(Map.of());
    assertThat(speakerState.conflicts("node-1")).isEmpty();
    assertThat(scrape().of(Catalogue.CONFLICT)).isEmpty();

    speakerState.conflictDetected(ONE, OTHER_HOST, false);
    assertThat(speakerState.conflicts("node-1")).hasSize(1);
    assertThat(scrape().of(Catalogue.CONFLICT)).hasSize(1);
  }

  @Test
  void takeoverSeconds_ownerLost_areMeasuredFromTheLoss() {
    AnnouncementMetrics.register(registrar, speakerState, "node-1");
    speakerState.cluster().updatePlan(plan(assignment(ONE, 3, WEB)));

    speakerState.tookOver(ONE);
    assertThat(scrape().series()).containsEntry("herald_takeover_seconds_count", 0.0);

    assignment(ONE, 3, WEB)
        .candidates()
        .forEach(candidate -> speakerState.nodeDown(candidate.node()));
    speakerState.tookOver(ONE);
    assertThat(scrape().series())
        .containsEntry("herald_takeover_seconds_count", 1.0)
        .containsEntry("herald_takeover_seconds_bucket{le=\"+Inf\"}", 1.0)
        .containsEntry("herald_takeover_seconds_bucket{le=\"10.0\"}", 1.0)
        .containsEntry("herald_takeovers_total", 2.0);
    assertThat(scrape().types()).containsEntry("herald_takeover_seconds", "histogram");
  }

  @Test
  void takeoverSeconds_nodeLostLongAgoAndBack_areNotObserved() {
    AnnouncementMetrics.register(registrar, speakerState, "node-1");
    speakerState.cluster().updatePlan(plan(assignment(ONE, 3, WEB)));
    speakerState.nodeDown("node-1");
    nanoTime.addAndGet(Duration.ofSeconds(31).toNanos());

    speakerState.tookOver(ONE);

    assertThat(scrape().series())
        .containsEntry("herald_takeover_seconds_count", 0.0)
        .containsEntry("herald_takeovers_total", 1.0);
  }

  @Test
  void announced_sharedAndDualStack_isOneSeriesForEachServiceAndAddress() {
    AnnouncementMetrics.register(registrar, speakerState, "node-1");
    speakerState.cluster().updatePlan(plan(assignment(ONE, 3, WEB, DNS), assignment(SIX, 4, WEB)));
    announce(new Claim(ONE, "node-1", 3, false), WEB, DNS);
    announce(new Claim(SIX, "node-1", 5, true), WEB);
    speakerState.tookOver(SIX);

    Scrape scrape = scrape();

    assertThat(scrape.of(Catalogue.ANNOUNCED))
        .containsOnly(
            Map.entry(announcedLabels("default/web", "192.0.2.1"), 1.0),
            Map.entry(announcedLabels("kube-system/dns", "192.0.2.1"), 1.0),
            Map.entry(announcedLabels("default/web", "2001:db8::1"), 1.0));
    assertThat(scrape.series())
        .containsEntry("herald_announcement_epoch{ip=\"192.0.2.1\"}", 3.0)
        .containsEntry("herald_announcement_epoch{ip=\"2001:db8::1\"}", 5.0)
        .containsEntry("herald_announcements_provisional", 1.0)
        .containsEntry("herald_takeovers_total", 1.0)
        .containsEntry("herald_plan_term", 2.0)
        .containsEntry("herald_plan_sequence", 9.0)
        .containsEntry("herald_plan_addresses", 2.0)
        .containsEntry("herald_speakers", 0.0);
  }

  /** The library sorts labels by name. */
  private static String announcedLabels(String service, String ip) {
    return "{ip=\"%s\",node=\"node-1\",protocol=\"layer2\",service=\"%s\"}".formatted(ip, service);
  }

  @Test
  void announced_serviceDeletedThenAddressWithdrawn_seriesAreRemoved() {
    AnnouncementMetrics.register(registrar, speakerState, "node-1");
    announce(new Claim(ONE, "node-1", 3, false), WEB, DNS);
    announce(new Claim(ONE, "node-1", 3, false), DNS);
    assertThat(scrape().of(Catalogue.ANNOUNCED))
        .containsOnlyKeys(announcedLabels("kube-system/dns", "192.0.2.1"));

    wire.remove(ONE);
    Scrape after = scrape();
    assertThat(after.of(Catalogue.ANNOUNCED)).isEmpty();
    assertThat(after.of(Catalogue.EPOCH)).isEmpty();
  }

  @Test
  void plan_olderOneArrives_isIgnored() {
    speakerState.cluster().updatePlan(plan(assignment(ONE, 3, WEB)));

    speakerState.cluster().updatePlan(Plan.of(new PlanVersion(2, 8), List.of(), List.of()));

    assertThat(speakerState.cluster().plan()).isEqualTo(plan(assignment(ONE, 3, WEB)));
  }

  private void announce(Claim claim, ServiceKey... services) {
    Assignment assignment = assignment(claim.address(), claim.epoch(), services);
    wire.put(claim.address(), new AnnouncedAddress(claim, assignment, 0));
    speakerState.announced(wire::values);
  }

  private static Plan plan(Assignment... assignments) {
    return Plan.of(new PlanVersion(2, 9), List.of(assignments), List.of());
  }

  private static Assignment assignment(IpAddress address, long epoch, ServiceKey... services) {
    return new Assignment(
        address,
        new TreeSet<>(List.of(services)),
        List.of(new Candidate("node-1", LinkSelection.ALL)),
        epoch);
  }

  // ---- packet I/O

  @Test
  void wire_addressAndInterface_haveCountersUntilTheyAreRemoved() {
    Map<IpAddress, AddressStats> addresses = new ConcurrentHashMap<>();
    Map<String, LinkStats> links = new ConcurrentHashMap<>();
    var problem =
        new WireProblem(WireProblem.Kind.INTERFACE_FAILED, "eth1", "cannot be opened", "look");
    WireMetrics.register(registrar, () -> addresses, () -> links, () -> List.of(problem));
    addresses.put(ONE, new AddressStats(11, 10, 5, 2, 1));
    links.put("eth0", new LinkStats(100, 3, 4));

    Scrape scrape = scrape();
    assertThat(scrape.series())
        .containsEntry("metallb_layer2_requests_received{ip=\"192.0.2.1\"}", 11.0)
        .containsEntry("metallb_layer2_responses_sent{ip=\"192.0.2.1\"}", 10.0)
        .containsEntry("metallb_layer2_gratuitous_sent{ip=\"192.0.2.1\"}", 5.0)
        .containsEntry("herald_client_updates_sent_total{ip=\"192.0.2.1\"}", 2.0)
        .containsEntry("herald_conflicts_total{ip=\"192.0.2.1\"}", 1.0)
        .containsEntry("herald_link_received_frames_total{interface=\"eth0\"}", 100.0)
        .containsEntry("herald_link_dropped_frames_total{interface=\"eth0\"}", 3.0)
        .containsEntry("herald_link_send_failures_total{interface=\"eth0\"}", 4.0)
        .containsEntry("herald_link_problems", 1.0);
    assertThat(scrape.types()).containsEntry("metallb_layer2_requests_received", "counter");

    addresses.clear();
    links.clear();
    assertThat(scrape().series()).containsOnlyKeys("herald_link_problems");
  }

  // ---- heartbeats

  @Test
  void heartbeat_peersAndCounters_areExported() {
    HeartbeatStats stats =
        new HeartbeatStats(9, 1, 8, Map.of(Rejection.UNKNOWN_KEY, 4L), 2, 6, 5, 3);
    List<PeerView> peers =
        List.of(
            peer(1, true, PeerStatus.ALIVE),
            peer(2, true, PeerStatus.ALIVE),
            peer(3, true, PeerStatus.DEAD),
            peer(4, false, PeerStatus.UNKNOWN));
    HeartbeatMetrics.register(registrar, () -> stats, () -> peers);

    assertThat(scrape().series())
        .containsOnly(
            Map.entry("herald_peers{status=\"alive\"}", 2.0),
            Map.entry("herald_peers{status=\"suspected\"}", 1.0),
            Map.entry("herald_peers{status=\"leaving\"}", 0.0),
            Map.entry("herald_peers{status=\"unknown\"}", 0.0),
            Map.entry("herald_hello_sent_total", 9.0),
            Map.entry("herald_hello_send_errors_total", 1.0),
            Map.entry("herald_hello_received_total", 8.0),
            Map.entry("herald_hello_rejected_total{reason=\"unknown_key\"}", 4.0),
            Map.entry("herald_hello_refusals_total", 2.0),
            Map.entry("herald_hello_node_probes_total", 6.0),
            Map.entry("herald_hello_node_probes_answered_total", 5.0),
            Map.entry("herald_hello_stalls_total", 3.0));
  }

  private static PeerView peer(int number, boolean watched, PeerStatus status) {
    return new PeerView(
        new InetSocketAddress("127.0.0." + number, 7946),
        true,
        watched,
        true,
        status,
        1,
        ClusterIdentity.NONE,
        0);
  }
}
