/**
 * Support for capturing frames with libpcap: the kernel filter for ARP, NDP and the forwarding
 * check ({@code CaptureFilter}), the TCP source ports of that check ({@code ProbePorts}), and
 * polled captures for other protocols, such as DHCP ({@code PolledCaptures}). The threads that
 * capture ARP and NDP are in {@code io.herald.announcer.wire}.
 */
@NullMarked
package io.herald.packets.capture;

import org.jspecify.annotations.NullMarked;
