/**
 * Selects the frames that libpcap captures, and captures those of protocols other than ARP and NDP.
 */
@NullMarked
package io.herald.packets.capture;

import org.jspecify.annotations.NullMarked;
