/**
 * The routes that nodes announce over BGP. The allocator computes them, and each node applies its
 * own.
 */
@NullMarked
package io.herald.model.routing;

import org.jspecify.annotations.NullMarked;
