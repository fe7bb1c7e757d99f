package io.herald.datapath.pods.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.datapath.ThreeNodes;
import io.herald.model.net.IpAddress;
import io.herald.model.noderules.NodeRulesAddress;
import io.herald.model.noderules.NodeRulesAddress.Pod;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class DetoursTest {
  private static final Pod ON_A = new Pod(IpAddress.parse("10.244.1.2"), 8080, "a");
  private static final Pod ON_B = new Pod(IpAddress.parse("10.244.2.2"), 8080, "b");

  private final Detours detours = new Detours();
  private Set<Destination> silent = Set.of();

  private List<Detours.Detour> update(int second, Set<String> dead, Pod... pods) {
    var port = new NodeRulesAddress.Port(ThreeNodes.WEB, false, false, List.of(pods));
    return detours.update(
        List.of(
            new NodeRulesAddress(
                IpAddress.parse("10.9.0.1"), false, List.of(), List.of(port), Optional.empty())),
        dead,
        silent,
        Duration.ofSeconds(second).toNanos());
  }

  @Test
  void deadPod_isSkippedUntilItsNodeReturns() {
    assertThat(update(0, Set.of("b"), ON_A, ON_B))
        .singleElement()
        .extracting("live", "skipped")
        .containsExactly(List.of(ON_A), List.of(ON_B));
    assertThat(update(3600, Set.of("b"), ON_A, ON_B)).hasSize(1);
    assertThat(update(3601, Set.of(), ON_A, ON_B)).isEmpty();
  }

  @Test
  void withdrawnPod_isSkippedUntilKubeProxyMustKnow() {
    update(0, Set.of("b"), ON_A, ON_B);
    assertThat(update(59, Set.of("b"), ON_A)).hasSize(1);
    assertThat(update(60, Set.of("b"), ON_A)).isEmpty();
  }

  @Test
  void lastPods_areNotSkipped() {
    assertThat(update(0, Set.of("a", "b"), ON_A, ON_B)).isEmpty();
  }

  @Test
  void reusedAddress_isNotSkipped() {
    update(0, Set.of("b"), ON_A, ON_B);
    assertThat(update(1, Set.of("b"), ON_A, new Pod(ON_B.address(), 8080, "c"))).isEmpty();
  }

  @Test
  void silentPod_isSkipped_unlessItIsTheLastOneOnALiveNode() {
    silent =
        Set.of(new Destination(IpAddress.parse("10.9.0.1"), ThreeNodes.WEB.port(), ON_B.address()));

    assertThat(update(0, Set.of(), ON_A, ON_B))
        .singleElement()
        .extracting("live", "skipped")
        .containsExactly(List.of(ON_A), List.of(ON_B));
    assertThat(update(1, Set.of("a"), ON_A, ON_B))
        .singleElement()
        .extracting("live", "skipped")
        .containsExactly(List.of(ON_B), List.of(ON_A));
  }

  @Test
  void podThatIsSilentForAnotherServiceOrPort_isNotSkipped() {
    silent =
        Set.of(
            new Destination(IpAddress.parse("10.9.0.2"), ThreeNodes.WEB.port(), ON_B.address()),
            new Destination(IpAddress.parse("10.9.0.1"), 9, ON_B.address()));

    assertThat(update(0, Set.of(), ON_A, ON_B)).isEmpty();
  }
}
