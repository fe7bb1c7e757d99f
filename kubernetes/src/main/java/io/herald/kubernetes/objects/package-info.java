/**
 * Writes to the Kubernetes API: the status of Services, events, and status objects.
 *
 * <p>All writes except events are fenced, because a queue may outlive the Lease. Status objects
 * (ServiceL2Status, ServiceBGPStatus, the status of IPAddressPools) are compared with a watch, and
 * ConfigurationStates with a list once a minute. A deleted or edited object is therefore repaired,
 * and one left by MetalLB or a dead node is adopted if it matches and deleted otherwise. These
 * objects have no owner reference, because the allocator moves between pods.
 */
@NullMarked
package io.herald.kubernetes.objects;

import org.jspecify.annotations.NullMarked;
