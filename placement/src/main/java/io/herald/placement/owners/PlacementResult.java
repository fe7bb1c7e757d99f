package io.herald.placement.owners;

import io.herald.model.api.Event;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.Plan;
import io.herald.model.snapshot.ServiceKey;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A {@link Plan}, which says which node announces each address, and the reasons for it.
 *
 * @param observed the allocator's best guess at which nodes really announce. Unlike the plan, it
 *     names the node that would take over from an owner that may be dead
 * @param explanations for each address, why it has this owner or no owner
 * @param unannounced the reason for each address that has no owner, or whose owner cannot serve it
 * @param unannouncedServices the reason for each Service that is not announced or not served at one
 *     of its addresses
 * @param nodesWithLocalPods for each address that waits to move to its Service's pods, the nodes
 *     that have those pods. The caller lists a node in {@link PodTimeline#stableNodes} once it has
 *     been in this map for {@code StablePods.STABILIZATION_TIMEOUT}, and the address can then move
 *     there
 * @param events the Kubernetes events to publish. A warning is included for as long as its cause
 *     lasts, so the caller must skip those that it has already published
 */
public record PlacementResult(
    Plan plan,
    Plan observed,
    Map<IpAddress, String> explanations,
    Map<IpAddress, Unannounced> unannounced,
    Map<ServiceKey, Unannounced> unannouncedServices,
    Map<IpAddress, Set<String>> nodesWithLocalPods,
    List<Event> events) {}
