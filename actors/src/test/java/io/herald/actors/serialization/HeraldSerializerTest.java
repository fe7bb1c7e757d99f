package io.herald.actors.serialization;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.ExtendedActorSystem;
import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.javadsl.Adapter;
import akka.serialization.Serialization;
import akka.serialization.SerializationExtension;
import akka.serialization.Serializers;
import io.herald.actors.protocol.AllocatorCommand;
import io.herald.actors.protocol.AllocatorCommand.Announced;
import io.herald.actors.protocol.AllocatorCommand.Conflict;
import io.herald.actors.protocol.AnnouncerCommand;
import io.herald.actors.protocol.AnnouncerCommand.HandOverDone;
import io.herald.actors.protocol.AnnouncerCommand.HandOverRequest;
import io.herald.actors.protocol.DeadNodeCommand;
import io.herald.actors.protocol.PlanPublished;
import io.herald.actors.protocol.ProbeRequest;
import io.herald.actors.protocol.TakeoverCommand.Claims;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Claim;
import io.herald.model.plan.LinkSelection;
import io.herald.model.plan.MemberId;
import io.herald.model.plan.ProbeTarget;
import io.herald.model.report.CheckReport;
import io.herald.model.report.CiliumAgent;
import io.herald.model.report.DataPlane;
import io.herald.model.report.SilentPath;
import io.herald.model.report.SpeakerReport;
import io.herald.model.report.UnansweredPort;
import io.herald.model.snapshot.NodeFailure;
import io.herald.model.snapshot.ServiceKey;
import java.io.IOException;
import java.io.NotSerializableException;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("actors")
class HeraldSerializerTest {

  private static final ActorTestKit KIT = ActorTestKit.create();
  private static final TestProbe<AnnouncerCommand> PROBE =
      KIT.createTestProbe(AnnouncerCommand.class);
  private static final Serialization SERIALIZATION =
      SerializationExtension.get(Adapter.toClassic(KIT.system()));

  private static final IpAddress V4 = IpAddress.parse("192.168.1.210");
  private static final IpAddress V6 = IpAddress.parse("fd00::210");
  private static final Claim CLAIM = new Claim(V4, "k8s-node", 7, true);
  private static final Assignment ASSIGNMENT =
      new Assignment(
          V6,
          new TreeSet<>(List.of(new ServiceKey("default", "nginx"))),
          List.of(
              new Candidate("k8s-node", LinkSelection.ALL),
              new Candidate("k8s-master", LinkSelection.of(List.of("eth0", "eth1")))),
          9);

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  static List<Object> messages() {
    return List.of(
        new HandOverRequest(ASSIGNMENT, PROBE.ref()),
        new HandOverDone(CLAIM),
        new Announced(List.of(CLAIM)),
        new Conflict(V4, "k8s-node", "eth0", MacAddress.parse("02:00:00:00:00:99"), true),
        new Claims(List.of(CLAIM, new Claim(V6, "k8s-master", 1, false))),
        new Claims(List.of(CLAIM.markedInDoubt(true))),
        new Announced(List.of(CLAIM, new Claim(V6, "k8s-node", 2, false))),
        new HandOverRequest(ASSIGNMENT.retiring(true), PROBE.ref()),
        PlanPublished.NOTICE,
        new ProbeRequest(V4, "a", "eth0", 7, KIT.createTestProbe(AllocatorCommand.class).ref()),
        new AllocatorCommand.AddressProbed(V4, "a", "eth0", 7, Optional.of(new MacAddress(9))),
        new AllocatorCommand.AddressProbed(V6, "a", "eth0", 7, Optional.empty()),
        new DeadNodeCommand.Examine(
            "k8s-node", true, KIT.createTestProbe(DeadNodeCommand.class).ref()),
        new DeadNodeCommand.Examined("k8s-node", "k8s-master", true),
        new DeadNodeCommand.Withdrawn(
            "k8s-node", Instant.ofEpochMilli(1_700_000_000_123L), "k8s-master", 7, 2, "late"),
        DeadNodeCommand.TakeBack.MARKS);
  }

