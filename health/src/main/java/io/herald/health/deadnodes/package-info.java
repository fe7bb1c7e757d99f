/**
 * Marks the pods of dead nodes not ready, so that Services stop sending connections to them before
 * Kubernetes notices the failure. {@code Verdicts} decides which nodes are dead, {@link PodMarker}
 * acts through the API server, and the actor {@link DeadNodes} connects both to timers, probes and
 * the other speakers.
 */
@NullMarked
package io.herald.health.deadnodes;

import org.jspecify.annotations.NullMarked;
