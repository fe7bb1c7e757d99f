/** The command {@code undo}, which takes back an unfinished update of the speakers. */
@NullMarked
package io.herald.commands.undo;

import org.jspecify.annotations.NullMarked;
