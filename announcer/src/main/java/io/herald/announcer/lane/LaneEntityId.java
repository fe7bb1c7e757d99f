package io.herald.announcer.lane;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.Lane;

/** An announcer's sharding entity ID, {@code lane|address}. A lane is one speaker's shard. */
public record LaneEntityId(Lane lane, IpAddress address) {

  private static final char SEPARATOR = '|';

  public static LaneEntityId parse(String entityId) {
    int separator = entityId.lastIndexOf(SEPARATOR);
    return new LaneEntityId(
        new Lane(entityId.substring(0, separator)),
        IpAddress.parse(entityId.substring(separator + 1)));
  }

  /** Returns the lane part of an entity ID, which is the shard ID. */
  static String laneOf(String entityId) {
    return entityId.substring(0, Math.max(0, entityId.lastIndexOf(SEPARATOR)));
  }

  @Override
  public String toString() {
    return lane.id() + SEPARATOR + address;
  }
}
