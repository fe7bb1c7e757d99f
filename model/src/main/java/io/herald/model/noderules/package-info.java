/** The table from which speakers skip dead pods, answer ping and use virtual MAC addresses. */
@NullMarked
package io.herald.model.noderules;

import org.jspecify.annotations.NullMarked;
