/**
 * The frames of address resolution: ARP (RFC 826, RFC 5227) for IPv4 and Neighbor Discovery (RFC
 * 4861) for IPv6, in Ethernet. Also the TCP segments of the forwarding check.
 *
 * <p>Each packet is a record whose components have the names of the RFC. Anybody on the LAN can
 * send anything, so decoders are strict: a frame that a receiver must or may ignore decodes to
 * {@code null}, never to an exception. Nothing here sends, receives or stores frames.
 */
@NullMarked
package io.herald.packets.frame;

import org.jspecify.annotations.NullMarked;
