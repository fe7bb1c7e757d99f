package io.herald.datapath.connections;

import io.herald.model.net.IpAddress;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Counts the incoming traffic of a spread address on this node, without the packets that the
 * ingress hook forwards straight to another node.
 */
public record Traffic(long packets, long bytes) {
  private static final Pattern COUNTER =
      Pattern.compile("([\\p{XDigit}.:]+) counter packets (\\d+) bytes (\\d+)");

  /** Parses the output of {@code nft list set} for a set of addresses with counters. */
  static Map<IpAddress, Traffic> parse(String listing) {
    return COUNTER
        .matcher(listing)
        .results()
        .collect(
            Collectors.toMap(
                match -> IpAddress.parse(match.group(1)),
                match ->
                    new Traffic(Long.parseLong(match.group(2)), Long.parseLong(match.group(3)))));
  }
}
