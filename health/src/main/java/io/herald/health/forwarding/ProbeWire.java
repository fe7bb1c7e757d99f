package io.herald.health.forwarding;

import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;
import java.util.function.Consumer;

/** Sends and receives the TCP segments of the forwarding check. Thread-safe. */
public interface ProbeWire {

  /**
   * A SYN for a Service's port, sent to the MAC address of another node.
   *
   * @param id its sequence number, by which the reply is recognized
   * @param link the interface of this node to send it on
   * @param source this node's address on that interface
   */
  record Syn(int id, String link, IpAddress source, MacAddress via, IpAddress address, int port) {}

  /**
   * A SYN-ACK or a reset for a probe.
   *
   * @param from the source MAC address of its frame
   * @param accepted whether it is a SYN-ACK
   * @param forwarded whether it has passed a router, and so does not come from its sender's kernel
   * @param remote whether it has passed two, and so comes from a pod on another node than its
   *     sender
   */
  record Reply(int id, MacAddress from, boolean accepted, boolean forwarded, boolean remote) {}

  /**
   * Replaces the listener. It is called on a capture thread and must not block. A retransmitted
   * reply is reported again.
   */
  void onReply(Consumer<Reply> listener);

  /**
   * Sends a probe without blocking. A SYN-ACK is answered with a reset at once, so the server never
   * accepts a connection.
   *
   * @return whether the kernel took the frame
   */
  boolean send(Syn probe);

  /** Resets a probe that got no reply, so that no connection tracking entry remains. */
  void cancel(Syn probe);
}
