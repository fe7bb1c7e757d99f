package io.herald.health.heartbeat;

import java.util.Map;

/**
 * Counters since the service started, for metrics.
 *
 * @param sent datagrams passed to the kernel
 * @param sendErrors datagrams that the kernel refused (no route, interface down, firewall)
 * @param received authentic hellos
 * @param rejected dropped datagrams, by reason
 * @param refusals ICMP port-unreachable errors and refused TCP connections
 * @param probes TCP connection attempts to the nodes of silent peers
 * @param probesAnswered the attempts that succeeded, which means that the peer was only paused
 * @param stalls how often this node's own tick was too late to check the deadlines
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
