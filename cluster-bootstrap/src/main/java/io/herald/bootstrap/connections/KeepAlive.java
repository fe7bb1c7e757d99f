package io.herald.bootstrap.connections;

import akka.io.Inet;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import jdk.net.ExtendedSocketOptions;

/**
 * The socket option that turns on TCP keepalive with short timers. The kernel then probes an idle
 * connection, and closes it if the peer has rebooted or has not answered {@link #PROBES} probes in
 * a row.
 *
 * <p>The kernel of a hung node still accepts connections and acknowledges data. If that node is
 * then reset, a connection that waits for its answer has nothing to send, and would never detect
 * the reboot. A timeout would end that wait too, but would also make a slow peer start its TLS
 * handshake over. Keepalive does not, because the peer's kernel answers the probes however slow its
 * process is.
 */
public final class KeepAlive extends Inet.AbstractSocketOption {

  /**
   * How long a connection is idle before the kernel sends the first keepalive probe. A peer that
   * has rebooted answers that probe with a reset.
   */
  private static final int IDLE_SECONDS = 10;

  private static final int INTERVAL_SECONDS = 5;

  /**
   * The number of unanswered keepalive probes after which the kernel closes a connection. The first
   * probe is sent after {@link #IDLE_SECONDS}, and the others follow every {@link
   * #INTERVAL_SECONDS}. Connections survive a network partition that ends before the last probe,
   * which saves new TLS handshakes.
   */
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
