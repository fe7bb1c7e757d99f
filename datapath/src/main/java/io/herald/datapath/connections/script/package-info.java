/** Generates the nftables scripts that pass packets between nodes. The classes do no I/O. */
@NullMarked
package io.herald.datapath.connections.script;

import org.jspecify.annotations.NullMarked;
