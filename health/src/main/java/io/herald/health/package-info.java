/**
 * Decides whether the other nodes are healthy. {@link io.herald.health.NodeFailureDetector}
 * collects heartbeats and probe results, and publishes the status of each node. The module's {@code
 * DESIGN.md} gives an overview.
 */
@NullMarked
package io.herald.health;

import org.jspecify.annotations.NullMarked;
