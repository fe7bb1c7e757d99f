/**
 * {@code bin/bench scale}: measures what a change costs among thousands of Services. One {@link
 * io.herald.cluster.scale.Site} grows from size to size, and each version of Herald takes its turn
 * at each size.
 */
@NullMarked
package io.herald.cluster.scale;

import org.jspecify.annotations.NullMarked;
