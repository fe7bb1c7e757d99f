package io.herald.health.heartbeat;

import java.util.UUID;

/**
 * Identifies a speaker's cluster, so that two clusters on one network notice each other. All
 * members agree on these 128 bits.
 */
public record ClusterIdentity(long high, long low) {
  /** The identity of a speaker that has not joined a cluster. It is never foreign. */
  public static final ClusterIdentity NONE = new ClusterIdentity(0, 0);

  public static ClusterIdentity of(UUID id) {
    return new ClusterIdentity(id.getMostSignificantBits(), id.getLeastSignificantBits());
  }

  /** Returns whether both speakers are in a cluster, but not in the same one. */
  public boolean isForeignTo(ClusterIdentity other) {
    return !equals(NONE) && !other.equals(NONE) && !equals(other);
  }

  /** Written out, because a record's own method is slow under C1 and each hello calls it. */
  @Override
  public boolean equals(Object other) {
    return other instanceof ClusterIdentity that && high == that.high && low == that.low;
  }

  @Override
  public int hashCode() {
    return 31 * Long.hashCode(high) + Long.hashCode(low);
  }

  @Override
  public String toString() {
    return equals(NONE) ? "none" : new UUID(high, low).toString();
  }
}
