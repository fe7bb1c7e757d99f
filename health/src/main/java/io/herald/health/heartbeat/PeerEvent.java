package io.herald.health.heartbeat;

/** An input of the {@link PeerState} state machine. */
sealed interface PeerEvent {
  /** Time has passed, so the peer's deadline has to be checked. */
  record Tick() implements PeerEvent {}

  /**
   * This process was paused for {@code nanos}. It could not receive heartbeats in that time, so the
   * peer's deadline has to be extended.
   */
  record OwnStall(long nanos) implements PeerEvent {}

  /** A heartbeat with a valid signature has arrived from the peer's address. */
  record Received(Heartbeat heartbeat) implements PeerEvent {}

  /**
   * An ICMP error or a refused TCP connection indicates that no process listens on the peer's port.
   */
  record PortUnreachable() implements PeerEvent {}

  /** The peer's kernel has completed a TCP connection to the peer's port. */
  record HostAnswered() implements PeerEvent {}

  /**
   * This speaker starts or stops watching the peer, that is, checking the deadline for its
   * heartbeats.
   */
  record Watch(boolean watched) implements PeerEvent {}

  Tick TICK = new Tick();
  PortUnreachable PORT_UNREACHABLE = new PortUnreachable();
  HostAnswered HOST_ANSWERED = new HostAnswered();
}
