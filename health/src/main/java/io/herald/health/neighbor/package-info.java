/**
 * Chooses the paths on which another host is probed by ARP or NDP, and decides which replies count.
 */
@NullMarked
package io.herald.health.neighbor;

import org.jspecify.annotations.NullMarked;
