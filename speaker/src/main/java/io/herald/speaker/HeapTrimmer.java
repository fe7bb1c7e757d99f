package io.herald.speaker;

import io.herald.runtime.threads.Loop;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Requests a full garbage collection when a native speaker's heap has doubled since the last one.
 * GraalVM's collector would otherwise let garbage fill the whole heap, which wastes memory and
 * makes the collection longer. It has no option to size the heap by its live objects.
 */
final class HeapTrimmer {
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /**
   * The size of the young generation, the speaker's {@code -Xmn}, which does not count as growth.
   */
  private static final long YOUNG_BYTES = 8 << 20;

  private final LongSupplier usedBytes;
  private final Runnable collect;
  private long liveBytes;

  HeapTrimmer(LongSupplier usedBytes, Runnable collect) {
    this.usedBytes = usedBytes;
    this.collect = collect;
  }

  /** Starts a daemon thread that checks this process's heap. */
  static void start() {
    Runtime runtime = Runtime.getRuntime();
    var trimmer = new HeapTrimmer(() -> runtime.totalMemory() - runtime.freeMemory(), runtime::gc);
    new Loop(
            "herald-heap",
            progress -> {
              Thread.sleep(INTERVAL.toMillis());
              trimmer.check();
            })
        .start();
  }

  void check() {
    long used = usedBytes.getAsLong();
    // The live objects cannot exceed the usage. Without this correction, a threshold that has once
    // risen above the heap's size would never be reached again.
    liveBytes = Math.min(liveBytes, used);
    if (used > 2 * liveBytes + YOUNG_BYTES) {
      collect.run();
      liveBytes = usedBytes.getAsLong();
    }
  }
}
