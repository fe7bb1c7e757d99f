package io.herald.announcer.wire;

import io.herald.actors.net.IpAddress;
import io.herald.actors.net.MacAddress;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletionStage;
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
   * A SYN-ACK for a probe, or a reset that a node has forwarded from a pod.
   *
   * @param from the source MAC address of its frame
   */
  record Reply(int id, MacAddress from) {}

  /**
   * One segment of a TCP handshake that passed an interface of this node.
   *
   * @param accepted whether it is the server's SYN-ACK, and not the client's SYN
   */
  record Handshake(IpAddress server, IpAddress client, boolean accepted) {}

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

  /** Captures the SYNs and SYN-ACKs on an interface for this long. It never fails or blocks. */
  CompletionStage<Set<Handshake>> sampleHandshakes(String link, Duration duration);
}
