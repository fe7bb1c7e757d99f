/**
 * The heartbeat protocol between speakers, which detects failures within a fraction of a second.
 *
 * <p>Every speaker sends small datagrams ({@link Hello}) to the peers that it watches and to those
 * that watch it. {@link HelloService} turns them, or their absence, into {@link Observation}s. This
 * package does not decide who announces an address.
 *
 * <p><b>Failure detection.</b> There are four signs of a failure, the fastest first:
 *
 * <ol>
 *   <li><i>New incarnation</i>: a restarted process has a new random number, so the old process is
 *       dead. This is reported one round trip after the first datagram.
 *   <li><i>Port unreachable</i>: the process is gone but its kernel runs. Each watched peer has a
 *       connected socket, which receives the ICMP error (RFC 1122 section 4.1.3.3) for the next
 *       hello. ICMP is not authenticated, so another hello is sent at once, and the peer is
 *       suspected after a second error or {@link HelloSettings#CONFIRM_TIMEOUT} without a reply. A
 *       refused TCP connection counts as such an error.
 *   <li><i>Silence</i>: neither the peer nor its node answers for most of {@link
 *       HelloSettings#deadline()}, as after a power or cable failure.
 *   <li><i>Stall</i>: the node's kernel answers, but the peer is silent for {@link
 *       HelloSettings#stalledDeadline()}.
 * </ol>
 *
 * <p><b>Stalled or dead.</b> A long garbage collection looks like a power failure, but the kernel
 * still completes TCP connections for a paused process. So the peer's TCP port is probed shortly
 * before the deadline, and the longer deadline applies while the probes succeed. See {@link
 * HostProbe}.
 *
 * <p><b>False alarms.</b> A dedicated thread does all the work, and reads all pending datagrams
 * before it checks deadlines. If its own tick was late, it extends them: the first pause during a
 * peer's silence restarts the deadline, and each further one adds only its own length. A peer that
 * was never heard stays {@code UNKNOWN}, because a firewall looks the same; the cluster's slower
 * failure detector decides about it.
 *
 * <p><b>Watching.</b> {@link WatchPlan} decides who watches whom. While either side of a pair
 * watches the other, both send one hello per interval; {@link Hello#subscribe()} requests that. All
 * other known speakers get a hello every few seconds, which is how two clusters find each other.
 *
 * <p><b>Security.</b> Nothing is accepted without the mesh key (HMAC-SHA256, 128 bits). Replays
 * fail: a datagram names its sender's address and its receiver's incarnation, a new incarnation is
 * accepted only if it echoes a sequence number from the last second, the incarnation that it
 * replaced is never accepted again, and sequence numbers must increase. Forged ICMP can only cause
 * a suspicion that the next hello clears, and a takeover probes the LAN first. An attacker who can
 * hold back datagrams can deliver them late, but controls the network anyway.
 *
 * <p>{@link PeerState} is the pure state machine, {@link PeerTable} holds one for each peer, and
 * {@link HelloService} adds the sockets and the thread.
 */
@NullMarked
package io.herald.health.hello;

import org.jspecify.annotations.NullMarked;
