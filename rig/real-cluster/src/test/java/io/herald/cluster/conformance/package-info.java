/**
 * The tests of {@code bin/test conformance}, each with a cluster of its own. They run outside CI.
 */
@NullMarked
package io.herald.cluster.conformance;

import org.jspecify.annotations.NullMarked;
