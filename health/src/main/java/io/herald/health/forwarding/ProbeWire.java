package io.herald.health.forwarding;

import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;
import java.util.function.Consumer;

/** Sends and receives the TCP segments of the forwarding check. Thread-safe. */
public interface ProbeWire {

  /**
   * A probe: a TCP SYN for a Service's address and port, sent to the MAC address {@code via} of
   * another node.
   *
   * @param id the TCP sequence number, by which the reply is recognized
   * @param link the interface of this node on which to send the SYN
   * @param source this node's address on that interface
   */
  record Syn(int id, String link, IpAddress source, MacAddress via, IpAddress address, int port) {}

  /**
   * A SYN-ACK or a reset that has arrived in reply to a probe.
   *
   * @param from the source MAC address of the frame
   * @param accepted whether the reply is a SYN-ACK
   * @param forwarded whether the reply has been routed at least once, and so does not come from the
   *     kernel of the node that sent the frame
   * @param remote whether the reply has been routed at least twice, and so comes from a pod on
   *     another node than the one that sent the frame
   */
  record Reply(int id, MacAddress from, boolean accepted, boolean forwarded, boolean remote) {}

  /**
   * Replaces the listener that receives the replies to probes. The listener is called on a packet
   * capture thread and must not block. A retransmitted reply is reported again.
   */
  void onReply(Consumer<Reply> listener);

  /**
   * Sends a probe without blocking. If a SYN-ACK arrives, it is answered with a reset at once, so
   * the application never sees a connection.
   *
   * @return whether the kernel accepted the frame for sending
   */
  boolean send(Syn probe);

  /**
   * Sends a TCP reset for a probe that got no reply, so that no connection tracking entry remains
   * on the probed node.
   */
  void cancel(Syn probe);
}
