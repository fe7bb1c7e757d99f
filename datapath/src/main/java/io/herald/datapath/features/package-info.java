/**
 * Contains {@link io.herald.datapath.features.NodeRules}, the entry point to the nftables rules
 * that a speaker loads on its node. The other classes load the rules that skip dead pods, answer
 * ping, accept virtual MAC addresses and send replies through gateways.
 */
@NullMarked
package io.herald.datapath.features;

import org.jspecify.annotations.NullMarked;
