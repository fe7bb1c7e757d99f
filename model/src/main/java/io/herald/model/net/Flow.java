package io.herald.model.net;

/**
 * One entry of the kernel's connection tracking (conntrack).
 *
 * @param destination the address to which the client sends
 * @param port the port to which the client sends, or 0 if the protocol has none
 * @param pod the destination after address translation
 * @param answered whether a reply has been seen
 * @param assured whether the flow has had repeated traffic in both directions, which for TCP means
 *     that the handshake was completed
 */
public record Flow(
    int protocol,
    IpAddress client,
    int clientPort,
    IpAddress destination,
    int port,
    IpAddress pod,
    int podPort,
    boolean answered,
    boolean assured,
    TcpState state) {

  public static final int TCP = 6;
  public static final int UDP = 17;

  /** The state of a TCP connection, as far as Herald needs it. */
  public enum TcpState {
    /** The connection is being opened or closed, or the flow is not TCP. */
    OTHER,
    /** The client waits for no acknowledgment, and no packet has passed for more than a second. */
    IDLE,
    /** The client waits for no acknowledgment, and a packet has passed within a second. */
    WORKING,
    /**
     * The client's last data has not been acknowledged, and a packet has passed within a second. A
     * healthy upload looks like this too.
     */
    WAITING,
    /**
     * The client's last data has not been acknowledged, and no packet has passed for more than a
     * second. The fault can be the pod's or the client's.
     */
    STALLED
  }

  public boolean isTcp() {
    return protocol == TCP;
  }

  public boolean isUdp() {
    return protocol == UDP;
  }

  /** Returns whether this is an established TCP connection, which may be stalled. */
  public boolean isEstablished() {
    return state != TcpState.OTHER;
  }

  public boolean isWorking() {
    return state == TcpState.WORKING;
  }

  public boolean isWaiting() {
    return state == TcpState.WAITING;
  }

  public boolean isStalled() {
    return state == TcpState.STALLED;
  }

  /**
   * Returns whether this is an established TCP connection, or another flow with repeated traffic in
   * both directions.
   */
  public boolean isOpen() {
    return assured && (!isTcp() || isEstablished());
  }

  /** Returns the connection as its client sees it. */
  public TcpConnection connection() {
    return new TcpConnection(client, clientPort, destination, port);
  }
}
