package io.herald.health.probe;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.channels.UnresolvedAddressException;
import java.nio.channels.UnsupportedAddressTypeException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import jdk.net.ExtendedSocketOptions;
import org.jspecify.annotations.Nullable;

/**
 * Probes a TCP port of another node. A running kernel accepts or refuses a connection whatever its
 * processes do, but only a running process answers a TLS handshake.
 *
 * <p>An instance is one non-blocking connection attempt and is not thread-safe. Its result waits in
 * this node's kernel until it is read, so a busy machine cannot miss it.
 */
public final class TcpProbe implements PendingProbe {

  /** The kubelet's port, which other nodes can reach in most clusters. */
  public static final int KUBELET_PORT = 10250;

  /** The reaction of the probed host to a connection attempt. */
  public enum Result {
    /** A process answered the TLS handshake. */
    ANSWERED,
    /** The kernel accepted the connection, so a process has the port open. */
    ACCEPTED,
    REFUSED,
    /** The probed host has not replied, or not yet. */
    NONE;

    boolean isReply() {
      return this != NONE;
    }
  }

  /**
   * How long {@link #listening} waits for connections. A running kernel on the LAN answers much
   * sooner, and a powered-off node never does, so a longer wait would not help.
   */
  private static final Duration LISTEN_TIMEOUT = Duration.ofMillis(500);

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
    return connectAll(local, ports, timeout, results -> results.anyMatch(Result::isReply))
        .values()
        .stream()
        .filter(Result::isReply)
        .findFirst()
        .orElse(Result.NONE);
  }

  /** Returns whether any of the ports accepts a connection. The call blocks. */
  static boolean anyAccepts(Collection<InetSocketAddress> ports, Duration timeout)
      throws IOException {
    return connectAll(null, ports, timeout, results -> results.anyMatch(Result.ACCEPTED::equals))
        .containsValue(Result.ACCEPTED);
  }

  /**
   * Returns the targets whose TCP port accepts a connection. The call blocks for at most {@link
   * #LISTEN_TIMEOUT}, plus the time of any DNS lookups in {@code port}.
   */
  public static <T> Set<T> listening(Collection<T> targets, Function<T, InetSocketAddress> port) {
    Map<T, InetSocketAddress> ports = new HashMap<>();
    targets.forEach(target -> ports.put(target, port.apply(target)));
    try {
      var results = connectAll(null, ports.values(), LISTEN_TIMEOUT, stream -> false);
      ports.values().removeIf(address -> results.get(address) != Result.ACCEPTED);
      return ports.keySet();
    } catch (IOException e) {
      return Set.of();
    }
  }

  /**
   * Connects to all ports at once, and returns the result for each. It blocks until every attempt
   * has ended, the results so far satisfy {@code enough}, or the timeout expires.
   */
  private static Map<InetSocketAddress, Result> connectAll(
      @Nullable InetAddress local,
      Collection<InetSocketAddress> ports,
      Duration timeout,
      Predicate<Stream<Result>> enough)
      throws IOException {
    Map<InetSocketAddress, TcpProbe> probes = new LinkedHashMap<>();
    try (Selector selector = Selector.open()) {
      for (InetSocketAddress port : new LinkedHashSet<>(ports)) {
        TcpProbe probe = open(local, port);
        probes.put(port, probe);
        if (probe.isPending()) {
          probe.register(selector, probe);
        }
      }
      long deadline = System.nanoTime() + timeout.toNanos();
      while (true) {
        long millisLeft = (deadline - System.nanoTime()) / 1_000_000;
        Map<InetSocketAddress, Result> results = new LinkedHashMap<>();
        probes.forEach((port, probe) -> results.put(port, probe.result()));
        if (millisLeft <= 0
            || enough.test(results.values().stream())
            || probes.values().stream().noneMatch(TcpProbe::isPending)
            || Thread.currentThread().isInterrupted()) {
          return results;
        }
        selector.select(SelectionKey::cancel, millisLeft);
      }
    } finally {
      probes.values().forEach(TcpProbe::close);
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

  /**
   * Starts to connect to {@code port} without blocking. If no local socket can be opened, the
   * probe's result stays {@code NONE}.
   */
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
  public static TcpProbe open(@Nullable InetAddress local, InetSocketAddress port)
      throws IOException {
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
   * Configures the socket to delay the last ACK of the handshake and to close with a reset, so that
   * the peer's kernel never queues the connection. Probes would otherwise fill the accept queue of
   * a slow process. Its kernel would then drop every SYN, and the node would look dead.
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
    } catch (IOException | UnresolvedAddressException | UnsupportedAddressTypeException e) {
      // End the attempt without a result. An error other than a refusal, such as a missing route,
      // is not an answer from the probed node.
      close();
    }
  }

  @Override
  public Result result() {
    if (isPending()) {
      advance(channel::finishConnect);
    }
    return result;
  }

  private boolean isPending() {
    return isOpen() && result == Result.NONE;
  }

  /**
   * Returns whether the connection attempt is still in progress or has succeeded, and has not been
   * closed.
   */
  public boolean isOpen() {
    return channel.isOpen();
  }

  /**
   * Registers this probe with {@code selector}, which then reports when the connection attempt
   * ends.
   */
  public void register(Selector selector, Object attachment) throws IOException {
    channel.register(selector, SelectionKey.OP_CONNECT, attachment);
  }

  @Override
  public void close() {
    try {
      channel.close();
    } catch (IOException e) {
      // Ignore the failure to close. The connection carried no data, so nothing is lost.
    }
  }
}
