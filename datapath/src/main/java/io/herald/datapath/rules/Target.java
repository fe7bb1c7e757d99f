package io.herald.datapath.rules;

import io.herald.actors.net.IpAddress;
import io.herald.actors.net.Link;
import io.herald.actors.net.MacAddress;
import io.herald.actors.plan.SpeakerReport;
import io.herald.actors.spread.Backend;
import io.herald.actors.spread.SpreadAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The state that this node's ruleset should have.
 *
 * @param nodes the MAC addresses of all nodes. A frame from one of them is not balanced again
 * @param addresses the spread addresses of which this node is a backend
 */
public record Target(
    Schema schema,
    Set<MacAddress> nodes,
    SortedMap<IpAddress, SpreadAddress> addresses,
    LocalView view) {
  /** The target for the node {@code view.self()}. */
  public static Target of(
      List<SpreadAddress> table,
      Map<String, SpeakerReport> reports,
      LocalView view,
      boolean tcpLoose) {
    Map<String, Integer> own =
        Stream.ofNullable(reports.get(view.self()))
            .flatMap(report -> report.links().stream())
            .filter(link -> Schema.canName(link.name()))
            .collect(Collectors.toMap(Link::name, Link::index, (one, other) -> one));
    SortedMap<String, Integer> devices = new TreeMap<>();
    SortedMap<IpAddress, SpreadAddress> addresses = new TreeMap<>();
    for (SpreadAddress entry : table) {
      entry
          .backend(view.self())
          .map(Backend::link)
          .filter(own::containsKey)
          .ifPresent(
              link -> {
                devices.put(link, own.get(link));
                addresses.put(entry.address(), entry);
              });
    }
    return new Target(
        new Schema(
            devices,
            addresses.keySet().stream().map(IpAddress::family).collect(Collectors.toSet()),
            tcpLoose),
        reports.values().stream()
            .flatMap(report -> report.links().stream())
            .flatMap(Link::macs)
            .collect(Collectors.toSet()),
        addresses,
        view);
  }

  /** The addresses for which the table still lists this node as not verified. */
  public Set<IpAddress> unverified() {
    return addresses.values().stream()
        .filter(entry -> !localBackend(entry).pathVerified())
        .map(SpreadAddress::address)
        .collect(Collectors.toSet());
  }

  Backend localBackend(SpreadAddress entry) {
    return entry.backend(view.self()).orElseThrow();
  }
}
