package io.herald.kubernetes.client;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** Records rejected writes, so that each is retried only after a delay. Not thread-safe. */
public final class RejectedWrites {

  /** The cause of the rejection may be fixed after this time. */
  public static final Duration RETRY = Duration.ofMinutes(1);

  private static final Duration MAX_AGE = Duration.ofMinutes(10);

  private final Map<Object, Long> rejectedAt = new HashMap<>();

  public boolean isDue(Object change, long nanos) {
    Long when = rejectedAt.get(change);
    return when == null || nanos - when >= RETRY.toNanos();
  }

  /** Records a rejection, and returns whether it is new. */
  public boolean add(Object change, long nanos) {
    rejectedAt.values().removeIf(when -> nanos - when >= MAX_AGE.toNanos());
    return rejectedAt.put(change, nanos) == null;
  }
}
