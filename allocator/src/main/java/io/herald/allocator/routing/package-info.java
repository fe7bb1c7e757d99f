/**
 * Decides which routes each node advertises over BGP, and replicates the routes and the BGP
 * neighbors to the speakers. Start reading at {@link io.herald.allocator.routing.RoutingDecision}.
 */
@NullMarked
package io.herald.allocator.routing;

import org.jspecify.annotations.NullMarked;
