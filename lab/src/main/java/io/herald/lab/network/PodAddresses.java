package io.herald.lab.network;

/**
 * A pair of addresses (or networks) of the pod network.
 *
 * @param ipv4 the IPv4 address or network
 * @param ipv6 the IPv6 address or network
 */
public record PodAddresses(String ipv4, String ipv6) {}
