/**
 * The wire: answers for addresses on the node's interfaces, announces them, and watches for other
 * stations that claim them. Start with {@link io.herald.announcer.wire.Wire}.
 *
 * <p>Plain Java without actors: it outlives restarts of the actor system, and a request is answered
 * on the thread that captured it. Which addresses it answers for is decided elsewhere, with one
 * exception: when the hello's beat is overdue, it withdraws them all itself.
 *
 * <ul>
 *   <li>{@code wire-ETH}, one for each open interface ({@code LinkResponder}), owns its libpcap
 *       handle: loop, filter, close. It wakes for frames that pass the kernel's filter.
 *   <li>{@code wire-announcer} ({@code WireThread}) owns {@code GratuitousSender}, {@code Probes}
 *       and {@code GroupReports}, and calls the listener. It wakes for commands, and when something
 *       is due.
 *   <li>{@code wire-links} ({@code LinkMonitor}) owns the list of open interfaces, the groups and
 *       the choice of filter ({@code LinkPorts}). It wakes for rtnetlink events and tasks.
 * </ul>
 *
 * <p>Shared between them are the map from address to {@code Answer}, the set of standbys, the list
 * of interfaces and each interface's {@code ClientMemory}. Everything else is passed on as a
 * command, and threads wait for each other only in {@code close}. {@code withdraw} removes the
 * address from the map before it returns; {@code announce} puts it in before the first announcement
 * is sent.
 *
 * <p><b>The kernel's filter</b> ({@code CaptureFilter}) follows the pools, not the addresses we
 * own, so a takeover does not touch it. While the pools are unknown or too many, or an address
 * outside them is announced, it lets everything through.
 *
 * <p><b>Announcing</b> ({@code AnnouncementSchedule}, {@code GratuitousSender}): of thousands of
 * addresses every first frame goes out before any repeat, 3,000 in about 100 ms; repeats draw on a
 * budget of 10,000 frames a second. Each refresh also asks who has the address: a station that has
 * it too and never speaks unasked is found by its answer.
 *
 * <p><b>Switches that count ARP packets</b> (Dynamic ARP Inspection) shut a port that sends more
 * than 15 within a second. {@code PacketCeiling} counts what goes out unasked.
 *
 * <p><b>Interfaces</b>: a netlink event only wakes the thread, which reads the state afresh, so a
 * lost event does no harm. Without netlink the state is read every second, and a problem reported.
 * Solicited-node groups are really joined, for standbys as well, so that snooping switches know. A
 * bridge or bond speaks for its members; members of a VRF speak for themselves. When one of our
 * interfaces hears another one, the one with the lower index speaks for both.
 *
 * <p><b>Conflicts</b>: another host keeps an address that is new to the LAN. An address that is in
 * use is announced all the same, and defended with one announcement in 10 s (RFC 5227, 2.4 c).
 * Between speakers epochs decide. A hardware address is a speaker's while a report names it, and a
 * minute longer ({@code SpeakerMacs}).
 *
 * <p><b>Warm-up</b>: {@code Wire.open} answers, announces and probes for made-up addresses on the
 * loopback interface a few hundred times, so that the first takeover finds the code loaded and
 * compiled; 0.2 to 0.5 s. {@code Rehearsal} does the same for what is decided. After a change to a
 * takeover's code {@code bin/bench classes} records the archive's list again. Counting and logging
 * come after the wire was told.
 *
 * <p><b>Traps that cost time</b>
 *
 * <ul>
 *   <li>libpcap 1.10's optimizer compiles {@code field & 0xffffffff = 0 and ...} to "never". The
 *       filter compares by order; a property test runs random pools through libpcap itself.
 *   <li>libpcap applies a new filter once more itself, to what the kernel's buffer may still hold.
 *       {@code inbound} is never true there, which loses the first answer after each change of the
 *       pools. So the handle's direction is set instead.
 *   <li>A filter may not be replaced, and a handle not be closed, while libpcap's loop runs in
 *       another thread.
 *   <li>The whole capture buffer of each interface counts as resident memory of the process.
 *   <li>A multicast socket keeps its own list of memberships, which does not notice that the
 *       interface went away; so each opening of an interface has sockets of its own.
 *   <li>Behind the filter libpcap puts back a VLAN tag that the kernel had taken off, so the
 *       decoder has to look for it.
 * </ul>
 */
@NullMarked
package io.herald.announcer.wire;

import org.jspecify.annotations.NullMarked;
