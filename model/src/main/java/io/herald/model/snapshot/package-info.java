/**
 * The Services, endpoints and Nodes of the Kubernetes API as plain values, and the snapshot that
 * combines them. The values have only the fields that the allocator's decisions need. The allocator
 * adds to each Node what the speakers report about it.
 */
@NullMarked
package io.herald.model.snapshot;

import org.jspecify.annotations.NullMarked;
