package io.herald.datapath.rules;

import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.MacAddress;
import io.herald.model.snapshot.ServicePort;
import io.herald.model.spread.Ports;
import io.herald.model.spread.SpreadAddress;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What one generation of Herald's tables contains, and the scripts that bring it to a target. A new
 * generation is filled first, and then replaces the old one in a single transaction. After a script
 * has failed, the object must be discarded. Not thread-safe.
 */
public final class Ruleset {
  /** Limits the addresses per transaction, to bound nft's memory and urgent changes' delay. */
  static final int MAX_BATCH = 50;

  private static final String NETDEV = "netdev";

  private record Loaded(SpreadAddress entry, String link, List<BucketRoute> routes) {}

  /** How far the kernel has this generation. */
  private enum Stage {
    /** No script has created the tables yet. */
    UNDECLARED,
    /** The tables exist and are being filled, while packets pass through the old generation. */
    FILLING,
    /** Packets pass through these tables, whose sets may still differ from the last target. */
    UPDATING,
    /** Packets pass through these tables, and their content matches the last target. */
    COMPLETE
  }

  private static final class Numbered {
    final int number;
    BucketRoute.Actions actions = BucketRoute.Actions.NONE;
    int buckets;

    Numbered(int number) {
      this.number = number;
    }
  }

  private final String table;
  private final Schema schema;
  private final String redeclaration;
  private final Set<String> obsolete;
  private final Map<IpAddress, Loaded> addresses = new TreeMap<>();
  private final Map<BucketRoute, Numbered> routes = new HashMap<>();
  private final BitSet numbers = new BitSet();
  private Set<MacAddress> nodes = Set.of();
  private Map<Target.Peer, IpAddress> peers = Map.of();
  private final Set<IpAddress> ordinary = new HashSet<>();
  private String ringChains = "";
  private Stage stage = Stage.UNDECLARED;

  /** The argument of the last call of {@link #advanceToward}, or empty before the first call. */
  private Optional<Target> lastTarget = Optional.empty();

  /** Begins a generation that will replace the {@code existing} tables. */
  public Ruleset(Schema schema, Set<String> existing) {
    this.schema = schema;
    obsolete = Set.copyOf(existing);
    table =
        IntStream.iterate(1, generation -> generation + 1)
            .mapToObj(generation -> Schema.TABLE_PREFIX + generation)
            .filter(name -> existing.stream().noneMatch(other -> other.endsWith(" " + name)))
            .findFirst()
            .orElseThrow();
    redeclaration = schema.redeclaration(table);
  }

  /** A script that uses every feature that the rules need, for {@code nft --check}. */
  public static String sample() {
    Schema schema =
        new Schema(
            List.of(new Device("lo", 1, new MacAddress(0), Map.of())),
            Set.of(IpFamily.IPV4),
            Schema.Netfilter.DEFAULT,
            true,
            true);
    return schema.declarations(Schema.TABLE_PREFIX + 0) + schema.rules(Schema.TABLE_PREFIX + 0);
  }

  /** A script that rejects packets before they are routed, for {@code nft --check}. */
  public static String rejectSample() {
    return Stream.of(IpFamily.values())
        .map(family -> Schema.tableFamily(family) + " " + Schema.TABLE_PREFIX + 0)
        .map(
            name ->
                "add table "
                    + name
                    + "\n"
                    + Template.chain(
                        name + " sample", "prerouting priority 0", "reject with tcp reset"))
        .collect(Collectors.joining());
  }

  /** A script that deletes tables, also if they are gone already. */
  public static String deletion(Set<String> tables) {
    return tables.stream()
        .sorted()
        .map(name -> "add table " + name + "\ndelete table " + name + "\n")
        .collect(Collectors.joining());
  }

  /** The name of this generation's tables. */
  public String table() {
    return table;
  }

  /** The family, table and name of the set that holds the lease of the rules. */
  public String leaseSet() {
    return NETDEV + " " + table + " rules_lease";
  }

  public Schema schema() {
    return schema;
  }

  /** Whether packets pass through this generation. */
  public boolean isHooked() {
    return stage == Stage.UPDATING || stage == Stage.COMPLETE;
  }

  /** Whether the kernel still has this generation's tables. */
  public boolean exists(Predicate<String> kernelHas) {
    return stage == Stage.UNDECLARED || schema.tables(table).stream().allMatch(kernelHas);
  }

  /** A script that declares the sets again. It fails if the tables were deleted meanwhile. */
  public String redeclaration() {
    return stage == Stage.UNDECLARED ? "" : redeclaration;
  }

  /** A script that writes the rules again and renews their leases. */
  public String renewal() {
    return schema.rules(table) + ringChains;
  }

