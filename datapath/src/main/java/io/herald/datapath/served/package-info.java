/** Loads the rules that skip dead pods, answer ping and accept virtual MAC addresses. */
@NullMarked
package io.herald.datapath.served;

import org.jspecify.annotations.NullMarked;
