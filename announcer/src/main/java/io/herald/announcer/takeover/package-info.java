/**
 * Decides whether this node should answer for an address. {@link
 * io.herald.announcer.takeover.Takeover#decide} is a pure function from a {@link
 * io.herald.announcer.takeover.Situation} to a {@link io.herald.announcer.takeover.Decision}. It
 * follows these principles:
 *
 * <ul>
 *   <li><b>A takeover needs no coordination.</b> The first of the owner and standbys that is not
 *       considered dead answers, and the plan is updated later.
 *   <li><b>Epochs resolve conflicts.</b> A takeover uses an epoch above all known ones, and a node
 *       that is told of a higher epoch yields. Epochs never decrease, so a node that returns with
 *       an old plan cannot win.
 *   <li><b>A hand-over leaves no gap.</b> The old owner answers until the new one confirms. It
 *       stops at once only if another node outranks it, no Service holds the address, or its own
 *       link is down.
 *   <li><b>The LAN is probed before a takeover.</b> If the old owner still answers, only the
 *       network path of its heartbeats has failed, and it keeps the address.
 * </ul>
 */
@NullMarked
package io.herald.announcer.takeover;

import org.jspecify.annotations.NullMarked;
