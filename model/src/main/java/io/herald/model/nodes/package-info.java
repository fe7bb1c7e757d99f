/**
 * The state of the other nodes as one speaker sees it, and the allocator's summary of the cluster's
 * Node objects. The module {@code health} derives the state from heartbeats and probes.
 */
@NullMarked
package io.herald.model.nodes;

import org.jspecify.annotations.NullMarked;
