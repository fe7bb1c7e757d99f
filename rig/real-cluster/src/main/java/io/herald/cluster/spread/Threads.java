package io.herald.cluster.spread;

import io.herald.lab.network.LabException;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;

final class Threads {
  private Threads() {}

  static void sleep(Duration length) {
    try {
      TimeUnit.NANOSECONDS.sleep(length.toNanos());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new LabException("interrupted", e);
    }
  }

  /** Runs the task for each key on a thread of its own. The task must have a timeout. */
  static <K, V> Map<K, V> forEach(Collection<K> keys, Function<K, V> task) {
    var running =
        keys.stream()
            .collect(
                Collectors.toMap(
                    key -> key,
                    key ->
                        CompletableFuture.supplyAsync(
                            () -> task.apply(key), job -> new Thread(job).start())));
    return keys.stream().collect(Collectors.toMap(key -> key, key -> running.get(key).join()));
  }
}
