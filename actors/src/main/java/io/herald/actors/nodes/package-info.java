/** Distributes the state of the other nodes to the actors of one speaker. */
@NullMarked
package io.herald.actors.nodes;

import org.jspecify.annotations.NullMarked;
