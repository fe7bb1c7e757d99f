/**
 * Generates the scripts for Herald's nftables rules, and evaluates the probes that test those
 * rules. The classes do no I/O.
 */
@NullMarked
package io.herald.datapath.rules;

import org.jspecify.annotations.NullMarked;
