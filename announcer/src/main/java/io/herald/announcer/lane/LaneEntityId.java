package io.herald.announcer.lane;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.Lane;

/**
 * An announcer's entity ID in Cluster Sharding, such as {@code 10.0.0.1:7946#42|192.0.2.10}.
 *
 * @param lane the cluster member ID of the speaker that runs the announcer, which is also the shard
 *     ID
 * @param address the address that the announcer announces
 */
public record LaneEntityId(Lane lane, IpAddress address) {

  private static final char SEPARATOR = '|';

  public static LaneEntityId parse(String entityId) {
    int separator = entityId.lastIndexOf(SEPARATOR);
    return new LaneEntityId(
        new Lane(entityId.substring(0, separator)),
        IpAddress.parse(entityId.substring(separator + 1)));
  }

  /**
   * Returns the part of an entity ID before the separator: the speaker's cluster member ID, which
   * is the shard ID.
   */
  static String laneOf(String entityId) {
    return entityId.substring(0, Math.max(0, entityId.lastIndexOf(SEPARATOR)));
  }

  @Override
  public String toString() {
    return lane.id() + SEPARATOR + address;
  }
}
