package io.herald.placement.owners;

import static io.herald.model.testing.ServiceBuilder.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.IpFamily;
import io.herald.model.plan.LinkSelection;
import io.herald.model.report.DataPlane;
import io.herald.model.report.RingReport;
import io.herald.model.snapshot.Exposure;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServicePort;
import io.herald.placement.owners.MoveEffects.Effect;
import io.herald.placement.owners.MoveEffects.Kind;
import io.herald.placement.owners.MoveEffects.Route;
import io.herald.placement.owners.MoveEffects.Side;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MoveEffectsTest {

  /**
   * Each word of {@code services} is one Service at the address: a protocol, or TCP with affinity.
   */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          TCP          | true  | false | KUBE_PROXY            | []
          TCP          | false | false | KUBE_PROXY            | [TCP]
          TCP          | false | true  | KUBE_PROXY            | [TCP]
          TCP          | true  | false | CALICO_EBPF           | []
          TCP          | true  | false | CILIUM_AND_KUBE_PROXY | []
          TCP          | false | false | CILIUM_AND_KUBE_PROXY | [TCP]
          TCP          | true  | false | CILIUM                | []
          TCP          | false | false | CILIUM                | [TCP]
          UDP          | false | false | KUBE_PROXY            | [UDP]
          TCP UDP      | true  | false | KUBE_PROXY            | [UDP]
          TCP UDP      | true  | true  | KUBE_PROXY            | []
          SCTP         | true  | true  | KUBE_PROXY            | [SCTP]
          TCP affinity | true  | false | KUBE_PROXY            | [AFFINITY]
          affinity     | true  | true  | KUBE_PROXY            | []
          """)
  void effects(
      String services, boolean passesPackets, boolean spread, DataPlane target, String expected) {
    var rings =
        passesPackets
            ? List.of(new RingReport("eth0", IpFamily.IPV4, List.of("a")))
            : List.<RingReport>of();
    var route =
        Route.between(
            new Side("a", DataPlane.KUBE_PROXY, List.of(), Optional.empty()),
            new Side("b", target, rings, Optional.empty()),
            List.of(),
            IpFamily.IPV4,
            LinkSelection.ALL,
            spread);

    assertThat(
            MoveEffects.of(
                Stream.of(services.split(" ", -1)).map(MoveEffectsTest::with).toList(), route))
        .map(Effect::kind)
        .hasToString(expected);
  }

  @Test
  void unknownServices_areNeverHarmless() {
    assertThat(
            MoveEffects.of(
                List.of(),
                new Route(DataPlane.KUBE_PROXY, DataPlane.KUBE_PROXY, Optional.empty(), false)))
        .map(Effect::kind)
        .containsExactly(Kind.UNKNOWN);
  }

  @Test
  void serviceWhosePortsWereNotRead_isNeverHarmless() {
    var route =
        new Route(DataPlane.KUBE_PROXY, DataPlane.KUBE_PROXY, Optional.of("no ring"), false);

    assertThat(MoveEffects.of(List.of(service("web").exposure(Exposure.NONE).build()), route))
        .map(Effect::kind)
        .containsExactly(Kind.TCP, Kind.UNKNOWN);
  }

  private static Service with(String word) {
    boolean affinity = word.equals("affinity");
    var port = new ServicePort(affinity ? "TCP" : word, 80);
    var builder = service("web").exposure(new Exposure(Map.of(1L, port), false, List.of()));
    return (affinity ? builder.clientAffinity() : builder).build();
  }
}
