package io.herald.health.heartbeat;

/** Why a datagram was dropped. Such datagrams are counted and never answered. */
public enum Rejection implements Decoded {
  /** Too short or too long to be a hello. */
  LENGTH,
  /** The magic number or the version is wrong. */
  NOT_A_HELLO,
  /** Signed with an unknown key: that of another mesh, or from a failed rotation. */
  UNKNOWN_KEY,
  /** The key is known, but the signature is wrong. */
  FORGED,
  /** Authentic, with a field out of range. */
  BAD_FIELD,
  /** Authentic, but it did not come from the address that it names. */
  WRONG_ADDRESS,
  /** An authentic note from a process that is considered dead: its hello has to come first. */
  UNHEARD,
  /** Authentic, but a duplicate or older than one that was already received. */
  REPLAYED
}
