package io.herald.actors.serialization;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ExtendedActorSystem;
import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.typed.javadsl.Adapter;
import io.herald.actors.protocol.AllocatorCommand;
import io.herald.actors.protocol.AnnouncerCommand;
import io.herald.actors.protocol.DeadNodeCommand;
import io.herald.actors.protocol.PlanPublished;
import io.herald.actors.protocol.TakeoverCommand;
import io.herald.model.config.BfdProfile;
import io.herald.model.config.BgpPeer;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.IpRange;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.nodes.NodeList;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Claim;
import io.herald.model.plan.LinkSelection;
import io.herald.model.plan.MemberId;
import io.herald.model.plan.MultipartPlan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.plan.ProbeTarget;
import io.herald.model.report.CheckReport;
import io.herald.model.report.NodeRulesStatus;
import io.herald.model.report.SpeakerReport;
import io.herald.model.routing.Neighbors;
import io.herald.model.routing.Offer;
import io.herald.model.routing.RoutedAddress;
import io.herald.model.routing.RouterReport;
import io.herald.model.snapshot.NodeFailure;
import io.herald.model.snapshot.ServiceKey;
import io.herald.model.spread.Backend;
import io.herald.model.spread.Backend.Share;
import io.herald.model.spread.Ports;
import io.herald.model.spread.SpreadAddress;
import io.herald.model.table.Table;
import io.herald.model.testing.ReleasedFiles;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Speakers of this version and of each release understand each other during a rolling update. */
@Tag("actors")
class ReleasedMessagesTest {

  private static final ActorTestKit KIT = ActorTestKit.create();
  private static final HeraldSerializer SERIALIZER =
      new HeraldSerializer((ExtendedActorSystem) Adapter.toClassic(KIT.system()));

  private static final IpAddress ADDRESS = IpAddress.parse("192.168.1.210");
  private static final PlanVersion VERSION = new PlanVersion(3, 14);

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  private static byte[] bytes(String release, String name) throws IOException {
    String hex = ReleasedFiles.read(release, "messages.properties").get(name);
    return HexFormat.of().parseHex(Objects.requireNonNull(hex, name));
  }

  /** Reads a message, and asserts that this version writes it as the release did. */
  private static <T> T message(String release, String manifest, Class<T> type) throws IOException {
    Object read = SERIALIZER.fromBinary(bytes(release, manifest), manifest);
    assertThat(SERIALIZER.manifest(read)).isEqualTo(manifest);
    assertThat(SERIALIZER.toBinary(read)).as(manifest).isEqualTo(bytes(release, manifest));
    return type.cast(read);
  }

  /** Reads a replicated value, and asserts that this version writes it as the release did. */
  private static <T> T value(String release, String name, Codec<T> codec) throws IOException {
    T read = codec.read(bytes(release, name));
    assertThat(unpacked(codec.write(read))).as(name).isEqualTo(unpacked(bytes(release, name)));
    return read;
  }

  /**
   * Decompresses bytes for a comparison, because the output of gzip differs between versions of
   * Java.
   */
  private static byte[] unpacked(byte[] bytes) throws IOException {
    return bytes[0] == 0x1f ? Gzip.unpack(bytes) : bytes;
  }

