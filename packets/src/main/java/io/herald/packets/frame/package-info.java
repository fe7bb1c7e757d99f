/**
 * Encodes and decodes Ethernet frames: ARP (RFC 826, RFC 5227) for IPv4, Neighbor Discovery (RFC
 * 4861) for IPv6, and the TCP segments of the forwarding check. Multicast listener reports, router
 * solicitations and UDP datagrams are only encoded.
 *
 * <p>A decoded packet is a record whose components are named as in the RFC. Any host on the LAN can
 * send arbitrary bytes, so the decoders are strict: for a frame that a receiver must or may ignore,
 * they return {@code null} and never throw. This package does no I/O.
 */
@NullMarked
package io.herald.packets.frame;

import org.jspecify.annotations.NullMarked;
