package io.herald.announcer;

import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;

/**
 * Receives the events of this node's announcers, for metrics and {@code /state}. It is called on
 * the actors' threads and must not block.
 */
public interface AnnouncerListener {

  /** A listener that ignores everything. */
  AnnouncerListener NONE = new AnnouncerListener() {};

  /** This node has stopped announcing {@code address}. */
  default void stopped(IpAddress address) {}

  /** Another host answers for an address that is in use and that this node is about to announce. */
  default void claimed(IpAddress address, MacAddress mac) {}

  /** This node considers {@code node} dead and may take over its addresses. */
  default void lost(String node) {}

  /** This node has taken over an address from a dead node, ahead of the plan. */
  default void tookOver(IpAddress address) {}

  /** A node that was considered dead, or had lost a carrier, is back. */
  default void returned(String node) {}
}
