package io.herald.actors.serialization;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.actors.net.IpAddress;
import io.herald.actors.plan.PartedPlan;
import io.herald.actors.plan.Plan;
import io.herald.actors.plan.PlanAssembly;
import io.herald.actors.plan.PlanVersion;
import io.herald.actors.plan.ProbeTarget;
import io.herald.actors.plan.SpeakerReport;
import io.herald.actors.serialization.proto.FailedPath;
import io.herald.actors.serialization.proto.NodeFailure;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CheckMappingTest {

  @ParameterizedTest
  @CsvSource({
    "1, 1, FORWARDING [IPv4], 1",
    "2, 2, KUBELET [IPv6], 1",
    "9, 1, none, 1",
    "1, 9, none, 0",
    "0, 0, none, 0"
  })
  void unknownCheckOrFamily_isSkipped(int check, int family, String failure, int paths) {
    var message =
        io.herald.actors.serialization.proto.SpeakerReport.newBuilder()
            .setNode("a")
            .setLane("192.0.2.1:7946#1");
    message.setFailure(NodeFailure.newBuilder().setCheckValue(check).addFamiliesValue(family));
    message.addFailedPaths(FailedPath.newBuilder().setNode("b").setFamilyValue(family));

    SpeakerReport report = ProtoMapping.fromProto(message.build());

    assertThat(report.failure().map(read -> read.check() + " " + read.families()).orElse("none"))
        .isEqualTo(failure);
    assertThat(report.failedPaths()).hasSize(paths);
  }

  @Test
  void probeTargets_travelInThePlanHead() {
    Plan plan =
        Plan.of(new PlanVersion(1, 1), List.of(), List.of())
            .withProbeTargets(
                List.of(new ProbeTarget(IpAddress.parse("192.0.2.9"), 80, Set.of("a"))));
    PlanAssembly assembly = new PlanAssembly();

    assembly.add(
        ProtoMapping.fromProto(ProtoMapping.toProto(PartedPlan.of(plan, Optional.empty()).head())));

    assertThat(assembly.planAfter(PlanVersion.NONE)).contains(plan);
  }
}
