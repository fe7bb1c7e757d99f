package io.herald.kubernetes.writers;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FairQueueTest {
  private final FairQueue<String> queue = new FairQueue<>(100);

  @Test
  void groupFloodsTheQueue_anotherGroupStillGetsRoomAndTheNextTurn() {
    long accepted = IntStream.range(0, 500).filter(i -> queue.offer("flood", "f" + i)).count();

    assertThat(accepted).isEqualTo(75);
    assertThat(queue.offer("other", "o0")).isTrue();
    assertThat(queue.offer("other", "o1")).isTrue();
    assertThat(Stream.generate(queue::remove).limit(6))
        .containsExactly("f0", "o0", "f1", "o1", "f2", "f3");
  }

  @Test
  void manyGroups_shareOneCapacity() {
    assertThat(IntStream.range(0, 500).filter(i -> queue.offer("g" + i, "item"))).hasSize(100);

    queue.remove();

    assertThat(queue.offer("late", "item")).isTrue();
  }
}
