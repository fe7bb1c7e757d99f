/** Turns the spreading table into nftables scripts. Pure; datapath/DESIGN.md explains the rules. */
@NullMarked
package io.herald.datapath.rules;

import org.jspecify.annotations.NullMarked;
