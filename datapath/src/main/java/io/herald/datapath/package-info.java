/**
 * Loads the node rules, which are Herald's nftables rules, into the kernel and keeps them current.
 * Start reading at {@link io.herald.datapath.NodeRules}.
 */
@NullMarked
package io.herald.datapath;

import org.jspecify.annotations.NullMarked;
