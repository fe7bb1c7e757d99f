package io.herald.actors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import com.typesafe.config.ConfigFactory;
import io.herald.model.testing.DefaultTimeouts;
import java.util.concurrent.CopyOnWriteArrayList;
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

  @Test
  void conditionOnAnElementThatIsNotThereYet_isTriedAgain() {
    var items = new CopyOnWriteArrayList<String>();

    String second =
        await()
            .until(
                () -> {
                  items.add("item");
                  return items.get(1);
                },
                "item"::equals);

    assertThat(second).isEqualTo("item");
  }
}
