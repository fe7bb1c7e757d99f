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
import io.herald.actors.serialization.proto.SpeakerReport;
import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;
import io.herald.model.nodes.NodeList;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Claim;
import io.herald.model.plan.LinkSelection;
import io.herald.model.plan.MultipartPlan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.routing.RouterReport;
import io.herald.model.snapshot.ServiceKey;
import io.herald.model.testing.ReleasedFiles;
import java.io.IOException;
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
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Speakers of this version and of the last release understand each other during a rolling update.
 * The values that speakers also store are examined in {@code StoredFormatsTest}.
 */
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

  private static byte[] bytes(String name) throws IOException {
    String hex = ReleasedFiles.read("d007cff0", "messages.properties").get(name);
    return HexFormat.of().parseHex(Objects.requireNonNull(hex, name));
  }

  /** Reads a message, and asserts that this version writes it as the release did. */
  private static <T> T message(String manifest, Class<T> type) throws IOException {
    Object read = SERIALIZER.fromBinary(bytes(manifest), manifest);
    assertThat(SERIALIZER.manifest(read)).isEqualTo(manifest);
    assertThat(SERIALIZER.toBinary(read)).as(manifest).isEqualTo(bytes(manifest));
    return type.cast(read);
  }

  /** Reads a replicated value, and asserts that this version writes it as the release did. */
  private static <T> T value(String name, Codec<T> codec) throws IOException {
    T read = codec.read(bytes(name));
    assertThat(unpacked(codec.write(read))).as(name).isEqualTo(unpacked(bytes(name)));
    return read;
  }

  /**
   * Decompresses bytes for a comparison, because the output of gzip differs between versions of
   * Java.
   */
  private static byte[] unpacked(byte[] bytes) throws IOException {
    return bytes[0] == 0x1f ? Gzip.unpack(bytes) : bytes;
  }

  private static void assertAssignment(Assignment assignment) {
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
    assertThat(assignment.retiring()).isTrue();
  }

  static List<Arguments> storedValues() {
    return List.of(
        Arguments.of("PlanHead", ReplicatedCodecs.PLAN_HEAD),
        Arguments.of("PlanPart", ReplicatedCodecs.PLAN_PART),
        Arguments.of("RoutingHead", ReplicatedCodecs.ROUTING_HEAD),
        Arguments.of("RoutingPart", ReplicatedCodecs.ROUTING_PART),
        Arguments.of("SpreadHead", ReplicatedCodecs.SPREAD_HEAD),
        Arguments.of("SpreadPart", ReplicatedCodecs.SPREAD_PART),
        Arguments.of("ServedPart", ReplicatedCodecs.NODE_RULES_PART));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("storedValues")
  <T> void storedValue_isWrittenAsTheReleaseDid(String name, Codec<T> codec) throws IOException {
    assertThat(unpacked(codec.write(codec.read(bytes(name))))).isEqualTo(unpacked(bytes(name)));
  }

  /** This includes the two flags of the node rules that only the release reads. */
  @Test
  void speakerReport_isWrittenAsTheReleaseDid_exceptForCiliumsMode() throws IOException {
    var released = SpeakerReport.parseFrom(bytes("SpeakerReport"));
    var written = ProtoMapping.toProto(ProtoMapping.fromProto(released));

    assertThat(written.toBuilder().clearChecks().build())
        .isEqualTo(released.toBuilder().clearChecks().build());
    String mode = "4801";
    assertThat(HexFormat.of().formatHex(written.getChecks().toByteArray()))
        .isEqualTo(HexFormat.of().formatHex(released.getChecks().toByteArray()).replace(mode, ""));
  }

  @Test
  void headOfALargePlan() throws IOException {
    MultipartPlan.Head large = value("PlanHeadOfParts", ReplicatedCodecs.PLAN_HEAD);
    assertThat(large.parts()).containsExactly(new PlanVersion(3, 12), VERSION);
    assertThat(large.singlePart()).isEmpty();
  }

  @Test
  void routerReport() throws IOException {
    RouterReport report = value("RouterReport", ReplicatedCodecs.ROUTER);
    assertThat(report.node()).isEqualTo("n1");
    assertThat(report.problem()).isEqualTo("bgpd is down");
    assertThat(report.refusedExtras()).containsExactly("no such line");
    assertThat(report.sessions())
        .containsExactly(
            new RouterReport.SessionState("router", "10.0.0.1", "red", true, "Established"));
  }

  @Test
  void addressProbes() throws IOException {
    assertThat(SERIALIZER.fromBinary(bytes("Q1"), "Q1"))
        .extracting("address", "node", "link", "round")
        .containsExactly(ADDRESS, "n1", "eth0", 7L);
    assertThat(message("R1", Object.class))
        .isEqualTo(
            new AllocatorCommand.AddressProbed(
                ADDRESS, "n1", "eth0", 7, Optional.of(new MacAddress(9))));
  }

  @Test
  void handOverAndClaims() throws IOException {
    // The reply address belongs to another actor system, so it is written differently here.
    var hand = (AnnouncerCommand.HandOverRequest) SERIALIZER.fromBinary(bytes("H1"), "H1");
    assertAssignment(hand.assignment());

    Claim claim = message("K1", AnnouncerCommand.HandOverDone.class).claim();
    assertThat(claim.address()).isEqualTo(ADDRESS);
    assertThat(claim.node()).isEqualTo("n1");
    assertThat(claim.epoch()).isEqualTo(7);
    assertThat(List.of(claim.provisional(), claim.inDoubt())).containsOnly(true);

    List<Claim> claims = message("C1", TakeoverCommand.Claims.class).claims();
    assertThat(claims).hasSize(2).startsWith(claim);
    assertThat(claims.get(1).address()).isEqualTo(IpAddress.parse("fd00::210"));
    assertThat(message("A1", AllocatorCommand.Announced.class).claims()).isEqualTo(claims);

    assertThat(message("X1", AllocatorCommand.Conflict.class))
        .extracting("address", "node", "link", "mac", "announced")
        .containsExactly(ADDRESS, "n1", "eth0", MacAddress.parse("02:00:00:00:00:99"), true);
    assertThat(message("N1", Object.class)).isEqualTo(PlanPublished.NOTICE);
  }

  @Test
  void nodeListAndKubeletCheck() throws IOException {
    var entry = new NodeList.Entry(List.of(IpAddress.parse("192.168.1.11")), true);
    assertThat(value("ListedNodes", ReplicatedCodecs.NODE_LIST))
        .isEqualTo(new NodeList(3, Map.of("n1", entry)));
    assertThat(SERIALIZER.fromBinary(bytes("E1"), "E1")).extracting("kubelet").isEqualTo(true);
  }

  @Test
  void deadNodes() throws IOException {
    var examine = (DeadNodeCommand.Examine) SERIALIZER.fromBinary(bytes("E1"), "E1");
    assertThat(examine.node()).isEqualTo("n1");
    assertThat(message("F1", DeadNodeCommand.Examined.class))
        .extracting("node", "voter", "alive")
        .containsExactly("n1", "n2", true);
    assertThat(message("W1", DeadNodeCommand.Withdrawn.class))
        .extracting("node", "at", "by", "pods", "kept", "problem")
        .containsExactly("n1", Instant.ofEpochMilli(1_700_000_000_123L), "n2", 7, 2, "late");
    assertThat(message("DN1", Object.class))
        .isEqualTo(new DeadNodeCommand.DeclaredDead("n2", Set.of("n1")));
    assertThat(message("T1", Object.class)).isEqualTo(DeadNodeCommand.TakeBack.MARKS);
  }
}
