/**
 * The command {@code bundle}, which collects the files for a bug report and redacts secrets in
 * them.
 */
@NullMarked
package io.herald.commands.bundle;

import org.jspecify.annotations.NullMarked;
