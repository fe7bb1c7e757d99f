/**
 * The generic form of the tables that the allocator replicates beside the plan: those for BGP
 * routes, for spread addresses, and for the other node rules.
 */
@NullMarked
package io.herald.model.table;

import org.jspecify.annotations.NullMarked;
