package io.herald.speaker.http;

import io.herald.datapath.netlink.Conntrack;
import io.herald.datapath.netlink.RouteLookup;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Counts the open connections that clients outside this node have through it: established TCP
 * connections, and other flows with traffic in both directions. The conntrack table may have a
 * million entries, so it is read only on request.
 */
final class OpenConnections {
  private static final Path TABLE = Path.of("/proc/net/nf_conntrack");

  /** The first pair of addresses in a line is the original one, before NAT. */
  private static final Pattern ADDRESSES = Pattern.compile(" src=(\\S+) dst=(\\S+) ");

  private final Set<IpAddress> addresses;
  private final Predicate<IpAddress> isOnThisNode;
  private final Map<IpAddress, Long> counts = new TreeMap<>();

  private OpenConnections(Set<IpAddress> addresses, Predicate<IpAddress> isOnThisNode) {
    this.addresses = addresses;
    this.isOnThisNode = isOnThisNode;
  }

  /**
   * Returns the number of connections to each of these addresses that has any, or empty if the
   * table cannot be read. Netlink needs {@code NET_ADMIN}, so a speaker without the node rules
   * reads the file in {@code /proc}, which many kernels lack.
   *
   * @param links the interfaces on which clients reach the node
   */
  static Optional<Map<IpAddress, Long>> count(Set<IpAddress> addresses, List<Link> links) {
    Set<Integer> external = links.stream().map(Link::index).collect(Collectors.toSet());
    Map<IpAddress, Boolean> known = new HashMap<>();
    // The node and its pods reach a Service without any announcement, so a move does not affect
    // them.
    Predicate<IpAddress> isOnThisNode =
        client ->
            known.computeIfAbsent(
                client,
                unused ->
                    RouteLookup.attachedTo(client)
                        .filter(index -> !external.contains(index))
                        .isPresent());
    OpenConnections connections = new OpenConnections(addresses, isOnThisNode);
    try {
      Conntrack.forEach(
          flow -> {
            if (flow.open()) {
              connections.add(flow.client(), flow.destination());
            }
          });
      return Optional.of(connections.counts);
    } catch (IOException e) {
      return countInFile(TABLE, addresses, isOnThisNode);
    }
  }

  static Optional<Map<IpAddress, Long>> countInFile(
      Path table, Set<IpAddress> addresses, Predicate<IpAddress> isOnThisNode) {
    OpenConnections connections = new OpenConnections(addresses, isOnThisNode);
    try (Stream<String> lines = Files.lines(table, StandardCharsets.ISO_8859_1)) {
      lines
          .filter(OpenConnections::isOpen)
          .map(ADDRESSES::matcher)
          .filter(Matcher::find)
          .forEach(
              line ->
                  connections.add(IpAddress.parse(line.group(1)), IpAddress.parse(line.group(2))));
      return Optional.of(connections.counts);
    } catch (IOException | UncheckedIOException | IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  private static boolean isOpen(String line) {
    return line.contains("[ASSURED]")
        && (!line.contains(" tcp ") || line.contains(" ESTABLISHED "));
  }

  private void add(IpAddress client, IpAddress destination) {
    if (addresses.contains(destination) && !isOnThisNode.test(client)) {
      counts.merge(destination, 1L, Long::sum);
    }
  }
}
