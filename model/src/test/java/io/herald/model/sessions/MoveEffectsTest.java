package io.herald.model.sessions;

import static io.herald.model.testing.ServiceBuilder.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.IpFamily;
import io.herald.model.plan.LinkSelection;
import io.herald.model.plan.SessionKind;
import io.herald.model.report.DataPlane;
import io.herald.model.report.RingReport;
import io.herald.model.sessions.MoveEffects.Effect;
import io.herald.model.sessions.MoveEffects.Route;
import io.herald.model.sessions.MoveEffects.Side;
import io.herald.model.snapshot.Exposure;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServicePort;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MoveEffectsTest {

  /**
   * Each word of {@code services} is one Service at the address: a protocol, TCP with affinity, a
   * UDP port of DNS or NTP, or UDP with the annotation that denies sessions.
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
          TCP dns ntp  | true  | false | KUBE_PROXY            | []
          dns UDP      | true  | false | KUBE_PROXY            | [UDP]
          dns          | true  | false | CALICO_EBPF           | [UDP]
          annotated    | false | false | KUBE_PROXY            | []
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
        .containsExactly(SessionKind.UNKNOWN);
  }

  @Test
  void serviceWhosePortsWereNotRead_isNeverHarmless() {
    var route =
        new Route(DataPlane.KUBE_PROXY, DataPlane.KUBE_PROXY, Optional.of("no ring"), false);

    assertThat(MoveEffects.of(List.of(service("web").exposure(Exposure.NONE).build()), route))
        .map(Effect::kind)
        .containsExactly(SessionKind.TCP, SessionKind.UNKNOWN);
  }

  private static Service with(String word) {
    ServicePort port =
        switch (word) {
          case "affinity" -> new ServicePort("TCP", 80);
          case "dns" -> new ServicePort("UDP", 53);
          case "ntp" -> new ServicePort("UDP", 123);
          case "annotated" -> new ServicePort("UDP", 443);
          default -> new ServicePort(word, 80);
        };
    var builder = service("web").exposure(new Exposure(Map.of(1L, port), false, List.of()));
    return switch (word) {
      case "affinity" -> builder.clientAffinity().build();
      case "annotated" -> builder.annotation("herald.io/udp-sessions", " False ").build();
      default -> builder.build();
    };
  }
}