  private static void assertAssignment(String release, Assignment assignment) {
    assertThat(assignment.address()).isEqualTo(ADDRESS);
    assertThat(assignment.services())
        .containsExactly(new ServiceKey("shop", "dns"), new ServiceKey("shop", "web"));
    assertThat(assignment.candidates()).extracting(Candidate::node).containsExactly("n1", "n2");
    assertThat(assignment.candidates())
        .extracting(Candidate::links)
        .containsExactly(LinkSelection.ALL, LinkSelection.of(List.of("eth0", "eth1")));
    assertThat(assignment.epoch()).isEqualTo(9);
    assertThat(assignment.fallbacks()).isEmpty();
    assertThat(assignment.formerOwners()).isEmpty();
    assertThat(assignment.retiring()).isEqualTo(!release.equals("60071ebb"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"60071ebb", "97b6f8d2", "91a824d9"})
  void plan(String release) throws IOException {
    MultipartPlan.Head small = value(release, "PlanHead", ReplicatedCodecs.PLAN_HEAD);
    assertThat(small.version()).isEqualTo(VERSION);
    assertThat(small.pools())
        .containsExactly(IpRange.parse("192.168.1.210-192.168.1.220"), IpRange.parse("fd00::/64"));
    assertAssignment(release, small.singlePart().orElseThrow().assignments().get(0));

    MultipartPlan.Head large = value(release, "PlanHeadOfParts", ReplicatedCodecs.PLAN_HEAD);
    assertThat(large.parts()).containsExactly(new PlanVersion(3, 12), VERSION);
    assertThat(large.singlePart()).isEmpty();

    MultipartPlan.Part part = value(release, "PlanPart", ReplicatedCodecs.PLAN_PART);
    assertThat(part.version()).isEqualTo(new PlanVersion(3, 12));
    assertThat(part.count()).isEqualTo(2);
    assertAssignment(release, part.assignments().get(0));
  }

  @ParameterizedTest
  @ValueSource(strings = {"60071ebb", "97b6f8d2", "91a824d9"})
  void speakerReport(String release) throws IOException {
    SpeakerReport report = value(release, "SpeakerReport", ReplicatedCodecs.SPEAKER);
    assertThat(report.node()).isEqualTo("n1");
    assertThat(report.memberId()).isEqualTo(new MemberId("192.168.1.12:7946#42"));
    assertThat(report.leaving()).isTrue();
    assertThat(report.process()).isEqualTo(-5);
    Link link = report.links().get(0);
    assertThat(link.name()).isEqualTo("bond0");
    assertThat(link.index()).isEqualTo(2);
    assertThat(link.mac()).isEqualTo(MacAddress.parse("02:00:00:00:01:02"));
    assertThat(List.of(link.carrier(), link.arp())).containsOnly(true);
    assertThat(link.subnets())
        .containsExactly(Cidr.parse("192.168.1.12/24"), Cidr.parse("fe80::1/64"));
    assertThat(link.unrouted()).containsExactly(Cidr.parse("10.1.0.5/16"));
    assertThat(link.memberMacs()).containsExactly(MacAddress.parse("02:00:00:00:01:03"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"60071ebb", "97b6f8d2", "91a824d9"})
  void routingHead(String release) throws IOException {
    Table.Head<Neighbors> head = value(release, "RoutingHead", ReplicatedCodecs.ROUTING_HEAD);
    assertThat(List.of(head.version(), head.first()))
        .containsExactly(VERSION, new PlanVersion(3, 1));
    assertThat(head.shared().extraConfiguration()).isEqualTo("ip forwarding");
    assertThat(head.shared().bfdProfiles())
        .containsExactly(
            new BfdProfile(
                "fast",
                Optional.of(100),
                Optional.of(200),
                Optional.of(3),
                Optional.of(50),
                true,
                true,
                Optional.of(254)));
    assertThat(head.shared().of("n1")).extracting(BgpPeer::name).containsExactly("router");

    BgpPeer peer = head.shared().of("n2").get(0);
    assertThat(peer.myAsn()).isEqualTo(4_200_000_000L);
    assertThat(peer.remoteAs()).isEqualTo(new BgpPeer.RemoteAs.Fixed(64513));
    assertThat(peer.localAsn()).contains(64600L);
    assertThat(peer.neighbor()).isEqualTo(new BgpPeer.Neighbor.At(IpAddress.parse("10.0.0.1")));
    assertThat(peer.sourceAddress()).contains(IpAddress.parse("10.0.0.2"));
    assertThat(peer.routerId()).contains(IpAddress.parse("10.0.0.3"));
    assertThat(peer.port()).isEqualTo(1179);
    assertThat(peer.holdTime()).contains(Duration.ofSeconds(90));
    assertThat(peer.keepaliveTime()).contains(Duration.ofSeconds(30));
    assertThat(peer.connectTime()).contains(Duration.ofSeconds(10));
    assertThat(peer.authentication()).contains(new BgpPeer.Authentication.Password("example"));
    assertThat(peer.bfdProfile()).contains("fast");
    assertThat(peer.vrf()).isEqualTo("red");
    assertThat(List.of(peer.gracefulRestart(), peer.ebgpMultiHop(), peer.dualStackAddressFamily()))
        .containsOnly(true);

    BgpPeer unnumbered = head.shared().of("n2").get(1);
    assertThat(unnumbered.neighbor()).isEqualTo(new BgpPeer.Neighbor.Through("eth1"));
    assertThat(unnumbered.remoteAs()).isEqualTo(BgpPeer.RemoteAs.Dynamic.INTERNAL);
  }

  @ParameterizedTest
  @ValueSource(strings = {"60071ebb", "97b6f8d2", "91a824d9"})
  void routingPartAndRouterReport(String release) throws IOException {
    Table.Part<RoutedAddress> part = value(release, "RoutingPart", ReplicatedCodecs.ROUTING_PART);
    assertThat(part.version()).isEqualTo(VERSION);
    assertThat(part.entries().get(0).address()).isEqualTo(ADDRESS);
    assertThat(part.entries().get(0).service()).isEqualTo(new ServiceKey("shop", "web"));
    Offer offer = part.entries().get(0).offers().get(0);
    assertThat(offer.prefixLength()).isEqualTo(24);
    assertThat(offer.localPref()).isEqualTo(200);
    assertThat(offer.communities()).hasToString("[65535:65281]");
    assertThat(offer.peers()).containsExactly("router");
    assertThat(offer.nodes()).containsExactly("n1", "n2");

    RouterReport report = value(release, "RouterReport", ReplicatedCodecs.ROUTER);
    assertThat(report.node()).isEqualTo("n1");
    assertThat(report.problem()).isEqualTo("bgpd is down");
    assertThat(report.refusedExtras()).containsExactly("no such line");
    assertThat(report.sessions())
        .containsExactly(
            new RouterReport.SessionState("router", "10.0.0.1", "red", true, "Established"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"60071ebb", "97b6f8d2", "91a824d9"})
  void handOverAndClaims(String release) throws IOException {
    // The reply address belongs to another actor system, so it is written differently here.
    var hand = (AnnouncerCommand.HandOverRequest) SERIALIZER.fromBinary(bytes(release, "H1"), "H1");
    assertAssignment(release, hand.assignment());

    Claim claim = message(release, "K1", AnnouncerCommand.HandOverDone.class).claim();
    assertThat(claim.address()).isEqualTo(ADDRESS);
    assertThat(claim.node()).isEqualTo("n1");
    assertThat(claim.epoch()).isEqualTo(7);
    assertThat(List.of(claim.provisional(), claim.inDoubt())).containsOnly(true);

    List<Claim> claims = message(release, "C1", TakeoverCommand.Claims.class).claims();
    assertThat(claims).hasSize(2).startsWith(claim);
    assertThat(claims.get(1).address()).isEqualTo(IpAddress.parse("fd00::210"));
    assertThat(message(release, "A1", AllocatorCommand.Announced.class).claims()).isEqualTo(claims);

    assertThat(message(release, "X1", AllocatorCommand.Conflict.class))
        .extracting("address", "node", "link", "mac", "announced")
        .containsExactly(ADDRESS, "n1", "eth0", MacAddress.parse("02:00:00:00:00:99"), true);
    assertThat(message(release, "N1", Object.class)).isEqualTo(PlanPublished.NOTICE);
  }

  @Test
  void probeTargets_areThoseOfTenants() throws IOException {
    assertThat(value("91a824d9", "PlanHeadWithTargets", ReplicatedCodecs.PLAN_HEAD).probeTargets())
        .containsExactly(new ProbeTarget(ADDRESS, 443, Set.of("n1", "n2")));
  }

  @Test
  void speakerReport_keepsItsFailureAndNodeRules_butNotItsFailedPaths() throws IOException {
    SpeakerReport report =
        ReplicatedCodecs.SPEAKER.read(bytes("91a824d9", "SpeakerReportWithChecks"));
    assertThat(report.failure())
        .contains(new NodeFailure(NodeFailure.Check.FORWARDING, Set.of(IpFamily.IPV6)));
    assertThat(report.nodeRules())
        .contains(new NodeRulesStatus("no nft", true, Set.of(ADDRESS), Set.of(), Map.of()));
    assertThat(report.checks()).isEqualTo(CheckReport.NONE);

    // The release reported failed probes in field 7. Any user's Service can cause those, so they
    // are not read.
    assertThat(ReplicatedCodecs.SPEAKER.read(bytes("91a824d9", "SpeakerReportWithFailedPaths")))
        .isEqualTo(report);
  }

  @Test
  void spreading() throws IOException {
    var head = value("91a824d9", "SpreadHead", ReplicatedCodecs.SPREAD_HEAD);
    assertThat(List.of(head.version(), head.first()))
        .containsExactly(VERSION, new PlanVersion(3, 1));

    var part = value("91a824d9", "SpreadPart", ReplicatedCodecs.SPREAD_PART);
    assertThat(part.version()).isEqualTo(VERSION);
    SpreadAddress spread = part.entries().get(0);
    assertThat(spread)
        .extracting("address", "active", "byClient", "probePort", "ports", "wideSearch")
        .containsExactly(ADDRESS, true, true, 443, new Ports(List.of(), false), true);
    assertThat(spread.backends())
        .containsExactly(
            new Backend(
                "n1",
                "eth0",
                IpAddress.parse("192.168.1.11"),
                Backend.Verification.VERIFIED,
                Share.ACTIVE),
            new Backend(
                "n2",
                "eth1",
                IpAddress.parse("192.168.1.12"),
                Backend.Verification.VERIFIED,
                Share.DRAINING),
            new Backend(
                "n3",
                "eth0",
                IpAddress.parse("192.168.1.13"),
                Backend.Verification.PENDING,
                Share.NONE));
    assertThat(spread.buckets())
        .hasSize(SpreadAddress.BUCKETS)
        .startsWith(List.of("n1"), List.of("n1", "n2"));
  }

  @Test
  void nodeListAndKubeletCheck() throws IOException {
    var entry = new NodeList.Entry(List.of(IpAddress.parse("192.168.1.11")), true);
    assertThat(value("91a824d9", "ListedNodes", ReplicatedCodecs.NODE_LIST))
        .isEqualTo(new NodeList(3, Map.of("n1", entry)));
    assertThat(SERIALIZER.fromBinary(bytes("91a824d9", "E1"), "E1"))
        .extracting("kubelet")
        .isEqualTo(true);
  }

  @ParameterizedTest
  @ValueSource(strings = {"97b6f8d2", "91a824d9"})
  void deadNodes(String release) throws IOException {
    var examine = (DeadNodeCommand.Examine) SERIALIZER.fromBinary(bytes(release, "E1"), "E1");
    assertThat(examine.node()).isEqualTo("n1");
    assertThat(message(release, "F1", DeadNodeCommand.Examined.class))
        .extracting("node", "voter", "alive")
        .containsExactly("n1", "n2", true);
    assertThat(message(release, "W1", DeadNodeCommand.Withdrawn.class))
        .extracting("node", "at", "by", "pods", "kept", "problem")
        .containsExactly("n1", Instant.ofEpochMilli(1_700_000_000_123L), "n2", 7, 2, "late");
    assertThat(message(release, "T1", Object.class)).isEqualTo(DeadNodeCommand.TakeBack.MARKS);
  }
}
