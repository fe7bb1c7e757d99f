/**
 * Connects BGP to the rest of the speaker: passes the routes that the allocator has planned to FRR,
 * and reports the state of the sessions to the cluster.
 */
@NullMarked
package io.herald.bgp.node;

import org.jspecify.annotations.NullMarked;
