package io.herald.announcer.sharding;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.MemberId;

/**
 * An announcer's entity ID in Cluster Sharding, such as {@code 10.0.0.1:7946#42|192.0.2.10}.
 *
 * @param memberId the cluster member ID of the speaker that runs the announcer, which is also the
 *     shard ID
 */
public record AnnouncerId(MemberId memberId, IpAddress address) {

  private static final char SEPARATOR = '|';

  public static AnnouncerId parse(String entityId) {
    int separator = entityId.lastIndexOf(SEPARATOR);
    return new AnnouncerId(
        new MemberId(entityId.substring(0, separator)),
        IpAddress.parse(entityId.substring(separator + 1)));
  }

  /**
   * Returns the part of an entity ID before the separator: the speaker's cluster member ID, which
   * is the shard ID.
   */
  static String shardIdOf(String entityId) {
    return entityId.substring(0, Math.max(0, entityId.lastIndexOf(SEPARATOR)));
  }

  @Override
  public String toString() {
    return memberId.id() + SEPARATOR + address;
  }
}
