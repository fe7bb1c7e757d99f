/**
 * The node's network interfaces ("links"). {@code LinkScanner} and {@code KernelRoutes} read their
 * state and routes from the kernel, {@code LinkMonitor} tracks changes, and {@code GroupMembership}
 * joins multicast groups on them. {@code SenderThread} is the thread on which announcements and
 * probes are sent.
 */
@NullMarked
package io.herald.packets.link;

import org.jspecify.annotations.NullMarked;
