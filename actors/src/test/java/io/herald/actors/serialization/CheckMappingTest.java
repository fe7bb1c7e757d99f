package io.herald.actors.serialization;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.actors.replication.PlanAssembly;
import io.herald.actors.serialization.proto.NodeFailure;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.MultipartPlan;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.plan.ProbeTarget;
import io.herald.model.report.CheckReport;
import io.herald.model.report.SpeakerReport;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CheckMappingTest {

  @ParameterizedTest
  @CsvSource({
    "1, 1, FORWARDING [IPv4]",
    "2, 2, KUBELET [IPv6]",
    "9, 1, none",
    "1, 9, none",
    "0, 0, none"
  })
  void unknownCheckOrFamily_isSkipped(int check, int family, String failure) {
    var message =
        io.herald.actors.serialization.proto.SpeakerReport.newBuilder()
            .setNode("a")
            .setLane("192.0.2.1:7946#1");
    message.setFailure(NodeFailure.newBuilder().setCheckValue(check).addFamiliesValue(family));

    SpeakerReport report = ProtoMapping.fromProto(message.build());

    assertThat(report.failure().map(read -> read.check() + " " + read.families()).orElse("none"))
        .isEqualTo(failure);
  }

  @ParameterizedTest
  @CsvSource({
    "0, NOT_RUN, UNKNOWN",
    "1, PENDING, HEALTHY",
    "2, UNKNOWN, DOWN",
    "3, WORKS, ABSENT",
    "4, BROKEN, UNKNOWN",
    "5, UNKNOWN, UNKNOWN"
  })
  void results_keepTheirNumbers_andLaterOnesAreUnknown(
      int number, CheckReport.Result result, CheckReport.KubeProxy kubeProxy) {
    CheckReport report =
        CheckMapping.fromProto(
            io.herald.actors.serialization.proto.CheckReport.newBuilder()
                .setResultValue(number)
                .setKubeProxyValue(number)
                .build());

    assertThat(report).isEqualTo(new CheckReport(result, kubeProxy, Map.of(), List.of()));
  }

  @Test
  void reportOfTheLastRelease_isRead_andItsSpeakerIsNotAProber() throws Exception {
    // This is the report of node "a", with the finding in field 7 that "b" fails on eth0.
    byte[] released =
        HexFormat.of()
            .parseHex("0a0161" + "1205613a312331" + "3a0d0a0162120465746830180120" + "01");

    SpeakerReport report =
        ProtoMapping.fromProto(
            io.herald.actors.serialization.proto.SpeakerReport.parseFrom(released));

    assertThat(report.node()).isEqualTo("a");
    assertThat(report.checks()).isEqualTo(CheckReport.NONE);
  }

  @Test
  void probeTargets_areSentInThePlanHead() {
    Plan plan =
        Plan.of(new PlanVersion(1, 1), List.of(), List.of())
            .withProbeTargets(
                List.of(new ProbeTarget(IpAddress.parse("192.0.2.9"), 80, Set.of("a"))));
    PlanAssembly assembly = new PlanAssembly();

    assembly.add(
        ProtoMapping.fromProto(
            ProtoMapping.toProto(MultipartPlan.of(plan, Optional.empty()).head())));

    assertThat(assembly.planAfter(PlanVersion.NONE)).contains(plan);
  }
}
