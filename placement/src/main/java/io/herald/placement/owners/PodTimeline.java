package io.herald.placement.owners;

import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.ServiceKey;
import java.util.Map;
import java.util.Set;

/**
 * The facts about the Services' pods that {@link Placement} needs and that depend on time.
 *
 * @param stableNodes for each address that waits to move to its Service's pods, the nodes that have
 *     had those pods for {@code StablePods.STABILIZATION_TIMEOUT}; see {@link
 *     PlacementResult#nodesWithLocalPods}
 * @param replaced the Services whose ready pods have all just been replaced
 * @param unreadyTooLong the Services that have been without a ready pod for {@code
 *     PodChanges.UNREADY_TIMEOUT}
 */
public record PodTimeline(
    Map<IpAddress, Set<String>> stableNodes,
    Map<ServiceKey, Replacement> replaced,
    Set<ServiceKey> unreadyTooLong) {

  public static final PodTimeline NONE = new PodTimeline(Map.of(), Map.of(), Set.of());

  /**
   * The state of a Service's pods just after they were replaced. The constants are ordered from the
   * most to the least likely to have clients.
   */
  public enum Replacement {
    /** An old pod may still be running and have clients. */
    OLD_PODS_REMAIN,
    /**
     * The old pods have ended. The new pods may have had clients for a while, because they became
     * ready before their node's speaker did, as after a reboot.
     */
    BEFORE_SPEAKER,
    /** The old pods have ended, and the new pods have only just become ready. */
    COMPLETE
  }
}
