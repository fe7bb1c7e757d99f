package io.herald.kubernetes.client;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Records the writes that the API server rejected, so that each is retried only after {@link
 * #RETRY}. Not thread-safe.
 */
public final class RejectedWrites {

  /**
   * The delay before a rejected write is tried again, in case the cause of the rejection has been
   * fixed.
   */
  public static final Duration RETRY = Duration.ofMinutes(1);

  private static final Duration MAX_AGE = Duration.ofMinutes(10);

  private final Map<Object, Long> rejectedAt = new HashMap<>();

  public boolean isDue(Object change, long nanos) {
    Long when = rejectedAt.get(change);
    return when == null || nanos - when >= RETRY.toNanos();
  }

  /**
   * Records that the server rejected {@code change} at time {@code nanos}. Returns true unless the
   * same change was already rejected within {@code RejectedWrites.MAX_AGE}.
   */
  public boolean add(Object change, long nanos) {
    rejectedAt.values().removeIf(when -> nanos - when >= MAX_AGE.toNanos());
    return rejectedAt.put(change, nanos) == null;
  }
}
