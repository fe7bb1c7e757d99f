package io.herald.health.heartbeat;

/**
 * A message that one speaker process sends to another over the heartbeat port, after they have
 * exchanged heartbeats. It may be lost, but it cannot be forged, replayed or redirected to another
 * process.
 *
 * @param sender the incarnation (random process ID) of the sending process
 * @param receiver the incarnation of the receiving process
 * @param sequence a number that increases with every datagram of the sender, as in a heartbeat
 * @param content at most {@link PeerMessageCodec#MAX_CONTENT} opaque bytes, which are not copied
 */
public record PeerMessage(long sender, long receiver, long sequence, byte[] content)
    implements Decoded {}
