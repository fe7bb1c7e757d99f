package io.herald.cluster;

import static java.util.stream.Collectors.joining;

import io.herald.cluster.onepod.Clients;
import io.herald.lab.Opened;
import io.herald.lab.network.Addresses;
import io.herald.lab.network.Host;
import io.herald.lab.network.Sleep;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.stream.Stream;

/**
 * A pod that serves its open connections but accepts no new ones, like a busy database. A burst of
 * clients has overflowed its accept queue, and its readiness probe fails. The pod must run the
 * resource {@code spread/server.pl}. Closing this object ends the burst, and the pod recovers.
 */
public final class BusyPod implements AutoCloseable {
  private static final int CLIENTS = 100;
  private static final Duration HANDSHAKES = Duration.ofMillis(300);

  private final Opened opened = new Opened();

  private BusyPod() {}

  /**
   * Makes a ready pod busy.
   *
   * @param address the address of a Service of the pod, to which the burst goes
   * @param port the Service's port that leads to the pod's TCP port 7
   */
  public static BusyPod start(RunningPod pod, Host client, String address, int port) {
    var busy = new BusyPod();
    try {
      pod.signal("USR1");
      busy.opened.add(() -> recover(pod));
      var server = new InetSocketAddress(Addresses.parse(address), port);
      client.namespace().call(() -> busy.burst(client, server));
      pod.signal("HUP");
      return busy;
    } catch (RuntimeException e) {
      busy.opened.closeAfter(e);
      throw e;
    }
  }

  private static void recover(RunningPod pod) {
    if (pod.process().isAlive()) {
      pod.signal("USR2");
    }
  }

  /**
   * Opens many connections at once, and sends a byte on each. On a real network, many SYNs arrive
   * before the first handshake is complete. A virtual link has no such delay, so a filter drops the
   * last packet of each handshake for a moment.
   */
  private boolean burst(Host client, InetSocketAddress server) throws IOException {
    var sources = Stream.generate(Clients::unusedPort).limit(CLIENTS).toList();
    var table = "table inet burst" + sources.get(0).getPort();
    var ports = sources.stream().map(each -> "" + each.getPort()).collect(joining(", "));
    var rule = "tcp sport { %s } tcp flags & syn == 0 drop".formatted(ports);
    nft(client, table + " { chain out { type filter hook output priority 0; " + rule + "; }; }");
    var channels = new ArrayList<SocketChannel>();
    try {
      for (var source : sources) {
        var channel = opened.add(SocketChannel.open());
        channels.add(channel);
        channel.setOption(StandardSocketOptions.SO_LINGER, 0).bind(source).configureBlocking(false);
        channel.connect(server);
      }
      Sleep.during(HANDSHAKES);
    } finally {
      nft(client, "delete " + table);
    }
    for (var channel : channels) {
      if (channel.finishConnect()) {
        channel.write(ByteBuffer.allocate(1));
      }
    }
    return true;
  }

  private static void nft(Host client, String command) {
    client.namespace().run("nft", command).orThrow("nft " + command);
  }

  @Override
  public void close() {
    opened.close();
  }
}
