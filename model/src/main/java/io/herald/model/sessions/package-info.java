/**
 * The one judge of what a move or a takeover of an address does to its sessions, {@link
 * io.herald.model.sessions.MoveEffects}.
 */
@NullMarked
package io.herald.model.sessions;

import org.jspecify.annotations.NullMarked;
