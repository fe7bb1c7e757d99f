/**
 * Reports the allocator's decisions to users through conditions, events and status objects.
 *
 * <p>Only the Lease's holder writes statuses, so two writers never fight over an object, and the
 * load on the API server does not grow with the number of nodes. In return, statuses are not
 * updated while nobody holds the Lease. Events need no Lease. {@code IPAllocated} and {@code
 * nodeAssigned} are published as in MetalLB, and other events once until their cause has gone.
 */
@NullMarked
package io.herald.allocator.report;

import org.jspecify.annotations.NullMarked;