  /** The next transaction toward the target, which has this schema; empty when it is reached. */
  public Optional<String> advanceToward(Target target) {
    Optional<Target> previous = lastTarget;
    lastTarget = Optional.of(target);
    // Most rounds repeat the same object, so no entry has to be compared.
    if (stage == Stage.COMPLETE && previous.equals(lastTarget)) {
      return Optional.empty();
    }
    String script =
        stage == Stage.UNDECLARED ? schema.declarations(table) + schema.markers(table) : "";
    stage = isHooked() ? Stage.UPDATING : Stage.FILLING;
    Elements elements = new Elements(table);
    if (!previous.map(Target::view).equals(lastTarget.map(Target::view))) {
      routes.forEach(
          (route, numbered) -> program(elements, route, numbered, route.actions(target.view())));
    }
    Stream.concat(nodes.stream(), target.nodes().stream())
        .distinct()
        .sorted()
        .forEach(
            mac ->
                elements.member(
                    NETDEV, "nodes", mac, nodes.contains(mac), target.nodes().contains(mac)));
    nodes = target.nodes();
    loadPeers(elements, target.peers());
    script += loadRings(target.rings());
    loadOrdinary(elements, target.ordinary());
    // A change of the view is urgent, so it is not combined with a batch of addresses.
    boolean behind = true;
    while (elements.isEmpty() && behind) {
      behind = loadBatch(elements, target);
    }
    if (!script.isEmpty() || !elements.isEmpty()) {
      return Optional.of(script + elements.script());
    }
    if (stage == Stage.UPDATING) {
      stage = Stage.COMPLETE;
      return Optional.empty();
    }
    // The new tables are full, so one transaction deletes the old tables and attaches the new ones.
    stage = Stage.UPDATING;
    return Optional.of(deletion(obsolete) + renewal());
  }

  /** Returns the chains of all rings if any has changed. */
  private String loadRings(Map<LocalView.Path, Ring> rings) {
    StringBuilder chains = new StringBuilder();
    for (Device device : schema.hasRings() ? schema.devices() : List.<Device>of()) {
      for (IpFamily family : schema.families()) {
        Ring ring = rings.getOrDefault(new LocalView.Path(device.name(), family), Ring.EMPTY);
        chains.append(
            Template.of(table, family)
                .on(device)
                .expand(SearchRules.ring(ring, schema.netfilter().canReject())));
      }
    }
    String before = ringChains;
    ringChains = chains.toString();
    return ringChains.equals(before) ? "" : ringChains;
  }

  /** An ordinary address is one element, where a spread one has one for each bucket. */
  private void loadOrdinary(Elements elements, Set<IpAddress> wanted) {
    List<IpAddress> changed =
        Stream.concat(ordinary.stream(), wanted.stream())
            .filter(address -> ordinary.contains(address) != wanted.contains(address))
            .filter(address -> schema.families().contains(address.family()))
            .limit((long) MAX_BATCH * SpreadAddress.BUCKETS)
            .toList();
    for (IpAddress address : changed) {
      boolean added = ordinary.add(address);
      if (!added) {
        ordinary.remove(address);
      }
      elements.member(Schema.tableFamily(address.family()), "ordinary", address, !added, added);
    }
  }

  private void loadPeers(Elements elements, Map<Target.Peer, IpAddress> next) {
    for (Target.Peer peer :
        Stream.concat(peers.keySet().stream(), next.keySet().stream()).distinct().toList()) {
      for (String family : List.of(NETDEV, Schema.tableFamily(peer.family()))) {
        elements.entry(
            family,
            Schema.set("peers", peer.family(), peer.device()),
            peer.mac().toString(),
            Optional.ofNullable(peers.get(peer)),
            Optional.ofNullable(next.get(peer)));
      }
    }
    peers = next;
  }

  /** Returns whether any address differed from the target. */
  private boolean loadBatch(Elements elements, Target target) {
    List<IpAddress> changed =
        Stream.concat(addresses.keySet().stream(), target.addresses().keySet().stream())
            .distinct()
            .filter(
                address ->
                    !addresses.containsKey(address)
                        || !addresses.get(address).entry().equals(target.addresses().get(address)))
            .limit(MAX_BATCH)
            .toList();
    if (changed.isEmpty()) {
      return false;
    }
    // Packets between the hooks carry the old route IDs, so those of this batch stay until the
    // next.
    releaseUnusedRoutes(elements);
    for (IpAddress address : changed) {
      Optional<Loaded> next =
          Optional.ofNullable(target.addresses().get(address))
              .map(
                  entry ->
                      new Loaded(
                          entry,
                          target.localBackend(entry).link(),
                          BucketRoute.of(entry, target.localBackend(entry))));
      load(elements, address, Optional.ofNullable(addresses.remove(address)), next, target.view());
      next.ifPresent(loaded -> addresses.put(address, loaded));
    }
    return true;
  }

