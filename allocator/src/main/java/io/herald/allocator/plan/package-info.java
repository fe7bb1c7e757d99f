/** Computes a term's plan from that of earlier terms, and writes it to every speaker. */
@NullMarked
package io.herald.allocator.plan;

import org.jspecify.annotations.NullMarked;
