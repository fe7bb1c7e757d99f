package io.herald.health.heartbeat;

import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The heartbeat sockets of one speaker, all on one UDP port: an unconnected socket that receives
 * from anyone, and a connected socket for each watched peer. Only a connected socket gets ICMP
 * errors (RFC 1122, 4.1.3.3), which show at once that a peer's process is gone. The kernel delivers
 * each datagram to the best match, so a watched peer's heartbeats also arrive at that peer's
 * socket.
 *
 * <p>SO_REUSEADDR lets the sockets share the port. The unconnected socket gets the option only
 * after it is bound, so that the bind fails if another process has the port. SO_REUSEPORT would
 * also work, but older kernels misdeliver datagrams when some sockets of a group are connected.
 * Between bind and connect, a new socket may receive another peer's heartbeat, which is then lost.
 *
 * <p>Only {@link #selector} may be called from other threads than the heartbeat service's.
 */
class HeartbeatSockets implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(HeartbeatSockets.class);

  private final InetSocketAddress local;
  private final Map<InetSocketAddress, DatagramChannel> connected = new HashMap<>();
  private volatile Selector selector;
  private DatagramChannel unconnected;

  HeartbeatSockets(InetSocketAddress local) throws IOException {
    this.local = local;
    selector = Selector.open();
    unconnected = DatagramChannel.open();
    bind();
  }

  /**
   * Closes every socket, and opens a new selector and a new unconnected socket. Call {@link
   * #connectTo} afterwards to restore the sockets of the watched peers.
   */
  void reopen() throws IOException {
    close();
    connected.clear();
    selector = Selector.open();
    unconnected = DatagramChannel.open();
    bind();
  }

  private void bind() throws IOException {
    try {
      unconnected.bind(local);
      unconnected.setOption(StandardSocketOptions.SO_REUSEADDR, true);
      unconnected.configureBlocking(false).register(selector, SelectionKey.OP_READ);
    } catch (IOException e) {
      close();
      throw explained(e);
    }
  }

  private IOException explained(IOException e) {
    String address = local.getAddress().getHostAddress();
    // Choose the advice by the exception's text. The JDK throws BindException both for a port that
    // is in use (EADDRINUSE) and for an address that is not local (EADDRNOTAVAIL).
    String fix =
        e instanceof BindException && String.valueOf(e.getMessage()).contains("in use")
            ? "another process (a second speaker, or MetalLB) has UDP port %d; stop it"
                .formatted(local.getPort())
            : "%s must be an address of this node".formatted(address);
    return new IOException(
        "cannot bind UDP %s:%d for heartbeats: %s".formatted(address, local.getPort(), fix), e);
  }

  /** Returns the current selector, which {@link #reopen} replaces. */
  Selector selector() {
    return selector;
  }

  DatagramChannel channelTo(InetSocketAddress peer) {
    return connected.getOrDefault(peer, unconnected);
  }

  boolean isUnconnected(DatagramChannel channel) {
    return channel == unconnected;
  }

  /**
   * Opens a connected socket for each of these peers, and closes those of all other peers. If a
   * socket cannot be connected, for example because there is no route, that peer is reached through
   * the unconnected socket, which gets no ICMP errors.
   *
   * @return whether every peer has a connected socket
   */
  boolean connectTo(Set<InetSocketAddress> peers) {
    connected
        .entrySet()
        .removeIf(
            entry -> {
              if (!peers.contains(entry.getKey())) {
                closeQuietly(entry.getValue());
                return true;
              }
              return false;
            });
    peers.stream().filter(peer -> !connected.containsKey(peer)).forEach(this::connect);
    return connected.size() == peers.size();
  }

  private void connect(InetSocketAddress peer) {
    DatagramChannel channel = null;
    try {
      channel = DatagramChannel.open();
      channel.setOption(StandardSocketOptions.SO_REUSEADDR, true);
      channel.bind(local).connect(peer);
      channel.configureBlocking(false).register(selector, SelectionKey.OP_READ, peer);
      connected.put(peer, channel);
    } catch (IOException | RuntimeException e) {
      log.debug("cannot connect a heartbeat socket to {}", peer, e);
      if (channel != null) {
        closeQuietly(channel);
      }
    }
  }

  @Override
  public void close() {
    connected.values().forEach(HeartbeatSockets::closeQuietly);
    closeQuietly(unconnected);
    closeQuietly(selector);
  }

  private static void closeQuietly(AutoCloseable closeable) {
    try {
      closeable.close();
    } catch (Exception e) {
      // Nothing can be done about a socket that fails to close.
    }
  }
}
