/**
 * One speaker's view of the other nodes, and the feed that distributes it. The announcer module's
 * {@code NodeStates} derives the view.
 */
@NullMarked
package io.herald.model.nodes;

import org.jspecify.annotations.NullMarked;
