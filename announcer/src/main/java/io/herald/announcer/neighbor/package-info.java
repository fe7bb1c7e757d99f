/**
 * Probes other hosts by ARP or NDP, and decides which replies count. The stand-in and the dead-node
 * check share this package. It does no I/O.
 */
@NullMarked
package io.herald.announcer.neighbor;

import org.jspecify.annotations.NullMarked;
