/**
 * The entry point of the program {@code herald}, and its root command. The subcommand {@code
 * speaker} runs in the DaemonSet's pods. Users run the others, usually as {@code kubectl herald}.
 * Apart from {@code settings} and the shell completion, those are in the subpackages.
 */
@NullMarked
package io.herald.commands;

import org.jspecify.annotations.NullMarked;
