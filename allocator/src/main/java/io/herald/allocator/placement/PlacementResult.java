package io.herald.allocator.placement;

import io.herald.model.api.Event;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.Plan;
import io.herald.model.snapshot.ServiceKey;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;

/**
 * A {@link Plan}, which says which node announces each address, and the reasons for it.
 *
 * @param explanations why each address has this owner, or none
 * @param unannounced why addresses are unannounced, or announced by a node that cannot serve them
 * @param unannouncedServices why Services are not announced at one of their addresses
 * @param nodesWithLocalPods for each address the nodes with ready pods that its owner lacks, if a
 *     Service prefers to be served on the same node. If that lasts, the address moves there
 * @param events the events of this placement, including warnings that were already published
 */
public record PlacementResult(
    Plan plan,
    SortedMap<IpAddress, String> explanations,
    SortedMap<IpAddress, Unannounced> unannounced,
    Map<ServiceKey, Unannounced> unannouncedServices,
    Map<IpAddress, Set<String>> nodesWithLocalPods,
    List<Event> events) {}
