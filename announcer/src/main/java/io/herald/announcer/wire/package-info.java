/**
 * The speaker's packet I/O. This package opens the node's network interfaces with libpcap, runs the
 * threads that capture and send frames, and reports problems with interfaces and kernel settings.
 * It connects them to the protocol logic in the packages {@code arpndp}, {@code neighbor} and
 * {@code standin}. Start reading at {@link io.herald.announcer.wire.Wire}.
 *
 * <p>The package uses no actors, so it keeps answering while the actor system restarts, and a
 * request is answered on the thread that captured it. The caller decides which addresses the node
 * answers for, with one exception: {@code StallGuard} withdraws them all after a long pause of the
 * process.
 *
 * <p><b>Threads.</b>
 *
 * <ul>
 *   <li>{@code wire-<interface>} ({@code LinkCapture}) exists once for each open interface and owns
 *       its libpcap handle. It wakes up for frames that pass the kernel's filter, and answers
 *       requests.
 *   <li>{@code wire-announcer} ({@code SenderThread}) owns {@code GratuitousSender}, {@code
 *       AddressProbes} and {@code GroupReports}, probes other nodes, and calls the {@code
 *       WireListener}. It wakes up for commands and when a packet is due.
 *   <li>{@code wire-links} ({@code LinkMonitor}) owns the set of open interfaces, their multicast
 *       groups and the capture filter ({@code LinkPorts}). It wakes up for rtnetlink events and
 *       tasks.
 * </ul>
 *
 * <p>The threads share the map of announced addresses, the set of standby addresses, the list of
 * interfaces and each interface's {@code ClientCache}. Other work is passed between them as
 * commands, and they wait for each other only in {@code close}. {@code AddressWire.withdraw}
 * removes an address from the map before it returns, and {@code announce} adds it before the first
 * frame is sent.
 *
 * <p><b>Interfaces.</b> A netlink event only wakes up {@code LinkMonitor}, which then reads the
 * state of all interfaces, so a lost event is harmless. Without netlink, the state is polled every
 * second. Solicited-node groups are joined for standby addresses too, so that switches with MLD
 * snooping already deliver their solicitations when a takeover begins. Herald answers on a bridge
 * or bond instead of its members, but on the members of a VRF instead of the VRF.
 *
 * <p><b>Conflicts.</b> If a host that is not a speaker uses an address that Herald has not
 * announced before, that host keeps the address. An address that Herald already uses is announced
 * despite such a host, and defended at most once in {@code GratuitousSender.DEFENSE_INTERVAL_NANOS}
 * (RFC 5227, 2.4 c). Between two speakers, the higher epoch wins.
 *
 * <p><b>Warm-up.</b> {@code WarmUp} and {@code TakeoverWarmUp} run the code of a takeover at
 * startup, so that it is loaded and compiled before the first real one. After changing that code,
 * run {@code bin/bench classes} to update the list of classes in the JVM's class data sharing
 * archive.
 *
 * <p><b>Pitfalls.</b> {@code CaptureFilter} describes two pitfalls of libpcap's filters. There are
 * four others:
 *
 * <ul>
 *   <li>A filter must not be replaced, nor a handle closed, while libpcap's loop runs in another
 *       thread.
 *   <li>Each interface's whole capture buffer counts as resident memory of the process.
 *   <li>A multicast socket keeps its memberships when the interface disappears, so an interface
 *       gets new sockets each time it is opened.
 *   <li>After filtering, libpcap restores a VLAN tag that the kernel had removed, so the decoder
 *       has to check for it.
 * </ul>
 */
@NullMarked
package io.herald.announcer.wire;

import org.jspecify.annotations.NullMarked;
