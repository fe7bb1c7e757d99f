/** Answers questions about the allocator's last decision, and lists its problems. */
@NullMarked
package io.herald.allocator.explain;

import org.jspecify.annotations.NullMarked;
