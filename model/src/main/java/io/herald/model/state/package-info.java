/** This speaker's view of the cluster, which outlives its actor systems. */
@NullMarked
package io.herald.model.state;

import org.jspecify.annotations.NullMarked;
