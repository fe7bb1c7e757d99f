/**
 * Generates the nftables scripts for ping, virtual MAC addresses and gateways. The classes do no
 * I/O.
 */
@NullMarked
package io.herald.datapath.local.script;

import org.jspecify.annotations.NullMarked;
