/**
 * The entries of the allocator's table of spread addresses. Each entry says how the connections to
 * one address are divided among nodes.
 */
@NullMarked
package io.herald.model.spread;

import org.jspecify.annotations.NullMarked;
