/**
 * Decides whether this node should answer for an address. {@link
 * io.herald.announcer.takeover.Takeover#decide} is a pure function from a {@link
 * io.herald.announcer.takeover.Situation} to a {@link io.herald.announcer.takeover.Decision}. Its
 * table is in {@code announcer/DESIGN.md}. It follows these principles:
 *
 * <ul>
 *   <li><b>A takeover needs no coordination.</b> The first candidate that is not considered dead
 *       answers, and the plan is updated later.
 *   <li><b>Epochs resolve conflicts.</b> A takeover uses an epoch above all known ones, and a node
 *       that learns of a higher epoch yields. Epochs never decrease, so a node that returns with an
 *       old plan cannot win.
 *   <li><b>A hand-over leaves no gap.</b> The old owner answers until the new one confirms. It
 *       stops at once only for a higher claim, when no Service holds the address, or when its own
 *       link is down.
 *   <li><b>The LAN is probed before an address is claimed.</b> If the old owner still answers, only
 *       the hello's path has failed.
 * </ul>
 */
@NullMarked
package io.herald.announcer.takeover;

import org.jspecify.annotations.NullMarked;
