/**
 * Decides which node announces each address with ARP or NDP, and which nodes are its standbys. The
 * announcing node is the address's <i>owner</i>, and the standbys take over if it fails. A
 * <i>speaker</i> is the Herald process on a node. The <i>allocator</i> runs in the speaker that
 * holds a Lease, and publishes these decisions as the <i>plan</i>. Start reading at {@link
 * io.herald.placement.owners.Placement}.
 */
@NullMarked
package io.herald.placement.owners;

import org.jspecify.annotations.NullMarked;
