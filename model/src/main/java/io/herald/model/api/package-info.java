/**
 * The interfaces and values through which Herald uses the Kubernetes API: watching the cluster,
 * writing statuses and events, holding the allocator's Lease, and marking the pods of dead nodes as
 * not ready. The module {@code kubernetes} implements the interfaces.
 */
@NullMarked
package io.herald.model.api;

import org.jspecify.annotations.NullMarked;
