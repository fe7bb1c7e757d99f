package io.herald.cluster.week;

import static java.util.stream.Collectors.joining;

import io.herald.cluster.RealCluster;
import io.herald.cluster.onepod.Clients;
import io.herald.lab.Opened;
import io.herald.lab.network.Addresses;
import io.herald.lab.network.Sleep;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * A few clients of the echo port whose connections stall through their own fault. They are not
 * judged, so their failures are ignored. Not thread-safe.
 */
final class BadClients implements AutoCloseable {
  private static final int CLIENTS = 4;
  private static final int LOST_PERCENT = 30;
  private static final int CONNECT_MILLIS = 2000;
  private static final int MESSAGE_BYTES = 100;
  private static final Duration PAUSE = Duration.ofMillis(50);

  /** The echoes of a client that does not read fill this buffer within a few seconds. */
  private static final int RECEIVE_BUFFER_BYTES = 2048;

  private final RealCluster cluster;
  private final Opened opened = new Opened();
  private final List<Integer> ports = new ArrayList<>();
  private final List<SocketChannel> channels = new ArrayList<>();

  BadClients(RealCluster cluster, String address) {
    this.cluster = cluster;
    var server = new InetSocketAddress(Addresses.parse(address), Applications.PORT);
    for (int i = 0; i < CLIENTS; i++) {
      connect(opened.add(cluster.clientHost().namespace().call(SocketChannel::open)), server);
    }
  }

  private void connect(SocketChannel channel, InetSocketAddress server) {
    var source = Clients.unusedPort();
    ports.add(source.getPort());
    try {
      channel.setOption(StandardSocketOptions.SO_RCVBUF, RECEIVE_BUFFER_BYTES);
      channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
      channel.setOption(StandardSocketOptions.SO_LINGER, 0);
      channel.bind(source).socket().connect(server, CONNECT_MILLIS);
      channel.configureBlocking(false);
      channels.add(channel);
    } catch (IOException e) {
      // The other clients go on.
    }
  }

  /** Keeps talking, while the switch drops some of the clients' packets. */
  void losePackets(Duration length) {
    var table = "table bridge lossy" + ports.get(0);
    var rule =
        "iifname %s tcp sport { %s } numgen random mod 100 < %d drop"
            .formatted(
                cluster.clientHost().name(),
                ports.stream().map(String::valueOf).collect(joining(", ")),
                LOST_PERCENT);
    onSwitch(table + " { chain loss { type filter hook forward priority 0; " + rule + "; }; }");
    talk(length, true);
    onSwitch("delete " + table);
  }

  /** Keeps sending without reading the echoes, so that the clients' receive windows close. */
  void stopReading(Duration length) {
    talk(length, false);
  }

  private void talk(Duration length, boolean reading) {
    for (var end = Instant.now().plus(length); Instant.now().isBefore(end); Sleep.during(PAUSE)) {
      channels.removeIf(channel -> !exchange(channel, reading));
    }
  }

  private static boolean exchange(SocketChannel channel, boolean reading) {
    try {
      channel.write(ByteBuffer.allocate(MESSAGE_BYTES));
      return !reading || channel.read(ByteBuffer.allocate(RECEIVE_BUFFER_BYTES)) >= 0;
    } catch (IOException e) {
      return false;
    }
  }

  private void onSwitch(String command) {
    cluster.lan().namespace().run("nft", command).orThrow("nft " + command);
  }

  @Override
  public void close() {
    opened.close();
  }
}
