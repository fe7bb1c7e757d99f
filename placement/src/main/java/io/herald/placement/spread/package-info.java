/**
 * Decides how the connections of spread addresses are divided among the nodes, without any I/O.
 * {@link io.herald.placement.spread.SpreadPlanner} is the entry point. The module {@code datapath}
 * turns its table into nftables rules.
 */
@NullMarked
package io.herald.placement.spread;

import org.jspecify.annotations.NullMarked;
