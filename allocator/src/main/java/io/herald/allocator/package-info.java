/**
 * The allocator: one actor in the whole cluster, which assigns addresses to Services and chooses
 * the nodes that announce them. Start reading at {@link io.herald.allocator.AllocatorActor}.
 */
@NullMarked
package io.herald.allocator;

import org.jspecify.annotations.NullMarked;
