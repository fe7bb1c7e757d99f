/**
 * The ARP and NDP logic for the addresses of this node. {@code ArpNdpResponder} answers requests,
 * {@code GratuitousSender} announces addresses, {@code AddressProbes} tests whether an address is
 * unused, and {@code ForeignClaims} detects conflicts. {@code PacketCeiling} and {@code ArpBudget}
 * limit the packet rate, {@code GroupReports} repeats MLD reports, and {@code VirtualMacFrames}
 * inserts virtual MAC addresses.
 *
 * <p>These classes open no sockets and start no threads. They send through a {@code FramePort}, and
 * the package {@code wire} calls them with captured frames and the current time.
 */
@NullMarked
package io.herald.announcer.arpndp;

import org.jspecify.annotations.NullMarked;
