package io.herald.model.sessions;

import java.util.Locale;

/**
 * What a takeover does to the clients of an address, as {@link MoveEffects} judges it. A standby
 * takes over on a mere suspicion only if that ends no session, and helps new clients.
 */
public enum TakeoverHarm {
  /** No session depends on the announcing node. */
  NO_CONNECTIONS,
  /** The standby has verified that it can pass packets to the nodes that have the connections. */
  CONNECTIONS_SURVIVE,
  /** The takeover would end no session, but the announcing node has all the pods. */
  NO_OTHER_POD,
  CUTS_TCP,
  CUTS_SCTP,
  CUTS_UDP,
  CUTS_AFFINITY,
  UNKNOWN_PORTS;

  /** Returns the name in JSON, such as {@code cuts-tcp}. */
  public String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Returns whether the takeover from a silent node waits for proof that the node has failed. */
  public boolean needsProof() {
    return this != NO_CONNECTIONS && this != CONNECTIONS_SURVIVE;
  }

  public boolean endsSessions() {
    return needsProof() && this != NO_OTHER_POD;
  }
}
