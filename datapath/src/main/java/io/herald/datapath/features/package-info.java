/** Loads the rules that skip dead pods, answer ping and accept virtual MAC addresses. */
@NullMarked
package io.herald.datapath.features;

import org.jspecify.annotations.NullMarked;
