package io.herald.datapath.pods;

import io.herald.model.net.IpAddress;
import io.herald.model.net.TcpConnection;
import java.util.Optional;

/** Sends the TCP segments that test whether a pod answers. Several threads call it. */
@FunctionalInterface
public interface SynSender {
  /**
   * Sends one TCP SYN from this node, without ever completing the connection. The result is empty
   * if the kernel has not sent it.
   *
   * @param bareAck whether an ACK that belongs to no connection is sent instead of the SYN
   */
  Optional<TcpConnection> send(IpAddress pod, int port, boolean bareAck);
}
