package io.herald.lab.bench.peers;

/**
 * What the client saw of one contender in one run.
 *
 * @param takeoverMillis the time from the failure to the first frame with which another node claims
 *     the address
 * @param outageMillis the longest time without an answer to datagrams or to new connections,
 *     whichever was longer, with a warm neighbor cache
 * @param unansweredMillis the longest time without an answer to address resolution requests, which
 *     is how long a client with an empty neighbor cache waits
 * @param lost requests without an answer
 * @param twoAnswerersMillis how long two nodes answered
 */
record Measurement(
    String contender,
    double takeoverMillis,
    double outageMillis,
    double unansweredMillis,
    int lost,
    double twoAnswerersMillis) {}