  @ParameterizedTest
  @MethodSource("messages")
  void everyMessage_isBoundAndRoundTrips(Object message) throws Exception {
    assertThat(SERIALIZATION.findSerializerFor(message)).isInstanceOf(HeraldSerializer.class);

    byte[] bytes = SERIALIZATION.serialize(message).get();
    String manifest = Serializers.manifestFor(SERIALIZATION.findSerializerFor(message), message);

    assertThat(serializer().fromBinary(bytes, manifest)).isEqualTo(message);
  }

  @ParameterizedTest
  @EnumSource(IpFamily.class)
  void bypassedInterface_roundTrips(IpFamily family) throws Exception {
    var link =
        new Link("eth0", 2, new MacAddress(1), true, true, List.of()).bypassedIn(Set.of(family));

    assertRoundTrip(
        new SpeakerReport("a", new MemberId("192.168.1.12:7946#42"), List.of(link), false));
  }

  @Test
  void reportWithEveryCheck_roundTrips() throws IOException {
    assertRoundTrip(
        new SpeakerReport("a", new MemberId("192.168.1.12:7946#42"), List.of(), false)
            .withChecks(
                Optional.of(NodeFailure.of(NodeFailure.Check.FORWARDING)),
                new CheckReport(
                    CheckReport.Result.BROKEN,
                    CheckReport.KubeProxy.DOWN,
                    Map.of(V4, "c"),
                    List.of(
                        new SilentPath(
                            "b", "eth0", V4, true, Optional.of("c"), Set.of(IpFamily.IPV6)),
                        new SilentPath("c", "eth0", V6, false, Optional.empty(), Set.of())),
                    List.of(new ProbeTarget(V6, 80, Set.of())),
                    DataPlane.KUBE_PROXY,
                    List.of("eth1"),
                    List.of(
                        new UnansweredPort("b", "eth0", V6, 443, Optional.of("c")),
                        new UnansweredPort("c", "eth0", V4, 80, Optional.empty())),
                    CiliumAgent.DOWN,
                    List.of(new ProbeTarget(V4, 443, Set.of())))));
  }

  @Test
  void probeTargetsOfEveryRole_roundTrip() {
    var targets =
        List.of(
            ProbeTarget.ofApiServer(V4, 443),
            new ProbeTarget(V4, 80, Set.of()),
            new ProbeTarget(V4, 81, Set.of(), ProbeTarget.Role.WITNESS),
            new ProbeTarget(V6, 443, Set.of("a", "b")));

    assertThat(targets)
        .allMatch(target -> CheckMapping.fromProto(CheckMapping.toProto(target)).equals(target));
  }

  private static void assertRoundTrip(SpeakerReport report) throws IOException {
    assertThat(ReplicatedCodecs.SPEAKER.read(ReplicatedCodecs.SPEAKER.write(report)))
        .isEqualTo(report);
  }

  @Test
  void unknownField_fromANewerRelease_isIgnored() throws Exception {
    byte[] withField15 =
        HexFormat.of().parseHex("0a140a04c0a801d212086b38732d6e6f6465180720017a0178");

    assertThat(serializer().fromBinary(withField15, "A1")).isEqualTo(new Announced(List.of(CLAIM)));
  }

  @Test
  void unknownManifest_isReported() {
    assertThatThrownBy(() -> serializer().fromBinary(new byte[0], "Z9"))
        .isInstanceOf(NotSerializableException.class)
        .hasMessageContaining("Z9");
  }

  @Test
  void corruptBytes_areReportedAsUnreadable() {
    assertThatThrownBy(() -> serializer().fromBinary(new byte[] {10, 2, 10, 9}, "A1"))
        .isInstanceOf(NotSerializableException.class)
        .hasMessageContaining("A1");
  }

  private static HeraldSerializer serializer() {
    return new HeraldSerializer((ExtendedActorSystem) Adapter.toClassic(KIT.system()));
  }
}
