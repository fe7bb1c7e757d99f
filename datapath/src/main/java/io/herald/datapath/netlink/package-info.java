/**
 * Accesses the kernel directly through netlink, where the {@code nft} program is unsuitable or too
 * slow: conntrack entries, route lookups, unicast filters, and frequent reads of nftables state.
 */
@NullMarked
package io.herald.datapath.netlink;

import org.jspecify.annotations.NullMarked;
