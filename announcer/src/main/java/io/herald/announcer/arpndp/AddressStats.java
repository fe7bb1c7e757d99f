package io.herald.announcer.arpndp;

/**
 * The ARP or NDP counters of one address since this node started to answer for it.
 *
 * @param requestsReceived the requests for the address on the interfaces where it is announced
 * @param gratuitousSent the gratuitous announcements, including periodic ones and those that answer
 *     a conflict
 * @param clientUpdatesSent the unicast requests that were sent to known clients to update their
 *     caches
 * @param conflictsSeen the frames in which another host used the address
 */
public record AddressStats(
    long requestsReceived,
    long responsesSent,
    long gratuitousSent,
    long clientUpdatesSent,
    long conflictsSeen) {}
