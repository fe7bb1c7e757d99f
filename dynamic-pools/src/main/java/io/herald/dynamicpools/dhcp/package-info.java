/**
 * A DHCP client that maintains many leases. It does no I/O: the caller supplies the time, and sends
 * and receives the frames.
 */
@NullMarked
package io.herald.dynamicpools.dhcp;

import org.jspecify.annotations.NullMarked;
