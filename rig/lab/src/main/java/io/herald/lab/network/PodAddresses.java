package io.herald.lab.network;

/** A pair of addresses (or networks) of the pod network. */
public record PodAddresses(String ipv4, String ipv6) {}
