/**
 * {@code bin/bench scale}: measures what a change costs among thousands of Services. Each version
 * of Herald gets a {@link io.herald.cluster.scale.Site}, which grows from size to size.
 */
@NullMarked
package io.herald.cluster.scale;

import org.jspecify.annotations.NullMarked;
