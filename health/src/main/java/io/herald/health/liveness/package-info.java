/** The state of the other nodes, from which {@link NodeStates} derives the view. It is pure. */
@NullMarked
package io.herald.health.liveness;

import org.jspecify.annotations.NullMarked;
