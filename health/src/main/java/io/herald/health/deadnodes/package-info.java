/**
 * Withdraws the endpoints of dead nodes, as {@code DESIGN.md} describes. {@code Verdicts} decides,
 * {@link PodMarker} acts through the API server, and the actor {@link DeadNodes} connects them to
 * timers, probes and the other speakers.
 */
@NullMarked
package io.herald.health.deadnodes;

import org.jspecify.annotations.NullMarked;
