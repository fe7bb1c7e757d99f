/**
 * How to probe another host by ARP or NDP, and whose answer counts. The stand-in and the dead-node
 * check share it. It does no I/O.
 */
@NullMarked
package io.herald.announcer.neighbor;

import org.jspecify.annotations.NullMarked;
