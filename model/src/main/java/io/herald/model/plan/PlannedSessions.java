package io.herald.model.plan;

import java.util.Set;

/**
 * What the speakers must know of an address's Services to judge a takeover.
 *
 * @param kinds the kinds of sessions that depend on the announcing node
 * @param podsOnlyOnOwner whether no other node than the owner has a serving pod
 */
public record PlannedSessions(Set<SessionKind> kinds, boolean podsOnlyOnOwner) {

  public PlannedSessions {
    kinds = Set.copyOf(kinds);
  }

  /** Returns the sessions of an address that has pods on other nodes than its owner. */
  public static PlannedSessions of(SessionKind... kinds) {
    return new PlannedSessions(Set.of(kinds), false);
  }
}
