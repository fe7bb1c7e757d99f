/** Spreading an address over several nodes: the table that the allocator writes. */
@NullMarked
package io.herald.model.spread;

import org.jspecify.annotations.NullMarked;
