package io.herald.lab.probe;

/**
 * The host that sends ARP and NDP queries. It exists only in the frames that the probe sends, so
 * its neighbor cache is always empty and the client's own cache never learns from the answers.
 */
public record Observer(String mac, String ipv4, String ipv6) {}
