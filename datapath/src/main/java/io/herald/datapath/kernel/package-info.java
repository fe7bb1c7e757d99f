/**
 * Accesses the kernel through the {@code nft} program, {@code /proc} and {@code /sys}. Netlink is
 * used where {@code nft} is unsuitable or too slow.
 */
@NullMarked
package io.herald.datapath.kernel;

import org.jspecify.annotations.NullMarked;
