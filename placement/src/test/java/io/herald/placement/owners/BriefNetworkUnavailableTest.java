package io.herald.placement.owners;

import static io.herald.model.testing.ServiceBuilder.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.snapshot.Node;
import io.herald.placement.history.ObservedNodes;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Calico sets NetworkUnavailable whenever its pod is replaced. */
class BriefNetworkUnavailableTest {
  private static final String VIP = "192.168.1.11";

  private long now;
  private final ObservedNodes observed = new ObservedNodes();
  private final Site site = Site.with("a").service(service("s"), VIP);

  private String ownerAfter(Duration time) {
    now += time.toNanos();
    Map<String, Node> raw = Map.copyOf(site.nodes);
    site.nodes.putAll(
        observed.addTo(site.input().snapshot(), Map.of(), Map.of(), List.of(), now).nodes());
    site.place().nodes.putAll(raw);
    return site.owner(VIP);
  }

  @Test
  void addressMovesOnlyWhenTheConditionLastsTwoMinutes() {
    assertThat(ownerAfter(Duration.ZERO)).isEqualTo("a");
    site.node("b").networkUnavailable("a");
    assertThat(ownerAfter(Duration.ofHours(1))).isEqualTo("a");
    assertThat(ownerAfter(Duration.ofSeconds(119))).isEqualTo("a");

    site.node("a");
    assertThat(ownerAfter(Duration.ofSeconds(1))).isEqualTo("a");
    site.networkUnavailable("a");
    assertThat(ownerAfter(Duration.ofSeconds(1))).as("the time starts again").isEqualTo("a");
    assertThat(ownerAfter(Duration.ofMinutes(2))).isEqualTo("b");
  }

  @Test
  void nodeWhoseNetworkNeverWorked_getsNothing() {
    site.networkUnavailable("a");
    assertThat(ownerAfter(Duration.ZERO)).isEqualTo("nobody");
  }
}
