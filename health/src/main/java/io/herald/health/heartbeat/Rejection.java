package io.herald.health.heartbeat;

/**
 * The reason why a datagram on the heartbeat port was dropped. Such datagrams are counted and never
 * answered. The names of the constants are released as metric labels, and must not change.
 */
public enum Rejection implements Decoded {
  /** The datagram is too short or too long to be a heartbeat or a peer's message. */
  LENGTH,
  /**
   * The datagram's magic number or version is wrong. "Hello" is the heartbeat's name in metrics.
   */
  NOT_A_HELLO,
  /**
   * The datagram is signed with an unknown key, such as that of another Herald installation or one
   * left from a failed key rotation.
   */
  UNKNOWN_KEY,
  /** The datagram names a known key, but its signature is wrong. */
  FORGED,
  /** The datagram has a valid signature, but a field is out of range. */
  BAD_FIELD,
  /**
   * The datagram has a valid signature, but the sender or receiver that it names is not the actual
   * one.
   */
  WRONG_ADDRESS,
  /**
   * The datagram is a valid message from a peer that is considered dead. A heartbeat from that peer
   * has to arrive first.
   */
  UNHEARD,
  /**
   * The datagram has a valid signature, but it is a duplicate, or older than one that has already
   * arrived.
   */
  REPLAYED
}
