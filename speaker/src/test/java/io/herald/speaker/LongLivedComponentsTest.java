package io.herald.speaker;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.speaker.testing.Loopback;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("io")
class LongLivedComponentsTest {

  @Test
  void wireSettings_announcingNeverRefreshed_reachesTheWire() {
    var settings =
        new Loopback().settings(Map.of("HERALD_ANNOUNCING_REFRESH_INTERVAL", "0s"), 1, 1);

    assertThat(LongLivedComponents.wireSettings(settings).refreshInterval()).isZero();
  }

  @Test
  void wireSettings_promiscuous_reachesTheWireOnlyWhenSet() {
    var network = new Loopback();
    var set = network.settings(Map.of("HERALD_NETWORK_PROMISCUOUS", "true"), 1, 1);

    assertThat(LongLivedComponents.wireSettings(set).promiscuous()).isTrue();
    assertThat(LongLivedComponents.wireSettings(network.settings(1, 1)).promiscuous()).isFalse();
  }

  @Test
  void heartbeatThread_hasEnded_isNotAlive() {
    var context = new SpeakerProcess(new Loopback().settings(1, 1)).context();
    try (var components = LongLivedComponents.open(context)) {
      StatusRegistration.register(context, components);
      assertThat(context.state().notAlive()).isEmpty();

      components.heartbeat().close();

      assertThat(context.state().notAlive()).containsEntry("hello", "herald-hello has ended");
    }
  }
}
