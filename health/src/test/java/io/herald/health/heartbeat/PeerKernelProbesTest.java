package io.herald.health.heartbeat;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.health.heartbeat.PeerKernelProbes.Attempt;
import io.herald.health.probe.TcpProbe.Result;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.channels.Selector;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("io")
class PeerKernelProbesTest {
  private static final int LIMIT_MILLIS = 5000;

  private final InetAddress loopback = InetAddress.getLoopbackAddress();

  /** Nothing accepts the queued connection, as with a paused process. */
  @Test
  void portOfAProcessThatListens_isCompleted() throws IOException {
    try (ServerSocket listening = new ServerSocket(0, 50, loopback)) {
      assertThat(ask(listening.getLocalPort())).isEqualTo(Result.ACCEPTED);
    }
  }

  @Test
  void portThatIsNoLongerListenedOn_isRefused() throws IOException {
    int port;
    try (ServerSocket listening = new ServerSocket(0, 50, loopback)) {
      port = listening.getLocalPort();
    }
    assertThat(ask(port)).isEqualTo(Result.REFUSED);
  }

  private Result ask(int port) throws IOException {
    try (Selector selector = Selector.open();
        PeerKernelProbes probes =
            new PeerKernelProbes(new InetSocketAddress(loopback, 0), () -> selector)) {
      Result atOnce = probes.begin(new InetSocketAddress(loopback, port), System.nanoTime());
      if (atOnce != Result.NONE) {
        return atOnce;
      }
      assertThat(selector.select(LIMIT_MILLIS)).isEqualTo(1);
      return probes.end((Attempt) selector.selectedKeys().iterator().next().attachment());
    }
  }
}
