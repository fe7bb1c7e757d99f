/**
 * Writes the status of Services, Kubernetes events, and MetalLB's status objects.
 *
 * <p>Except for events, each write is sent only while this process holds the allocator's Lease,
 * because it may have been queued before the Lease was lost.
 *
 * <p>ServiceL2Status and ServiceBGPStatus objects and the status of IPAddressPools are watched, and
 * ConfigurationState objects are listed once per {@code ConfigurationStateWriter.RESYNC_INTERVAL}.
 * An object that another client deletes or edits is therefore repaired. An object left by MetalLB
 * or by a dead node is reused if it is still needed, and deleted otherwise. These objects have no
 * owner reference, because the allocator moves between pods.
 */
@NullMarked
package io.herald.kubernetes.writers;

import org.jspecify.annotations.NullMarked;
