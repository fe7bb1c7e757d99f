package io.herald.announcer.arpndp;

/**
 * Counters of one address since it was announced.
 *
 * @param requestsReceived requests for it on the interfaces where it is announced
 * @param responsesSent replies to those requests
 * @param gratuitousSent gratuitous announcements, including defenses and refreshes
 * @param clientUpdatesSent unicast requests to clients that had asked for it
 * @param conflictsSeen frames in which another host claimed it
 */
public record AddressStats(
    long requestsReceived,
    long responsesSent,
    long gratuitousSent,
    long clientUpdatesSent,
    long conflictsSeen) {}
