/** A DHCP client for many leases. It is pure: the caller supplies the time and the frames. */
@NullMarked
package io.herald.dynamicpools.dhcp;

import org.jspecify.annotations.NullMarked;
