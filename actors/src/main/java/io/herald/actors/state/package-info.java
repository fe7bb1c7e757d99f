/** This speaker's view of the cluster, which outlives its actor systems. */
@NullMarked
package io.herald.actors.state;

import org.jspecify.annotations.NullMarked;
