/**
 * Generates the nftables scripts of the node rules, and evaluates the probes that test them. The
 * classes do no I/O.
 */
@NullMarked
package io.herald.datapath.rules;

import org.jspecify.annotations.NullMarked;
