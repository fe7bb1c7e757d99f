/** The two kernel interfaces that nft does not cover: conntrack entries and unicast filters. */
@NullMarked
package io.herald.datapath.netlink;

import org.jspecify.annotations.NullMarked;
