/** The parts of the output that {@code status}, {@code doctor} and {@code explain} share. */
@NullMarked
package io.herald.commands.report;

import org.jspecify.annotations.NullMarked;
