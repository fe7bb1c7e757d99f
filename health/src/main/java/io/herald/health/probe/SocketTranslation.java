package io.herald.health.probe;

import io.herald.model.plan.ProbeTarget;
import io.herald.runtime.threads.Threads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Tests whether this node's sockets are connected directly to a Service's pods, as Cilium's socket
 * load balancer does it. Only the kernel's tables show that, because Cilium translates the result
 * of {@code getpeername} back.
 */
public final class SocketTranslation {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final List<Path> TABLES =
      List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"));
  private static final String ESTABLISHED = "01";
  private static final int WORD_DIGITS = 8;

  /** The first 12 bytes of an IPv4 address in an IPv6 socket. */
  private static final byte[] IPV4_PREFIX = HexFormat.of().parseHex("00000000000000000000ffff");

  private SocketTranslation() {}

  /**
   * Connects to a Service, and returns whether the socket leads to another address. The result is
   * empty if the connection fails. The call does not block.
   */
  public static CompletionStage<Optional<Boolean>> test(ProbeTarget service) {
    return CompletableFuture.supplyAsync(
        () -> connect(service.address().toInetAddress(), service.port()),
        task -> Threads.start("herald-translation", task));
  }

  private static Optional<Boolean> connect(InetAddress address, int port) {
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      // A bound socket shares its port with no other connection.
      socket.bind(null);
      socket.connect(new InetSocketAddress(address, port), (int) TIMEOUT.toMillis());
      for (Path table : TABLES.stream().filter(Files::exists).toList()) {
        try (Stream<String> rows = Files.lines(table)) {
          Optional<Boolean> translated = isTranslated(rows, socket.getLocalPort(), address);
          if (translated.isPresent()) {
            return translated;
          }
        }
      }
      return Optional.empty();
    } catch (IOException | UncheckedIOException e) {
      return Optional.empty();
    }
  }

  /** Looks for the connection from a local port in the rows of a table of the kernel. */
  static Optional<Boolean> isTranslated(Stream<String> rows, int localPort, InetAddress dialed) {
    String port = ":%04X".formatted(localPort);
    return rows.filter(row -> row.contains(port))
        .map(row -> row.trim().split(" +", -1))
        .filter(columns -> columns[1].endsWith(port) && columns[3].equals(ESTABLISHED))
        .findFirst()
        .map(columns -> !Arrays.equals(address(columns[2]), dialed.getAddress()));
  }

  /** Decodes an endpoint's address, which consists of 32-bit words in the host's byte order. */
  private static byte[] address(String endpoint) {
    int digits = endpoint.indexOf(':');
    ByteBuffer buffer = ByteBuffer.allocate(digits / 2).order(ByteOrder.nativeOrder());
    for (int i = 0; i < digits; i += WORD_DIGITS) {
      buffer.putInt(HexFormat.fromHexDigits(endpoint, i, i + WORD_DIGITS));
    }
    byte[] bytes = buffer.array();
    return Arrays.equals(Arrays.copyOf(bytes, IPV4_PREFIX.length), IPV4_PREFIX)
        ? Arrays.copyOfRange(bytes, IPV4_PREFIX.length, bytes.length)
        : bytes;
  }
}
