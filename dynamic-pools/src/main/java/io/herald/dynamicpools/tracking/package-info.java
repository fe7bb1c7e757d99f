/** Turns leases and prefixes into the ranges of ordinary pools, for the allocator. Pure. */
@NullMarked
package io.herald.dynamicpools.tracking;

import org.jspecify.annotations.NullMarked;
