package io.herald.speaker.simulation;

/**
 * A bug planted in the code around the announcer, to show that the simulation detects its effect.
 * {@link PlantedBugTest} plants bugs in the announcer itself.
 */
public enum Bug {
  NONE,
  DEAD_NODE_COUNTS_AS_UP,
  TAKEOVER_KEEPS_EPOCH,
  CLAIMS_NEED_THE_CLUSTER,
  HAND_OVERS_NEED_THE_CLUSTER,
  /** A probed owner only replies, as a switch with a cache would. */
  OWNER_ONLY_REPLIES,
  CLAIMS_NEVER_EXPIRE,
  ANSWERS_AFTER_A_PAUSE,
  CLAIMS_ARE_NEVER_IN_DOUBT,
  CARRIER_IS_NOT_REPORTED,
  LEASE_IGNORED,
  PLAN_DROPS_UNREACHABLE_OWNERS,
  NEW_TERM_REVIVES_FIRST_PLAN,
  RESTART_CLEARS_THE_WIRE,
  STAND_IN_IGNORES_DEATH,
  STANDS_IN_AFTER_A_BOOT,
  STOPS_WITHOUT_A_STAND_IN,
  /** A retiring owner leaves new clients to its successor, even after that has died. */
  RETIREMENT_NEVER_ENDS,
  KUBELETS_ARE_NOT_ASKED
}
