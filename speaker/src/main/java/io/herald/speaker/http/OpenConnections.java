package io.herald.speaker.http;

import io.herald.datapath.kernel.Conntrack;
import io.herald.datapath.kernel.DirectRoutes;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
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
 * Counts the open connections from external clients to Service addresses on this node, so that
 * {@code drain --wait} can tell when they have closed. Established TCP connections count, and so do
 * other flows that have had traffic in both directions. The kernel's conntrack table may have a
 * million entries, so it is read only on request.
 */
final class OpenConnections {
  private static final Path TABLE = Path.of("/proc/net/nf_conntrack");

  /**
   * Matches the first source and destination in a line of {@code /proc/net/nf_conntrack}. These are
   * the original addresses before NAT: those of the client and the Service.
   */
  private static final Pattern ADDRESSES = Pattern.compile(" src=(\\S+) dst=(\\S+) ");

  private final Set<IpAddress> addresses;
  private final Predicate<IpAddress> isOnThisNode;
  private final Map<IpAddress, Long> counts = new TreeMap<>();

  private OpenConnections(Set<IpAddress> addresses, Predicate<IpAddress> isOnThisNode) {
    this.addresses = addresses;
    this.isOnThisNode = isOnThisNode;
  }

  /**
   * Returns the number of open connections to each of these addresses that has any, or empty if the
   * conntrack table cannot be read. The table is read through netlink, which needs {@code
   * NET_ADMIN}. A speaker that runs without Herald's nftables rules lacks that capability and falls
   * back to {@code /proc/net/nf_conntrack}, which many kernels do not have.
   *
   * @param links the interfaces on which external clients reach the node
   */
  static Optional<Map<IpAddress, Long>> count(Set<IpAddress> addresses, List<Link> links) {
    Set<Integer> external = links.stream().map(Link::index).collect(Collectors.toSet());
    DirectRoutes routes;
    try {
      routes = DirectRoutes.read();
    } catch (IOException e) {
      return Optional.empty();
    }
    // Ignore connections from this node and its pods. They reach a Service without ARP or NDP, so
    // moving the address does not affect them.
    Predicate<IpAddress> isOnThisNode =
        client -> routes.attachedTo(client).filter(index -> !external.contains(index)).isPresent();
    OpenConnections connections = new OpenConnections(addresses, isOnThisNode);
    try {
      Conntrack.forEach(
          flow -> {
            if (flow.isOpen()) {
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
