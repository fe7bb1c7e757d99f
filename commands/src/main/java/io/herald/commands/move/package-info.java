/**
 * The commands that move addresses between nodes: {@code move}, {@code drain} and {@code
 * rebalance}.
 */
@NullMarked
package io.herald.commands.move;

import org.jspecify.annotations.NullMarked;
