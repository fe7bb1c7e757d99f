/**
 * What all commands share: their base class, the parsing of common options, and output to the
 * terminal as tables, JSON, YAML or a progress line.
 */
@NullMarked
package io.herald.commands.cli;

import org.jspecify.annotations.NullMarked;
