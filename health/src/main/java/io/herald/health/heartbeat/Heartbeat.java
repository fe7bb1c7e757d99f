package io.herald.health.heartbeat;

import java.net.InetSocketAddress;

/**
 * A heartbeat datagram. {@link HeartbeatCodec} describes its layout.
 *
 * @param sender the sender's address and port, which must match the datagram's source
 * @param cluster the sender's cluster, or {@link ClusterIdentity#NONE} before it has joined one
 * @param incarnation a random number, never 0, that identifies the sender's process
 * @param sequence the microseconds since the sender's process started, which increase with every
 *     datagram
 * @param echoIncarnation the receiver's incarnation as the sender last saw it, or 0
 * @param echoSequence the highest sequence number that the sender received from that incarnation
 * @param intervalMillis the sender's current heartbeat interval, 1 to 65535 ms
 * @param leaving whether the sender is about to stop
 * @param subscribe whether the sender watches the receiver, and so requests a heartbeat in every
 *     interval
 * @param answer whether the sender requests an immediate reply
 */
public record Heartbeat(
    InetSocketAddress sender,
    ClusterIdentity cluster,
    long incarnation,
    long sequence,
    long echoIncarnation,
    long echoSequence,
    int intervalMillis,
    boolean leaving,
    boolean subscribe,
    boolean answer)
    implements Decoded {}
