/**
 * Decides by a vote among the speakers which nodes are dead. {@link
 * io.herald.health.deadnodes.verdict.Verdicts} is the state machine. The package has no clock,
 * actor, socket or API client.
 */
@NullMarked
package io.herald.health.deadnodes.verdict;

import org.jspecify.annotations.NullMarked;
