package io.herald.actors.replication;

import com.typesafe.config.Config;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the size of the messages that replicate the address plan. Akka silently discards a message
 * that is larger than its frame, so this warns long before. Not thread-safe.
 */
public final class MessageSizes {

  private static final Logger log = LoggerFactory.getLogger(MessageSizes.class);

  /** The fraction of the limit at which a warning is logged. */
  static final double WARNING_THRESHOLD = 0.5;

  /** Space for Akka's envelope: addresses, keys and gossip metadata. */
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

  /** The size of the largest value that fits into a message, in bytes. */
  public int limit() {
    return limit;
  }

  /** Records a message's size, and returns the largest size as a fraction of the limit. */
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
          .log("a message of the plan is large: it may be dropped if it grows");
    }
    warned = share >= WARNING_THRESHOLD;
    return share;
  }
}
