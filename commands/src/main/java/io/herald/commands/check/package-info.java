/**
 * The commands that work on configuration in files or in a running cluster, and change nothing:
 * {@code check}, {@code plan} and {@code convert}. The other classes read the files, or each look
 * for one kind of mistake or exceeded limit.
 */
@NullMarked
package io.herald.commands.check;

import org.jspecify.annotations.NullMarked;
