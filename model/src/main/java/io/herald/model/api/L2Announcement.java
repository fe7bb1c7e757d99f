package io.herald.model.api;

import io.herald.model.plan.LinkSelection;
import io.herald.model.snapshot.ServiceKey;

/**
 * A node that announces a Service at layer 2. A Service has two when two nodes announce its two
 * addresses.
 *
 * @param links the interfaces on which it announces any of the Service's addresses
 */
public record L2Announcement(ServiceKey service, String node, LinkSelection links) {}
