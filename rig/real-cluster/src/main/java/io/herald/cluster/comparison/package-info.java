/**
 * Measures Herald's column of the comparison with MetalLB. See {@link
 * io.herald.cluster.comparison.ComparisonCommand}.
 */
@NullMarked
package io.herald.cluster.comparison;

import org.jspecify.annotations.NullMarked;
