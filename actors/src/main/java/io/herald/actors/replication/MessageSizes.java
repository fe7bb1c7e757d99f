package io.herald.actors.replication;

import com.typesafe.config.Config;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the sizes of the messages that replicate the plan or one of the allocator's tables. Akka
 * silently discards a message that exceeds its maximum frame size, so this class logs a warning at
 * half of that size, and an error above it. Not thread-safe.
 */
public final class MessageSizes {

  private static final Logger log = LoggerFactory.getLogger(MessageSizes.class);

  /** The fraction of the maximum message size at which a warning is logged. */
  static final double WARNING_THRESHOLD = 0.5;

  /**
   * The bytes of each frame that are reserved for Akka's own data: addresses, keys and gossip
   * metadata.
   */
  private static final int ENVELOPE_BYTES = 4096;

  private final int limit;
  private final Map<String, Integer> lengths = new HashMap<>();
  private boolean warned;

  MessageSizes(long largestFrame) {
    limit = Math.toIntExact(largestFrame - ENVELOPE_BYTES);
  }

  public static MessageSizes of(Config config) {
    return new MessageSizes(config.getBytes("akka.remote.artery.advanced.maximum-frame-size"));
  }

  /** Returns the size in bytes of the largest replicated value that fits into one Akka message. */
  public int limit() {
    return limit;
  }

  /**
   * Records the size of the value that is written under a replicated key, and logs if it is large.
   *
   * @return the size of the largest current value of any key, as a fraction of {@link #limit}
   */
  public double record(String key, int bytes) {
    lengths.put(key, bytes);
    int largest = lengths.values().stream().mapToInt(Integer::intValue).max().orElse(0);
    double share = (double) largest / limit;
    if (bytes > limit) {
      log.atError()
          .addKeyValue("key", key)
          .addKeyValue("bytes", bytes)
          .addKeyValue("limit", limit)
          .log("a message is too large: other speakers may not receive this change");
    } else if (share >= WARNING_THRESHOLD && !warned) {
      log.atWarn()
          .addKeyValue("key", key)
          .addKeyValue("bytes", bytes)
          .addKeyValue("limit", limit)
          .log(
              "a message to the other speakers exceeds half of the size limit: it will be dropped if it grows beyond the limit");
    }
    warned = share >= WARNING_THRESHOLD;
    return share;
  }
}
