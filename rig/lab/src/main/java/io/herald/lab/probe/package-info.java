/**
 * The stopwatch: a small process in the client's namespace that continuously sends requests to a
 * Service's address, and records the time and the sender of each answer.
 *
 * <p>There are four kinds of probe, see {@link io.herald.lab.probe.ProbeSpec.Kind}. UDP echo and
 * TCP requests go all the way to a pod, with a warm or an empty neighbor cache. ARP and NDP probes
 * only resolve the address, like a host that has never seen it. Their sender is an
 * <em>observer</em> with its own MAC and IP addresses, so that the answers do not refresh the
 * client's cache. The process also captures which host claims which address, so that moves and
 * duplicate answers can be counted from the frames.
 *
 * <p>Times are {@link System#nanoTime()}, which on Linux is the same clock for all processes, so
 * the lab can compare them with the time at which it disconnected a link. The lab uses the process
 * through {@link io.herald.lab.probe.Client}, and the two exchange one JSON object per line.
 */
@NullMarked
package io.herald.lab.probe;

import org.jspecify.annotations.NullMarked;
