/**
 * Computes the table of addresses and pods that the speakers' nftables rules need, and the
 * Services' condition {@code VirtualMAC}, without any I/O.
 */
@NullMarked
package io.herald.placement.noderules;

import org.jspecify.annotations.NullMarked;
