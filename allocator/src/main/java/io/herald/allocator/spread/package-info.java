/**
 * Decides how spread addresses are divided among the nodes. Pure; datapath/DESIGN.md has the rules.
 */
@NullMarked
package io.herald.allocator.spread;

import org.jspecify.annotations.NullMarked;
