package io.herald.health.peers;

import io.herald.actors.protocol.AnnouncerCommand.HandOverRequest;

/** A way to hand an address over to a node that the Akka cluster may not reach. */
public interface HandOverChannel {
  /** Sends a request to the speaker on {@code node}. Delivery is not guaranteed. */
  void ask(String node, HandOverRequest request);
}
