/**
 * The commands that move addresses between nodes: {@code move}, {@code drain} and {@code
 * rebalance}. They do so by annotating Services and labelling Nodes, to which the allocator reacts.
 */
@NullMarked
package io.herald.commands.move;

import org.jspecify.annotations.NullMarked;
