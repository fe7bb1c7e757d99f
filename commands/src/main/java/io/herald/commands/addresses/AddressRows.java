package io.herald.commands.addresses;

import com.google.gson.JsonObject;
import io.herald.allocator.explain.AddressesAnswer;
import io.herald.allocator.explain.AddressesAnswer.Entry;
import io.herald.commands.cli.Output;
import io.herald.model.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Joins the allocator's list of addresses with what the speakers report, as rows of a table or of
 * JSON.
 *
 * @param announcers the nodes that announce each address on layer 2
 * @param unreachable the nodes whose speakers did not answer, although nothing says that they have
 *     failed
 * @param connections for each node that counts them, the open connections by address
 * @param allCount whether every speaker has counted its connections
 * @param announced when a node began to announce a Service
 */
record AddressRows(
    Map<String, Set<String>> announcers,
    Set<String> unreachable,
    Map<String, JsonObject> connections,
    boolean allCount,
    Map<Announcement, String> announced) {

  private static final String UNKNOWN = "unknown";

  /** The table names only this many Services of an address, because thousands may share it. */
  private static final int NAMED_SERVICES = 3;

  record Announcement(String service, String node) {}

  /** Returns the JSON object of an address, in which what is unknown has no field. */
  Map<String, Object> json(Entry entry) {
    Map<String, Object> row =
        Output.row(
            "address", entry.address(),
            "pool", entry.pool(),
            "state", entry.state(),
            "services", entry.services());
    nodes(entry).ifPresent(nodes -> row.put("nodes", nodes));
    row.put("bgp", entry.routed());
    since(entry).ifPresent(time -> row.put("since", time));
    connections(entry).ifPresent(count -> row.put("connections", count));
    row.putAll(
        Output.row(
            "reservedFor", entry.reservedFor(), "until", entry.until(), "note", entry.note()));
    return row;
  }

  Map<String, Object> table(Entry entry) {
    List<String> nodes = new ArrayList<>(nodes(entry).orElse(List.of(UNKNOWN)));
    if (entry.routed()) {
      nodes.add("(BGP)");
    }
    String missing = nodes.isEmpty() ? "" : UNKNOWN;
    List<String> services =
        new ArrayList<>(entry.services().stream().limit(NAMED_SERVICES).toList());
    if (entry.services().size() > NAMED_SERVICES) {
      services.add("+" + (entry.services().size() - NAMED_SERVICES));
    }
    return Output.row(
        "address", entry.address(),
        "pool", entry.pool(),
        "state", entry.state(),
        "services", services,
        "node", nodes.isEmpty() && entry.state().equals(Entry.USED) ? "none" : nodes,
        "since", since(entry).orElse(missing),
        "connections", connections(entry).map(String::valueOf).orElse(missing),
        "note", entry.note());
  }

  /** Returns a row for each free range, or one row for the leases that a DHCP pool may get. */
  static List<Map<String, Object>> table(AddressesAnswer.Pool pool) {
    return (pool.leases() > 0 ? List.of("") : pool.free())
        .stream()
            .map(
                range ->
                    Output.row(
                        "address", range,
                        "pool", pool.pool(),
                        "state", "free",
                        "services", "",
                        "node", "",
                        "since", "",
                        "connections", "",
                        "note", pool.note()))
            .toList();
  }

  /** Returns the nodes that announce the address, or empty if that is unknown. */
  private Optional<List<String>> nodes(Entry entry) {
    Set<String> nodes = announcers.getOrDefault(entry.address(), Set.of());
    return nodes.isEmpty() && unreachable.contains(entry.planned())
        ? Optional.empty()
        : Optional.of(List.copyOf(nodes));
  }

  private Optional<String> since(Entry entry) {
    List<String> nodes = nodes(entry).orElse(List.of());
    if (!entry.since().isEmpty()
        && (!entry.state().equals(Entry.USED) || nodes.contains(entry.planned()))) {
      return Optional.of(entry.since());
    }
    return nodes.stream()
        .flatMap(node -> entry.services().stream().map(service -> new Announcement(service, node)))
        .filter(announced::containsKey)
        .map(announced::get)
        .min(String::compareTo);
  }

  /**
   * Returns the sum of all nodes' counts, or empty if a node that gets connections has not counted
   * them. Speakers do not count the connections that BGP brings.
   */
  private Optional<Long> connections(Entry entry) {
    List<String> nodes = nodes(entry).orElse(List.of());
    boolean counted =
        !nodes.isEmpty()
            && !entry.routed()
            && (entry.spread() ? allCount : connections.keySet().containsAll(nodes));
    return counted
        ? Optional.of(
            connections.values().stream().mapToLong(all -> Json.number(all, entry.address())).sum())
        : Optional.empty();
  }
}
