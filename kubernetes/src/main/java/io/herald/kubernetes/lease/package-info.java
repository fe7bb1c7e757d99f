/**
 * Leader election on a Lease (coordination.k8s.io/v1), so that only one allocator writes to the API
 * server. {@code KubernetesLease} explains why there are never two holders.
 *
 * <p>The default durations are those of Kubernetes' own controllers. However, the API server gives
 * priority to those controllers' Leases, whereas Herald's requests share a queue with all other
 * service accounts. So a holder whose renewals were delayed by an overload keeps the Lease if no
 * other process has taken it.
 *
 * <p>In rare cases, the server applies an allocator's write after the Lease has passed to the next
 * allocator. Such a write cannot undo the next allocator's writes, because its resource version
 * conflicts. It can give a Service an address that the next allocator has given to another Service.
 * Both statuses then show the address, until the next allocation pass gives one of the Services a
 * new one. Even then, the plan has a single owner for the address.
 */
@NullMarked
package io.herald.kubernetes.lease;

import org.jspecify.annotations.NullMarked;
