/**
 * The interface to the Kubernetes API: one watch, the status of Services, events, and the Lease
 * that limits the cluster to one allocator. The module {@code kubernetes} implements it.
 */
@NullMarked
package io.herald.model.api;

import org.jspecify.annotations.NullMarked;
