package io.herald.health.neighbor;

import io.herald.model.net.Link;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Probes other hosts by ARP or NDP. No method blocks. */
public interface LanProbes {

  /** For a speaker without interfaces. */
  LanProbes NONE = new LanProbes() {};

  /** The result of a check. */
  enum Result {
    ANSWERED,
    /** No probe was answered, or there is no path. */
    SILENT,
    /** The rate limit had no room, so nothing is known. */
    NOT_PROBED
  }

  /** Returns this node's usable interfaces. */
  default List<Link> links() {
    return List.of();
  }

  /** Returns whether a frame was captured that arrived after this {@link System#nanoTime}. */
  default boolean hasReceivedSince(long nanos) {
    return false;
  }

  /** Checks whether another host answers on any of these paths. */
  default CompletionStage<Result> check(List<NeighborPath> paths, Duration timeout) {
    return CompletableFuture.completedStage(Result.SILENT);
  }
}
