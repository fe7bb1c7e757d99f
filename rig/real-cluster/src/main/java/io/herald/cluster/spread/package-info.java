/** Compares spread Services with ordinary ones: {@link io.herald.cluster.spread.SpreadCommand}. */
@NullMarked
package io.herald.cluster.spread;

import org.jspecify.annotations.NullMarked;
