/**
 * Derives the status of each other node from heartbeats and probe results. Start with {@link
 * NodeStates}. The package does no I/O.
 */
@NullMarked
package io.herald.health.liveness;

import org.jspecify.annotations.NullMarked;
