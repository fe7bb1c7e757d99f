/**
 * Maintains and probes the rules that pass packets between nodes. These rules spread addresses, and
 * keep connections alive when an address moves.
 */
@NullMarked
package io.herald.datapath.connections;

import org.jspecify.annotations.NullMarked;
