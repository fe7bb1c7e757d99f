/**
 * Decides which addresses this node answers ARP and NDP for. {@link
 * io.herald.announcer.AnnouncementController}, one actor on each node, follows the plan and the
 * state of the other speakers. It starts a sharded {@link io.herald.announcer.AnnouncerActor} for
 * each address that this node announces.
 */
@NullMarked
package io.herald.announcer;

import org.jspecify.annotations.NullMarked;
