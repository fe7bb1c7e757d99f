/**
 * Decides which node announces each address with ARP or NDP, and which nodes are its standbys.
 * Start reading at {@link io.herald.allocator.placement.Placement}.
 */
@NullMarked
package io.herald.allocator.placement;

import org.jspecify.annotations.NullMarked;
