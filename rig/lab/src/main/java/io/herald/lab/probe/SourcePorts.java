package io.herald.lab.probe;

import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The source ports that this process uses, in sequence. A node that has forwarded a request to a
 * dead pod keeps forwarding traffic from that source port to the same pod for two minutes, so
 * reusing a port too soon would count the same loss twice. Thread-safe.
 */
final class SourcePorts {
  private static final int FIRST = 16_384;
  private static final int NUMBER = 45_000;
  private static final AtomicInteger NEXT =
      new AtomicInteger(ThreadLocalRandom.current().nextInt(NUMBER));

  private SourcePorts() {}

  /** Binds an unconnected channel to the next free port. */
  static void bind(SocketChannel channel) throws IOException {
    for (int tried = 0; tried < NUMBER; tried++) {
      int port = FIRST + Math.floorMod(NEXT.getAndIncrement(), NUMBER);
      try {
        channel.bind(new InetSocketAddress(port));
        return;
      } catch (BindException e) {
        // The port is in use.
      }
    }
    throw new BindException("no port is free");
  }
}
