/**
 * Decides which nodes are dead. {@link io.herald.health.deadnodes.verdict.Verdicts} is the state
 * machine. The package is pure: it has no clock, actor, socket or API client.
 */
@NullMarked
package io.herald.health.deadnodes.verdict;

import org.jspecify.annotations.NullMarked;
