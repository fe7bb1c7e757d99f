package io.herald.health.heartbeat;

import java.util.Map;

/**
 * The counters of the heartbeat service since it started, for metrics.
 *
 * @param sent datagrams passed to the kernel
 * @param sendErrors datagrams that the kernel refused (no route, interface down, firewall)
 * @param received heartbeats and peer messages that were accepted
 * @param rejected dropped datagrams, by reason
 * @param refusals ICMP port-unreachable errors and refused TCP connections
 * @param probes TCP connection attempts to the nodes of peers whose heartbeats were overdue
 * @param probesAnswered the attempts that succeeded, which means that the peer was only paused
 * @param stalls how often this process was paused for so long that it extended the peers' deadlines
 */
public record HeartbeatStats(
    long sent,
    long sendErrors,
    long received,
    Map<Rejection, Long> rejected,
    long refusals,
    long probes,
    long probesAnswered,
    long stalls) {}
