/** Computes the table of served addresses and the condition {@code VirtualMAC}. Pure. */
@NullMarked
package io.herald.allocator.noderules;

import org.jspecify.annotations.NullMarked;
