package io.herald.health.heartbeat;

import java.util.UUID;

/**
 * The 128-bit ID of a speaker's Akka cluster, on which all members agree. Heartbeats carry it, so
 * that two clusters on one network notice each other.
 */
public record ClusterIdentity(long high, long low) {
  /**
   * The identity of a speaker that has not joined a cluster. Such a speaker never counts as
   * belonging to another cluster.
   */
  public static final ClusterIdentity NONE = new ClusterIdentity(0, 0);

  public static ClusterIdentity of(UUID id) {
    return new ClusterIdentity(id.getMostSignificantBits(), id.getLeastSignificantBits());
  }

  /** Returns whether both speakers are in a cluster, but not in the same one. */
  public boolean isForeignTo(ClusterIdentity other) {
    return !equals(NONE) && !other.equals(NONE) && !equals(other);
  }

  /**
   * Compares the two identities field by field. The method is written by hand because it runs for
   * every heartbeat, and a record's generated method is slow under the JVM's C1 compiler.
   */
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
