/**
 * Generates the nftables scripts that skip pods, hold packets and sample connections. The classes
 * do no I/O.
 */
@NullMarked
package io.herald.datapath.pods.script;

import org.jspecify.annotations.NullMarked;
