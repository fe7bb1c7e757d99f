package io.herald.announcer;

import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;

/**
 * Receives the events of this node's announcers, for metrics and the {@code /state} endpoint. The
 * methods are called on the actors' threads and must not block.
 */
public interface AnnouncerListener {

  AnnouncerListener NONE = new AnnouncerListener() {};

  /** Called when this node has stopped answering for {@code address}. */
  default void stopped(IpAddress address) {}

  /**
   * Called when this node probes an address before announcing it, and a host that is not a speaker
   * replies from {@code mac}. It is called only for addresses that Herald has announced before,
   * which this node takes despite the conflict.
   */
  default void conflictDetected(IpAddress address, MacAddress mac) {}

  /**
   * Called when this node starts to consider {@code node} dead, and may take over its addresses.
   */
  default void nodeDown(String node) {}

  /**
   * Called when this node has taken over an address on its own, before the plan confirms the move.
   */
  default void tookOver(IpAddress address) {}

  /**
   * Called when a node that was considered dead is up again, or when one of a node's interfaces has
   * regained its carrier.
   */
  default void nodeReturned(String node) {}
}
