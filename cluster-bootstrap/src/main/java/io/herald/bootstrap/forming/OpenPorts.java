package io.herald.bootstrap.forming;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.channels.UnresolvedAddressException;
import java.nio.channels.UnsupportedAddressTypeException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks in parallel which TCP ports accept connections. */
public final class OpenPorts {
  private static final Logger LOG = LoggerFactory.getLogger(OpenPorts.class);

  /** A running kernel responds immediately, and a powered-off node never does. */
  private static final Duration TIMEOUT = Duration.ofMillis(500);

  private OpenPorts() {}

  /** Returns the targets whose port is open. Blocks for half a second at most, plus DNS time. */
  public static <T> Set<T> among(Collection<T> targets, Function<T, InetSocketAddress> port) {
    Map<SocketChannel, T> channels = new HashMap<>();
    Set<T> open = new HashSet<>();
    try (Selector selector = Selector.open()) {
      int pending = 0;
      for (T target : targets) {
        SocketChannel channel = SocketChannel.open();
        channels.put(channel, target);
        pending += connect(channel, port.apply(target), selector) ? 1 : 0;
      }
      long end = System.nanoTime() + TIMEOUT.toNanos();
      for (long left = TIMEOUT.toMillis(); pending > 0 && left > 0; left = millisUntil(end)) {
        pending -= selector.select(OpenPorts::finish, left);
      }
    } catch (IOException e) {
      LOG.debug("cannot check ports; the rest count as closed", e);
    }
    channels.forEach(
        (channel, target) -> {
          try (channel) {
            if (channel.isConnected()) {
              open.add(target);
            }
          } catch (IOException e) {
            LOG.debug("cannot close a connection", e);
          }
        });
    return open;
  }

  /** Starts connecting, and returns whether the connection is pending. */
  private static boolean connect(SocketChannel channel, InetSocketAddress to, Selector selector) {
    try {
      channel.configureBlocking(false);
      if (channel.connect(to)) {
        return false;
      }
      channel.register(selector, SelectionKey.OP_CONNECT);
      return true;
    } catch (IOException | UnresolvedAddressException | UnsupportedAddressTypeException e) {
      return false;
    }
  }

  private static void finish(SelectionKey key) {
    key.cancel();
    try {
      ((SocketChannel) key.channel()).finishConnect();
    } catch (IOException e) {
      // The connection was refused, so the channel stays unconnected.
    }
  }

  private static long millisUntil(long nanoTime) {
    return TimeUnit.NANOSECONDS.toMillis(nanoTime - System.nanoTime());
  }
}
