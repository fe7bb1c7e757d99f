package io.herald.bootstrap.connections;

import akka.io.Inet;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import jdk.net.ExtendedSocketOptions;

/**
 * Has the kernel probe an idle connection, and close it if the peer has rebooted or is gone. The
 * peer's kernel answers the probes, so a process that is only slow keeps its connection.
 */
public final class KeepAlive extends Inet.AbstractSocketOption {

  /** A peer that has rebooted resets the connection at the first probe. */
  private static final int IDLE_SECONDS = 10;

  private static final int INTERVAL_SECONDS = 5;

  /** This makes 30 s in all. After a shorter partition, no new TLS handshakes are needed. */
  private static final int PROBES = 4;

  @Override
  public void afterConnect(Socket socket) {
    try {
      socket.setKeepAlive(true);
      if (socket.supportedOptions().contains(ExtendedSocketOptions.TCP_KEEPIDLE)) {
        socket.setOption(ExtendedSocketOptions.TCP_KEEPIDLE, IDLE_SECONDS);
        socket.setOption(ExtendedSocketOptions.TCP_KEEPINTERVAL, INTERVAL_SECONDS);
        socket.setOption(ExtendedSocketOptions.TCP_KEEPCOUNT, PROBES);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot turn on TCP keepalive", e);
    }
  }
}
