/**
 * Turns the state of the cluster into the rows, notes and exit status that several commands share,
 * mainly {@code status}, {@code doctor} and {@code explain}.
 */
@NullMarked
package io.herald.commands.report;

import org.jspecify.annotations.NullMarked;
