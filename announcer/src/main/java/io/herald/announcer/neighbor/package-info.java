/** Sends the ARP and NDP probes of other hosts, within one rate limit. It does no I/O. */
@NullMarked
package io.herald.announcer.neighbor;

import org.jspecify.annotations.NullMarked;
