/**
 * Pools whose addresses come from a DHCP server or from the router's IPv6 prefix. This package has
 * the speaker's actor for them, and the data that the speakers and the allocator replicate.
 */
@NullMarked
package io.herald.dynamicpools;

import org.jspecify.annotations.NullMarked;
