package io.herald.bootstrap.http;

import io.herald.actors.net.IpAddress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Counts open connections in the kernel's conntrack table: established TCP connections, and other
 * flows with traffic in both directions. The table may have a million lines, so it is read only on
 * request.
 */
final class OpenConnections {
  static final Path TABLE = Path.of("/proc/net/nf_conntrack");

  private static final String DESTINATION = " dst=";

  private OpenConnections() {}

  /** Counts the connections to these addresses. Returns empty if the table is unreadable. */
  static OptionalLong count(Path table, Set<IpAddress> addresses) {
    try (Stream<String> lines = Files.lines(table, StandardCharsets.ISO_8859_1)) {
      return OptionalLong.of(lines.filter(line -> isOpen(line) && isTo(line, addresses)).count());
    } catch (IOException | UncheckedIOException e) {
      return OptionalLong.empty();
    }
  }

  private static boolean isOpen(String line) {
    return line.contains(" tcp ") ? line.contains(" ESTABLISHED ") : line.contains("[ASSURED]");
  }

  /** The first destination in a line is the original one, before NAT. */
  private static boolean isTo(String line, Set<IpAddress> addresses) {
    int start = line.indexOf(DESTINATION) + DESTINATION.length();
    int end = line.indexOf(' ', start);
    return start >= DESTINATION.length()
        && end > start
        && IpAddress.tryParse(line.substring(start, end)).filter(addresses::contains).isPresent();
  }
}
