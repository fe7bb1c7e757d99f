package io.herald.health.neighbor;

import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Probes other hosts by ARP or NDP. No method blocks. */
public interface LanHostProbes {

  /**
   * An implementation for a speaker that captures packets on no interface. Every probe goes
   * unanswered.
   */
  LanHostProbes NONE = new LanHostProbes() {};

  /** The result of probing a host by ARP or NDP. */
  enum Result {
    ANSWERED,
    /** No probe was answered, or there was no interface from which to send one. */
    SILENT,
    /**
     * No probe was sent because this speaker has reached its ARP rate limit, so nothing is known
     * about the host.
     */
    NOT_PROBED
  }

  /** Returns the interfaces of this node from which probes can be sent. */
  default List<Link> links() {
    return List.of();
  }

  /** Returns the paths to the hosts whose answer shows that this node is not cut off. */
  default List<NeighborPath> referencePaths(NodeIdentity silent, IpAddress self) {
    return LanReference.paths(silent, self, links());
  }

  /**
   * Returns whether any interface has captured a frame, such as a client's ARP request, that
   * arrived after the {@link System#nanoTime} {@code nanos}.
   */
  default boolean hasReceivedSince(long nanos) {
    return false;
  }

  /**
   * Sends ARP or NDP requests on these paths, and completes with whether any was answered within
   * the timeout.
   */
  default CompletionStage<Result> check(List<NeighborPath> paths, Duration timeout) {
    return CompletableFuture.completedStage(Result.SILENT);
  }
}
