/**
 * The BGP neighbors and routes of the nodes, and each node's report about its sessions. The
 * allocator computes the routes for all nodes, and each speaker applies those of its own node.
 */
@NullMarked
package io.herald.model.routing;

import org.jspecify.annotations.NullMarked;
