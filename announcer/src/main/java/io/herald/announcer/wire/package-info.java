/**
 * Answers for addresses on the node's interfaces, announces them, and watches for other hosts that
 * claim them. Start with {@link io.herald.announcer.wire.Wire}.
 *
 * <p>The package uses no actors, so it outlives restarts of the actor system, and a request is
 * answered on the thread that captured it. Other code decides which addresses it answers for, with
 * one exception: it withdraws them all when the hello's heartbeat is overdue. It has these threads:
 *
 * <ul>
 *   <li>{@code wire-ETH} ({@code LinkCapture}), one per open interface, owns the libpcap handle. It
 *       wakes for frames that pass the kernel's filter.
 *   <li>{@code wire-announcer} ({@code WireThread}) owns {@code GratuitousSender}, {@code Probes}
 *       and {@code GroupReports}, and calls the listener. It wakes for commands and timed work.
 *   <li>{@code wire-links} ({@code LinkMonitor}) owns the open interfaces, their groups and the
 *       filter ({@code LinkPorts}). It wakes for rtnetlink events and tasks.
 * </ul>
 *
 * <p>The threads share the map of announced addresses, the set of standby addresses, the list of
 * interfaces and each interface's {@code ClientCache}. Everything else is passed as a command, and
 * threads wait for each other only in {@code close}. {@code withdraw} removes an address from the
 * map before it returns, and {@code announce} adds it before the first frame is sent.
 *
 * <p><b>Interfaces.</b> A netlink event only wakes the thread, which then reads the whole state, so
 * a lost event is harmless. Without netlink the state is polled every second. Solicited-node groups
 * are joined for standby addresses too, so that snooping switches already deliver them. A bridge or
 * bond answers for its members, but the members of a VRF answer themselves.
 *
 * <p><b>Conflicts.</b> A foreign host keeps an address that is new to the LAN. An address that is
 * in use is announced anyway, and defended at most once in 10 s (RFC 5227, 2.4 c). Between
 * speakers, epochs decide.
 *
 * <p><b>Warm-up.</b> {@code WarmUp} and {@code TakeoverWarmUp} run a takeover's code at startup, so
 * that the first real takeover finds it loaded and compiled. After changing that code, run {@code
 * bin/bench classes} to update the class archive's list.
 *
 * <p><b>Pitfalls.</b> {@code CaptureFilter} describes two more in libpcap.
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
