package io.herald.announcer.hello;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import jdk.net.ExtendedSocketOptions;
import org.jspecify.annotations.Nullable;

/**
 * Probes a TCP port of another node. A running kernel accepts or refuses a connection whatever its
 * processes do; only a running process answers a TLS handshake.
 *
 * <p>An instance is one non-blocking connection attempt and is not thread-safe. Its result waits in
 * this node's kernel until it is read, so a busy machine cannot miss it.
 */
public final class TcpProbe implements PendingProbe {

  /** The kubelet's port, which other nodes can reach in most clusters. */
  public static final int KUBELET_PORT = 10250;

  /** What the peer did. */
  public enum Result {
    /** A process answered the TLS handshake. */
    ANSWERED,
    /** The kernel accepted the connection, so a process has the port open. */
    ACCEPTED,
    /** The kernel refused the connection. */
    REFUSED,
    /** No reply, or none yet. */
    NONE
  }

  private final SocketChannel channel;
  private Result result = Result.NONE;

  private TcpProbe(SocketChannel channel) {
    this.channel = channel;
  }

  /**
   * Connects to all ports at once and blocks for at most {@code timeout}.
   *
   * @return the first {@code ACCEPTED} or {@code REFUSED} at any port, else {@code NONE}
   * @throws IOException if no local socket can be opened
   */
  public static Result connect(
      InetAddress local, Collection<InetSocketAddress> ports, Duration timeout) throws IOException {
    List<TcpProbe> probes = new ArrayList<>();
    try (Selector selector = Selector.open()) {
      for (InetSocketAddress port : ports) {
        TcpProbe probe = open(local, port);
        probes.add(probe);
        if (probe.isOpen()) {
          probe.register(selector, probe);
        }
      }
      long deadline = System.nanoTime() + timeout.toNanos();
      while (true) {
        long millisLeft = (deadline - System.nanoTime()) / 1_000_000;
        for (TcpProbe probe : probes) {
          if (probe.result() != Result.NONE) {
            return probe.result();
          }
        }
        if (millisLeft <= 0
            || probes.stream().noneMatch(TcpProbe::isOpen)
            || Thread.currentThread().isInterrupted()) {
          return Result.NONE;
        }
        selector.select(millisLeft);
        selector.selectedKeys().clear();
      }
    } finally {
      probes.forEach(TcpProbe::close);
    }
  }

  /**
   * Performs a TLS handshake and waits for the peer for at most {@code timeout} in total.
   *
   * @return {@code ANSWERED} if the peer sends anything, even an alert; {@code ACCEPTED} if it
   *     stays silent or closes the connection without a byte; else {@code REFUSED} or {@code NONE}
   * @throws IOException if no local socket can be opened
   */
  public static Result tls(InetAddress local, InetSocketAddress port, Duration timeout)
      throws IOException {
    return TlsHandshake.probe(local, port, timeout);
  }

  /** Starts to connect without blocking. Without a local socket the result stays {@code NONE}. */
  public static PendingProbe start(InetSocketAddress port) {
    try {
      return open(null, port);
    } catch (IOException e) {
      return () -> Result.NONE;
    }
  }

  /**
   * Starts to connect without blocking.
   *
   * @param local the source address; {@code null} lets the kernel choose
   * @throws IOException if no local socket can be opened
   */
  static TcpProbe open(@Nullable InetAddress local, InetSocketAddress port) throws IOException {
    TcpProbe probe = new TcpProbe(SocketChannel.open());
    try {
      probe.channel.configureBlocking(false);
      avoidAcceptQueue(probe.channel);
      probe.channel.bind(new InetSocketAddress(local, 0));
    } catch (IOException e) {
      probe.close();
      throw e;
    }
    probe.advance(() -> probe.channel.connect(port));
    return probe;
  }

  /**
   * Delays the last ACK of the handshake and closes with a reset, so that the peer's kernel never
   * queues the connection. Probes would otherwise fill the queue of a slow process. Its kernel then
   * drops every SYN, and the node looks dead.
   */
  private static void avoidAcceptQueue(SocketChannel channel) throws IOException {
    if (channel.supportedOptions().contains(ExtendedSocketOptions.TCP_QUICKACK)) {
      channel.setOption(ExtendedSocketOptions.TCP_QUICKACK, false);
      channel.setOption(StandardSocketOptions.SO_LINGER, 0);
    }
  }

  private interface Step {
    boolean isConnected() throws IOException;
  }

  private void advance(Step step) {
    try {
      result = step.isConnected() ? Result.ACCEPTED : Result.NONE;
    } catch (ConnectException e) {
      result = Result.REFUSED;
      close();
    } catch (IOException e) {
      // Other errors, like a missing route, say nothing about the node.
      close();
    }
  }

  @Override
  public Result result() {
    if (isOpen() && result == Result.NONE) {
      advance(channel::finishConnect);
    }
    return result;
  }

  /** Whether the attempt is in progress or connected. */
  boolean isOpen() {
    return channel.isOpen();
  }

  /** Has {@code selector} report the end of the attempt. */
  void register(Selector selector, Object attachment) throws IOException {
    channel.register(selector, SelectionKey.OP_CONNECT, attachment);
  }

  @Override
  public void close() {
    try {
      channel.close();
    } catch (IOException e) {
      // The connection carried no data.
    }
  }
}
