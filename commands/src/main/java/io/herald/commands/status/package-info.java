/** The command {@code status}, which shows the state of speakers and pools. */
@NullMarked
package io.herald.commands.status;

import org.jspecify.annotations.NullMarked;
