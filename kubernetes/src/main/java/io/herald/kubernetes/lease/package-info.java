/**
 * The Lease (coordination.k8s.io/v1) that lets a single allocator write. {@code KubernetesLease}
 * explains why there are never two holders.
 *
 * <p>The default durations are those of Kubernetes' own controllers. The API server prioritizes
 * their Leases, whereas Herald's requests share the queue of all service accounts. A FlowSchema
 * would fix that, but no version of its API is served by all releases from 1.25 on, and {@code
 * kubectl apply -k} fails on an unknown kind. So a term can resume after an overload.
 *
 * <p>A write that {@code FencedWrites} could not stop in time cannot undo the next allocator's
 * writes, because the patch conflicts. It can give a Service an address that the next allocator has
 * given to another. Both statuses then show the address until the next pass gives one Service a new
 * one. The plan always has a single owner for the address.
 */
@NullMarked
package io.herald.kubernetes.lease;

import org.jspecify.annotations.NullMarked;
