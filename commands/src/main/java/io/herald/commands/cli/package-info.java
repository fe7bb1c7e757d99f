/**
 * What all commands share: the base class, the options for the kubeconfig, and output to the
 * terminal.
 */
@NullMarked
package io.herald.commands.cli;

import org.jspecify.annotations.NullMarked;
