/**
 * The command {@code explain}, which says whether a Service is announced, and if not, why. The
 * other classes work out that diagnosis and the hints and tables that follow it.
 */
@NullMarked
package io.herald.commands.explain;

import org.jspecify.annotations.NullMarked;
