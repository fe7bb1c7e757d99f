/**
 * Decides which node answers for an address. {@link io.herald.announcer.AnnouncementController},
 * one actor on each node, follows the plan and the other speakers, and starts an {@link
 * io.herald.announcer.AnnouncerActor} for each address that this node announces. {@code DESIGN.md}
 * explains the design.
 */
@NullMarked
package io.herald.announcer;

import org.jspecify.annotations.NullMarked;
