/**
 * Supports the operator commands with a client for the speakers, and with pure functions that
 * diagnose problems, plan moves and redact reports.
 */
@NullMarked
package io.herald.commands.operator;

import org.jspecify.annotations.NullMarked;
