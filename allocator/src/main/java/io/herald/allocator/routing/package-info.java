/**
 * Replicates the BGP routes and neighbors to the speakers, and reports on their sessions. Start
 * reading at {@link io.herald.allocator.routing.RoutingActor}.
 */
@NullMarked
package io.herald.allocator.routing;

import org.jspecify.annotations.NullMarked;
