/**
 * Decides whether the other nodes are healthy. {@link io.herald.health.HealthMonitor} collects all
 * evidence and publishes the result. {@code DESIGN.md} explains the design.
 */
@NullMarked
package io.herald.health;

import org.jspecify.annotations.NullMarked;
