/** The command {@code ui}, which serves the speakers' live page on localhost. */
@NullMarked
package io.herald.commands.ui;

import org.jspecify.annotations.NullMarked;
