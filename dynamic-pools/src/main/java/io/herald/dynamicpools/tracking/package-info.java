/**
 * Turns DHCP leases and IPv6 prefixes into the ranges of ordinary pools, for the allocator. It does
 * no I/O.
 */
@NullMarked
package io.herald.dynamicpools.tracking;

import org.jspecify.annotations.NullMarked;
