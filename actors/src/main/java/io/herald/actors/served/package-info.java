/** The table from which speakers skip dead pods, answer ping and use virtual MAC addresses. */
@NullMarked
package io.herald.actors.served;

import org.jspecify.annotations.NullMarked;