  private void load(
      Elements elements,
      IpAddress address,
      Optional<Loaded> before,
      Optional<Loaded> after,
      LocalView current) {
    IpFamily family = address.family();
    String key = address.toString();
    elements.members(
        before.map(this::members).orElse(Set.of()), after.map(this::members).orElse(Set.of()));
    if (before.map(Loaded::routes).equals(after.map(Loaded::routes))) {
      return;
    }
    List<Optional<String>> oldIds = count(before, -1, elements, current);
    List<Optional<String>> newIds = count(after, 1, elements, current);
    for (int bucket = 0; bucket < SpreadAddress.BUCKETS; bucket++) {
      elements.entry(
          NETDEV,
          Schema.set("routes", family),
          key + " . 0:" + Integer.toHexString(bucket),
          oldIds.get(bucket),
          newIds.get(bucket));
    }
  }

  /** The set elements of an address, apart from its buckets. */
  private Set<Elements.Member> members(Loaded loaded) {
    SpreadAddress entry = loaded.entry();
    IpFamily family = entry.address().family();
    String key = entry.address().toString();
    Set<Elements.Member> members = new LinkedHashSet<>();
    BiConsumer<String, String> ingress =
        (set, element) ->
            members.add(new Elements.Member(NETDEV, Schema.set(set, family), element));
    for (Device device : schema.devices()) {
      if (device.name().equals(loaded.link())) {
        String set = Schema.set("addresses", family, device);
        members.add(new Elements.Member(NETDEV, set, key));
        members.add(new Elements.Member(Schema.tableFamily(family), set, key));
      }
    }
    ingress.accept("served", key);
    for (ServicePort port : entry.ports().listed()) {
      String protocol = key + " . " + Ports.protocolNumber(port);
      ingress.accept("protocols", protocol);
      ingress.accept("ports", protocol + " . " + port.port());
      if (port.protocol().equals(Ports.TCP) && !entry.byClient()) {
        ingress.accept("flow_ports", key + " . " + port.port());
      }
    }
    if (!entry.ports().complete()) {
      ingress.accept("all_ports", key);
    }
    if (entry.byClient()) {
      ingress.accept("by_client", key);
    }
    if (!entry.wideSearch()) {
      members.add(new Elements.Member(Schema.tableFamily(family), "narrow_addresses", key));
    }
    return members;
  }

  /** Counts the buckets of an address for their routes, and returns the route ID of each. */
  private List<Optional<String>> count(
      Optional<Loaded> loaded, int change, Elements elements, LocalView current) {
    if (loaded.isEmpty()) {
      return Collections.nCopies(SpreadAddress.BUCKETS, Optional.empty());
    }
    // Equal routes of an address are one object, and hashing a route is slow.
    IdentityHashMap<BucketRoute, Numbered> known = new IdentityHashMap<>();
    List<Optional<String>> ids = new ArrayList<>();
    for (BucketRoute route : loaded.get().routes()) {
      Numbered numbered =
          known.computeIfAbsent(
              route,
              unused -> routes.computeIfAbsent(route, added -> add(elements, added, current)));
      numbered.buckets += change;
      ids.add(Optional.of(Schema.routeId(numbered.number)));
    }
    return ids;
  }

  private Numbered add(Elements elements, BucketRoute route, LocalView current) {
    Numbered numbered = new Numbered(numbers.nextClearBit(0));
    numbers.set(numbered.number);
    program(elements, route, numbered, route.actions(current));
    return numbered;
  }

  private void releaseUnusedRoutes(Elements elements) {
    routes.forEach(
        (route, numbered) -> {
          if (numbered.buckets == 0) {
            program(elements, route, numbered, BucketRoute.Actions.NONE);
            numbers.clear(numbered.number);
          }
        });
    routes.values().removeIf(numbered -> numbered.buckets == 0);
  }

  private static void program(
      Elements elements, BucketRoute route, Numbered numbered, BucketRoute.Actions after) {
    BucketRoute.Actions before = numbered.actions;
    numbered.actions = after;
    String id = Schema.routeId(numbered.number);
    String family = Schema.tableFamily(route.family());
    elements.entry(NETDEV, Schema.set("owners", route.family()), id, before.owner(), after.owner());
    elements.member(family, "incomplete", id, before.incomplete(), after.incomplete());
    elements.member(
        family, "narrow_routes", id, before.narrow().isPresent(), after.narrow().isPresent());
    search(elements, family, "narrow", SearchRules.NARROW_END, id, before.narrow(), after.narrow());
    search(elements, family, "tcp", SearchRules.WIDE_END, id, before.tcp(), after.tcp());
    search(elements, family, "udp", SearchRules.WIDE_END, id, before.udp(), after.udp());
  }

  private static void search(
      Elements elements,
      String family,
      String maps,
      int finalTtl,
      String id,
      Optional<BucketRoute.Search> before,
      Optional<BucketRoute.Search> after) {
    Function<BucketRoute.Search, String> jump =
        search -> SearchRules.setTtl(finalTtl + search.hops());
    elements.entry(
        family,
        maps + "_next",
        id,
        before.map(BucketRoute.Search::next),
        after.map(BucketRoute.Search::next));
    elements.entry(family, maps + "_hops", id, before.map(jump), after.map(jump));
  }
}
