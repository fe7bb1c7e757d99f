package io.herald.model.api;

import io.herald.model.plan.LinkSelection;
import io.herald.model.snapshot.ServiceKey;

/**
 * The fact that one node announces one Service by ARP or NDP, as a ServiceL2Status object shows it.
 * A Service whose two addresses have different owners has two of these.
 *
 * @param links the interfaces on which the node announces any of the Service's addresses
 */
public record L2Announcement(ServiceKey service, String node, LinkSelection links) {}
