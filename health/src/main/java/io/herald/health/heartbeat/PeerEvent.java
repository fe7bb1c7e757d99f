package io.herald.health.heartbeat;

/** The inputs of a {@link PeerState}. */
sealed interface PeerEvent {
  /** Time has passed. */
  record Tick() implements PeerEvent {}

  /** This process was paused for this long, and the peer's silence meanwhile proves nothing. */
  record OwnStall(long nanos) implements PeerEvent {}

  /** An authentic hello came from the peer's address. */
  record Received(Heartbeat heartbeat) implements PeerEvent {}

  /** ICMP says that nothing listens on the peer's port. */
  record PortUnreachable() implements PeerEvent {}

  /** The peer's kernel has completed a TCP connection to the peer's port. */
  record HostAnswered() implements PeerEvent {}

  /** This node starts or stops watching the peer. */
  record Watch(boolean watched) implements PeerEvent {}

  Tick TICK = new Tick();
  PortUnreachable PORT_UNREACHABLE = new PortUnreachable();
  HostAnswered HOST_ANSWERED = new HostAnswered();
}
