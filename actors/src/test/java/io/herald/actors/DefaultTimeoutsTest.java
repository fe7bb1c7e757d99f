package io.herald.actors;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import com.typesafe.config.ConfigFactory;
import io.herald.actors.testing.DefaultTimeouts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("actors")
class DefaultTimeoutsTest {
  @Test
  void testKit_withItsOwnConfiguration_hasTheLongerTimeout() {
    var kit = ActorTestKit.create(ConfigFactory.empty());
    try {
      assertThat(kit.createTestProbe().getRemainingOrDefault()).isEqualTo(DefaultTimeouts.TIMEOUT);
    } finally {
      kit.shutdownTestKit();
    }
  }
}
