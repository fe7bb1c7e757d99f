/**
 * Decides which routes each node advertises over BGP. Start reading at {@link
 * io.herald.placement.routes.RoutingDecision}.
 */
@NullMarked
package io.herald.placement.routes;

import org.jspecify.annotations.NullMarked;
