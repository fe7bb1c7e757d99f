/**
 * The generic form of the tables that the allocator replicates beside the plan: those for BGP
 * routes, for spread addresses, and for the pods and options that the other nftables rules need.
 */
@NullMarked
package io.herald.model.table;

import org.jspecify.annotations.NullMarked;
