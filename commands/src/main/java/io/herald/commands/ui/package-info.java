/** The command {@code ui}, which serves the speakers' status page on localhost. */
@NullMarked
package io.herald.commands.ui;

import org.jspecify.annotations.NullMarked;
