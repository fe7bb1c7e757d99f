package io.herald.allocator.observation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;

class DepartedSpeakersTest {
  private static final long LIMIT = DepartedSpeakers.TIMEOUT.toNanos();

  private final DepartedSpeakers departed = new DepartedSpeakers();

  @Test
  void forgotten_notBeforeTheTimeIsUp() {
    assertThat(departed.expired(Set.of("b", "c"), 0)).isEmpty();
    assertThat(departed.expired(Set.of("b", "c"), LIMIT)).isEmpty();
    assertThat(departed.expired(Set.of("b", "c"), LIMIT + 1)).containsExactly("b", "c");
  }

  @Test
  void forgotten_speakerReturnedInBetween_timerRestarts() {
    departed.expired(Set.of("b"), 0);
    departed.expired(Set.of(), LIMIT / 2);

    assertThat(departed.expired(Set.of("b"), LIMIT + 1)).isEmpty();
  }
}
