package io.herald.speaker.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.actors.replication.ClusterState;
import io.herald.allocator.AllocatorStatus;
import io.herald.allocator.allocation.Occupant;
import io.herald.allocator.allocation.PoolUsage;
import io.herald.allocator.explain.LastDecision;
import io.herald.announcer.takeover.AnnouncedAddress;
import io.herald.datapath.connections.RingStatus;
import io.herald.health.heartbeat.ClusterIdentity;
import io.herald.health.heartbeat.PeerStatus;
import io.herald.health.heartbeat.PeerView;
import io.herald.model.api.Move;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.config.NetworkState;
import io.herald.model.meta.ObjectRef;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.nodes.HeartbeatStatus;
import io.herald.model.nodes.NodeStatus;
import io.herald.model.nodes.NodeView;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Claim;
import io.herald.model.plan.LinkSelection;
import io.herald.model.plan.MemberId;
import io.herald.model.plan.Plan;
import io.herald.model.report.CheckReport;
import io.herald.model.report.CiliumAgent;
import io.herald.model.report.DataPlane;
import io.herald.model.report.RingReport;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.NodeFailure;
import io.herald.model.snapshot.ServiceKey;
import io.herald.model.state.StateDocument;
import io.herald.model.state.StateSection;
import io.herald.placement.owners.Unannounced;
import io.herald.speaker.metrics.SpeakerState;
import java.lang.reflect.RecordComponent;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StateSectionsTest {
  private static final IpAddress VIP = IpAddress.parse("192.0.2.10");

  private final StateRegistry state = new StateRegistry();
  private final SpeakerState speakerState = new SpeakerState(new ClusterState());
  private List<PeerView> peers = List.of();

  @BeforeEach
  void register() {
    StateSections.register(state, "a", speakerState, Optional.empty(), () -> peers);
  }

  private String section(String name) {
    return String.valueOf(state.state().get(name));
  }

  /** Counting connections is expensive on a busy node. */
  @Test
  void connections_areCountedOnlyOnRequest() {
    assertThat(state.state()).containsKey("announced").doesNotContainKey("connections");
    assertThat(state.state(Set.of(StateSection.CONNECTIONS))).containsOnlyKeys("connections");
  }

  @Test
  void labels_includeEveryFieldOfTheStateDocument() {
    assertThat(Stream.of(StateSection.values()).map(StateSection::label))
        .containsAll(
            Stream.of(StateDocument.class.getRecordComponents())
                .map(RecordComponent::getName)
                .toList());
  }

  @Test
  void withLabels_unknownLabel_isIgnored() {
    assertThat(StateSection.withLabels(List.of("plan", "later"))).containsOnly(StateSection.PLAN);
  }

  @Test
  void allocator_holdingTheLease_reportsWhyServicesHaveNoAddressOrNode() {
    ObjectRef object = new ObjectRef("metallb.io/v1beta1", "IPAddressPool", "herald", "lan", "");
    speakerState.allocator(
        new AllocatorStatus(
            true,
            true,
            true,
            7,
            true,
            true,
            Plan.EMPTY,
            List.of(new ConfigurationProblem(object, "spec.addresses[0]", "is no range", "fix it")),
            Map.of(
                new ServiceKey("b", "dns"), "no pool has a free address",
                new ServiceKey("a", "web"), "pool \"x\" does not exist"),
            Map.of(VIP, new Unannounced(Unannounced.Cause.NO_ELIGIBLE_NODE, "no node is eligible")),
            List.of(new PoolUsage("lan", 2, 0, 9, 0, NetworkState.NONE)),
            Map.of(VIP, new Occupant(new MacAddress(9), Optional.empty())),
            Map.of(VIP, new Move("n1", "n2", Instant.EPOCH, "n2 stood by for n1")),
            0.1,
            0,
            LastDecision.NONE));

    assertThat(section("allocator"))
        .isEqualTo(
            """
            {"running":true,"holding":true,"term":7,"planning":true,"apiReachable":true,"configured":true,\
            "problems":[{"severity":"error","object":"IPAddressPool herald/lan","field":"spec.addresses[0]",\
            "message":"is no range","fix":"fix it"}],\
            "pools":[{"pool":"lan","assignedIPv4":2,"assignedIPv6":0,"availableIPv4":9,\
            "availableIPv6":0}],\
            "unassigned":[{"service":"a/web","reason":"pool \\"x\\" does not exist"},\
            {"service":"b/dns","reason":"no pool has a free address"}],\
            "unannounced":[{"address":"192.0.2.10","reason":"no node is eligible"}],\
            "quarantined":["192.0.2.10"],\
            "moves":[{"address":"192.0.2.10","from":"n1","to":"n2","at":"1970-01-01T00:00:00Z",\
            "reason":"n2 stood by for n1"}],"cordoned":[]}\
            """);
  }

  @Test
  void announced_isShownWithItsClaim() {
    Assignment assignment =
        new Assignment(
            VIP,
            new TreeSet<>(List.of(new ServiceKey("a", "web"))),
            List.of(new Candidate("n1", LinkSelection.ALL)),
            3);
    Claim claim = new Claim(VIP, "n1", 4, true);
    speakerState.announced(() -> List.of(new AnnouncedAddress(claim, assignment, 0)));

    assertThat(section("announced"))
        .isEqualTo(
            "[{\"address\":\"192.0.2.10\",\"epoch\":4,\"provisional\":true,"
                + "\"services\":[\"a/web\"]}]");
  }

  @Test
  void speakersAndPeers_reported_includeInterfacesAndNodeName() {
    Link link =
        new Link(
            "eth0",
            2,
            MacAddress.parse("02:00:00:00:00:01"),
            true,
            true,
            List.of(Cidr.parse("192.0.2.1/24")));
    speakerState
        .cluster()
        .updateSpeakers(
            Map.of(
                "node-1",
                new SpeakerReport(
                    "node-1", new MemberId("192.0.2.1:7946#5"), List.of(link), false)));
    peers = List.of(peer("192.0.2.1", PeerStatus.DEAD), peer("192.0.2.9", PeerStatus.UNKNOWN));

    assertThat(section("speakers"))
        .contains("\"node\":\"node-1\",\"lane\":\"192.0.2.1:7946#5\",\"leaving\":false")
        .contains(
            "{\"name\":\"eth0\",\"mac\":\"02:00:00:00:00:01\",\"carrier\":true,\"arp\":true,");
    assertThat(section("peers"))
        .contains("{\"node\":\"node-1\",\"address\":\"192.0.2.1\",\"status\":\"suspected\"")
        .contains("{\"node\":\"\",\"address\":\"192.0.2.9\",\"status\":\"unknown\"");
  }

  @Test
  void failedNodes_nameTheCheckAndWhatToInspect() {
    assertThat(section("failedNodes")).isEqualTo("[]");
    speakerState
        .cluster()
        .updateNodes(
            new NodeView(
                Map.of(),
                Set.of(),
                Map.of(
                    "n2",
                    NodeFailure.of(NodeFailure.Check.KUBELET),
                    "n1",
                    new NodeFailure(NodeFailure.Check.FORWARDING, Set.of(IpFamily.IPV6)))));

    assertThat(section("failedNodes"))
        .containsSubsequence(
            "[{\"node\":\"n1\",\"check\":\"forwarding\",\"families\":[\"IPv6\"],",
            "\"message\":\"it fails the forwarding check for IPv6: ",
            "\"fix\":\"check kube-proxy",
            "{\"node\":\"n2\",\"check\":\"kubelet\",\"families\":[\"IPv4\",\"IPv6\"],",
            "has lost power");
  }

  @Test
  void standsInFor_listsOnlyNodesThatThisSpeakerAnswersFor() {
    var away =
        new NodeView.Entry(NodeStatus.SPEAKER_DOWN, 0, HeartbeatStatus.NO_PROCESS, true, true, "");
    speakerState
        .cluster()
        .updateNodes(
            new NodeView(Map.of("n1", away, "n2", NodeView.Entry.UNKNOWN), Set.of(), Map.of()));

    assertThat(section("standsInFor")).isEqualTo("[\"n1\"]");
  }

  @ParameterizedTest
  @CsvSource({
    // Columns: status, heartbeat, whether the node's kernel has answered, whether it is listed as
    // down.
    "NODE_DOWN,    SILENT,     false, true",
    "NODE_DOWN,    NO_PROCESS, true,  false",
    "NODE_DOWN,    UNKNOWN,    false, false",
    "SPEAKER_DOWN, NO_PROCESS, true,  false",
    "UP,           HEARD,      false, false",
  })
  void downNodes_omitsNodesThatMayOnlyLackASpeaker(
      NodeStatus status, HeartbeatStatus heartbeat, boolean kernelAnswered, boolean down) {
    var entry = new NodeView.Entry(status, 0, heartbeat, false, kernelAnswered, "");
    speakerState.cluster().updateNodes(new NodeView(Map.of("n1", entry), Set.of(), Map.of()));

    assertThat(section("downNodes")).isEqualTo(down ? "[\"n1\"]" : "[]");
  }

  private static PeerView peer(String host, PeerStatus status) {
    return new PeerView(
        new InetSocketAddress(host, 7946), true, true, true, status, 1, ClusterIdentity.NONE, 0);
  }

  @ParameterizedTest
  @CsvSource({
    // The data plane, the forwarding check, who returns probes, who does not, and the warnings.
    "CILIUM_AND_KUBE_PROXY, UNKNOWN, ,  b, 0",
    "CILIUM_AND_KUBE_PROXY, UNKNOWN, c, b, 2",
    "CILIUM_AND_KUBE_PROXY, UNKNOWN, ,  ,  1",
    "CILIUM_AND_KUBE_PROXY, WORKS,   ,  b, 2",
    "CILIUM,                UNKNOWN, ,  b, 0",
    "KUBE_PROXY,            UNKNOWN, ,  b, 2"
  })
  void firewall_isBlamedForLostProbes_unlessCiliumMayDropThemAll(
      DataPlane dataPlane,
      CheckReport.Result result,
      String returns,
      String blocked,
      int warnings) {
    var checks =
        new CheckReport(
                result,
                CheckReport.KubeProxy.HEALTHY,
                Map.of(),
                List.of(),
                List.of(),
                dataPlane,
                List.of("eth0"))
            .withCilium(CiliumAgent.HEALTHY);
    var report =
        new SpeakerReport("a", new MemberId("a:1#1"), List.of(), false)
            .withChecks(Optional.empty(), checks);
    var rings =
        new RingStatus(
            "",
            List.of(new RingReport("eth0", IpFamily.IPV4, Stream.ofNullable(returns).toList())),
            Stream.ofNullable(blocked)
                .map(node -> new RingReport("eth0", IpFamily.IPV4, List.of(node)))
                .toList());

    assertThat(StateSections.probeProblems("a", Map.of("a", report), rings)).hasSize(warnings);
  }
}
