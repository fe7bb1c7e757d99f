/** The command {@code explain}, which says whether a Service is announced, and why not. */
@NullMarked
package io.herald.commands.explain;

import org.jspecify.annotations.NullMarked;
