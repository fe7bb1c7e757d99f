package io.herald.datapath.connections.script;

import io.herald.datapath.connections.routing.BucketRoute;
import io.herald.datapath.connections.routing.LocalView;
import io.herald.datapath.connections.routing.Ring;
import io.herald.datapath.connections.routing.RuleLayout;
import io.herald.datapath.connections.routing.Target;
import io.herald.datapath.kernel.host.Device;
import io.herald.datapath.kernel.script.NftNames;
import io.herald.datapath.kernel.script.SetChange;
import io.herald.datapath.kernel.script.Template;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.MacAddress;
import io.herald.model.plan.AddressSet;
import io.herald.model.snapshot.ServicePort;
import io.herald.model.spread.Ports;
import io.herald.model.spread.SpreadAddress;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
 * Tracks the content of one generation of Herald's nftables tables, such as {@code
 * herald-spread-2}, and generates the scripts that bring it to a {@link Target}.
 *
 * <p>A new generation is filled while the old one still handles the traffic, and then replaces it
 * in a single transaction. A packet that is between two hooks in that microsecond may not be passed
 * to the node that has its connection, which resets the connection.
 *
 * <p>This object assumes that the kernel accepts every script that it returns, so it must be
 * discarded if one fails. Not thread-safe.
 */
public final class Ruleset {
  /**
   * The maximum number of spread addresses that one nftables transaction changes. nft needs about a
   * kilobyte of memory for each set element, and an address has more than {@link
   * SpreadAddress#BUCKETS} elements. A small transaction also limits how long an urgent change,
   * such as skipping a dead node, has to wait.
   */
  static final int MAX_BATCH = 50;

  /**
   * The maximum number of layer 2 addresses that one transaction changes. Such an address is one
   * set element, while a spread address has one for each of its hash buckets.
   */
  private static final int MAX_MOVABLE = MAX_BATCH * SpreadAddress.BUCKETS;

  private static final String NETDEV = "netdev";
  private static final String ORDINARY = "ordinary";

  private record LoadedAddress(SpreadAddress entry, String link, List<BucketRoute> routes) {}

  /** How far the scripts returned so far have brought this ruleset's nftables tables. */
  private enum Stage {
    /** No script has created the nftables tables yet. */
    UNDECLARED,
    /**
     * The tables exist and are being filled, while the previous tables, if any, still handle the
     * traffic.
     */
    FILLING,
    /**
     * Packets pass through the nftables tables, but more transactions may be needed to reach the
     * latest {@link Target}.
     */
    UPDATING,
    /**
     * Packets pass through the nftables tables, and their content matches the latest {@link
     * Target}.
     */
    COMPLETE
  }

  private static final class NumberedRoute {
    final int number;
    BucketRoute.Actions actions = BucketRoute.Actions.NONE;
    int buckets;

    NumberedRoute(int number) {
      this.number = number;
    }
  }

  private final String table;
  private final Schema schema;
  private final String redeclaration;
  private final Set<String> obsolete;
  private final Map<IpAddress, LoadedAddress> addresses = new TreeMap<>();
  private final Map<BucketRoute, NumberedRoute> routes = new HashMap<>();
  private final BitSet numbers = new BitSet();
  private Set<MacAddress> nodes = Set.of();
  private Map<Target.Peer, IpAddress> peers = Map.of();
  private AddressSet movableAddresses = AddressSet.EMPTY;
  private final Map<LocalView.LinkFamily, Map<IpAddress, Ring.OfAddress>> addressRings =
      new HashMap<>();
  private String ringChains = "";
  private Stage stage = Stage.UNDECLARED;

  /** The argument of the last call of {@link #advanceToward}, or empty before the first call. */
  private Optional<Target> lastTarget = Optional.empty();

  /**
   * Creates an empty ruleset whose nftables tables will replace the {@code existing} ones. The new
   * tables get the lowest number that none of the existing tables uses.
   */
  public Ruleset(RuleLayout layout, Set<String> existing) {
    schema = new Schema(layout);
    obsolete = Set.copyOf(existing);
    table =
        IntStream.iterate(1, generation -> generation + 1)
            .mapToObj(generation -> NftNames.TABLE_PREFIX + generation)
            .filter(name -> existing.stream().noneMatch(other -> other.endsWith(" " + name)))
            .findFirst()
            .orElseThrow();
    redeclaration = schema.redeclaration(table);
  }

  /**
   * Returns a script that uses the nftables features that passing packets between nodes requires.
   * Running it with {@code nft --check} tests whether the kernel supports them.
   */
  public static String sample() {
    Schema schema =
        new Schema(
            new RuleLayout(
                List.of(new Device("lo", 1, new MacAddress(0), Map.of())),
                Set.of(IpFamily.IPV4),
                RuleLayout.Netfilter.DEFAULT,
                true,
                true));
    return schema.declarations(NftNames.TABLE_PREFIX + 0) + schema.rules(NftNames.TABLE_PREFIX + 0);
  }

  /**
   * Returns a script with a rule that rejects packets in the prerouting hook. Running it with
   * {@code nft --check} tests whether the kernel supports that.
   */
  public static String rejectSample() {
    return Stream.of(IpFamily.values())
        .map(family -> NftNames.tableFamily(family) + " " + NftNames.TABLE_PREFIX + 0)
        .map(
            name ->
                "add table "
                    + name
                    + "\n"
                    + Template.chain(
                        name + " sample", "prerouting priority 0", "reject with tcp reset"))
        .collect(Collectors.joining());
  }

  /** Returns the name that this ruleset's nftables tables share, such as "herald-spread-2". */
  public String table() {
    return table;
  }

  /**
   * Returns the family, table and name of the set whose timeout disables the rules when no speaker
   * renews them. The set has at most one element, so it is cheap to list.
   */
  public String leaseSet() {
    return NETDEV + " " + table + " rules_lease";
  }

  public RuleLayout layout() {
    return schema.layout();
  }

  public Schema schema() {
    return schema;
  }

  /**
   * Returns whether this ruleset's chains are attached to the netfilter hooks, so that packets pass
   * through them.
   */
  public boolean isHooked() {
    return stage == Stage.UPDATING || stage == Stage.COMPLETE;
  }

  /**
   * Returns whether the kernel has all nftables tables that this ruleset has created so far.
   *
   * @param kernelHas tests a table by its family and name, such as "ip herald-spread-2"
   */
  public boolean exists(Predicate<String> kernelHas) {
    return stage == Stage.UNDECLARED || schema.tables(table).stream().allMatch(kernelHas);
  }

  /**
   * Returns the prefix for the next script, which declares the existing sets again so that nft need
   * not read them from the kernel. The prefix makes the transaction fail if the tables have been
   * deleted. It is empty before the first script, so call this method before {@link
   * #advanceToward}.
   */
  public String redeclaration() {
    return stage == Stage.UNDECLARED ? "" : redeclaration;
  }

  /**
   * Returns a script that writes all chains again, and renews the timeouts without which the rules
   * stop working.
   */
  public String renewal() {
    return schema.rules(table) + ringChains;
  }

  /**
   * Advances this object by one nftables transaction toward the target, and returns the script of
   * that transaction. The result is empty if the target has been reached.
   *
   * <p>The change is recorded as done before the kernel has seen it. The caller must apply the
   * script, and must discard this object if that fails.
   *
   * @param target the desired state, which must have the same layout as this ruleset
   */
  public Optional<String> advanceToward(Target target) {
    Optional<Target> previous = lastTarget;
    lastTarget = Optional.of(target);
    // Return early if this target has already been reached. The comparison is usually cheap,
    // because the caller passes the same object until something changes.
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
                elements.changeMember(
                    NETDEV, "nodes", mac, nodes.contains(mac), target.nodes().contains(mac)));
    nodes = target.nodes();
    loadPeers(elements, target.peers());
    script += loadRings(elements, target.rings());
    loadMovableAddresses(elements, target);
    // Add a batch of spread addresses only if no other set element changes in this transaction.
    // Those other changes can be urgent, such as skipping a dead node, and a batch would slow them
    // down.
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
    // The new tables have all their elements. Delete the old tables and attach the new ones to the
    // netfilter hooks in one transaction, so that the node is never without rules.
    stage = Stage.UPDATING;
    return Optional.of(Template.deletion(obsolete) + renewal());
  }

  /**
   * Updates the nodes to which packets of unknown connections are passed. Returns the script that
   * rewrites the chain of each {@link Ring}, or an empty string if no chain has changed.
   *
   * @param elements collects the changes to nftables maps. On a large network segment, the next
   *     node depends on the address, and is therefore stored in a map instead of the chain
   */
  private String loadRings(Elements elements, Map<LocalView.LinkFamily, Ring> rings) {
    StringBuilder chains = new StringBuilder();
    for (Device device : layout().hasRings() ? layout().devices() : List.<Device>of()) {
      for (IpFamily family : layout().families()) {
        var path = new LocalView.LinkFamily(device.name(), family);
        Ring ring = rings.getOrDefault(path, Ring.EMPTY);
        loadAddressRings(elements, device, path, ring.byAddress());
        chains.append(
            Template.of(table, family)
                .withDevice(device)
                .expand(SearchRules.ring(ring, layout().netfilter().canReject())));
      }
    }
    String before = ringChains;
    ringChains = chains.toString();
    return ringChains.equals(before) ? "" : ringChains;
  }

  /**
   * Adds to {@code elements} the changes to the nftables maps that give each address's next node
   * and number of nodes on a large network segment. The number of changes is limited to keep the
   * transaction small, and later calls add the rest.
   */
  private void loadAddressRings(
      Elements elements,
      Device device,
      LocalView.LinkFamily path,
      Map<IpAddress, Ring.OfAddress> wanted) {
    Map<IpAddress, Ring.OfAddress> loaded =
        addressRings.computeIfAbsent(path, unused -> new HashMap<>());
    IpFamily family = path.family();
    List<IpAddress> changed =
        Stream.concat(loaded.keySet().stream(), wanted.keySet().stream())
            .filter(address -> !Objects.equals(loaded.get(address), wanted.get(address)))
            .distinct()
            .limit(MAX_BATCH * SpreadAddress.BUCKETS / 2)
            .toList();
    Function<Ring.OfAddress, String> chain =
        ring -> "goto " + NftNames.set("ring", family, device) + "_" + ring.size();
    for (IpAddress address : changed) {
      Optional<Ring.OfAddress> before = Optional.ofNullable(loaded.remove(address));
      Optional<Ring.OfAddress> after = Optional.ofNullable(wanted.get(address));
      after.ifPresent(ring -> loaded.put(address, ring));
      elements.changeEntry(
          NftNames.tableFamily(family),
          NftNames.set("ring_next", family, device),
          address.toString(),
          before.map(Ring.OfAddress::nextHop),
          after.map(Ring.OfAddress::nextHop));
      elements.changeEntry(
          NftNames.tableFamily(family),
          NftNames.set("ring_size", family, device),
          address.toString(),
          before.map(chain),
          after.map(chain));
    }
  }

  /**
   * Adds the changes to the nftables set {@code ordinary}, which lists the layer 2 addresses whose
   * connections survive a move. One call changes up to {@link #MAX_MOVABLE} addresses.
   */
  private void loadMovableAddresses(Elements elements, Target target) {
    AddressSet wanted = movableAddresses(target);
    AddressSet deleted = movableAddresses.minus(wanted).limit(MAX_MOVABLE);
    AddressSet added = wanted.minus(movableAddresses).limit(MAX_MOVABLE - deleted.size());
    for (IpAddress address : deleted.plus(added)) {
      boolean present = deleted.contains(address);
      elements.changeMember(
          NftNames.tableFamily(address.family()), ORDINARY, address, present, !present);
    }
    movableAddresses =
        deleted.size() + added.size() < MAX_MOVABLE
            ? wanted
            : movableAddresses.minus(deleted).plus(added);
  }

  /** Returns the target's layer 2 addresses of the IP families that have a table. */
  private AddressSet movableAddresses(Target target) {
    AddressSet all = AddressSet.copyOf(target.movableAddresses());
    for (IpFamily family : IpFamily.values()) {
      if (!layout().families().contains(family)) {
        all = all.minus(all.of(family));
      }
    }
    return all;
  }

  /**
   * Offers the changes of the layer 2 addresses to a function that applies them without a script,
   * and records them if it returns true. They are offered only if the rings stay the same, because
   * an address must get its ring in the same transaction.
   */
  public void offerAddresses(Target target, Predicate<List<SetChange>> kernel) {
    Target last = lastTarget.orElse(target);
    if (stage != Stage.COMPLETE
        || last.movableAddresses().equals(target.movableAddresses())
        || !last.rings().equals(target.rings())) {
      return;
    }
    AddressSet wanted = movableAddresses(target);
    List<SetChange> changes =
        layout().families().stream()
            .map(
                family ->
                    SetChange.between(
                        NftNames.tableFamily(family) + " " + table,
                        ORDINARY,
                        movableAddresses.of(family),
                        wanted.of(family)))
            .toList();
    if (kernel.test(changes)) {
      movableAddresses = wanted;
    }
  }

  private void loadPeers(Elements elements, Map<Target.Peer, IpAddress> next) {
    for (Target.Peer peer :
        Stream.concat(peers.keySet().stream(), next.keySet().stream()).distinct().toList()) {
      for (String family : List.of(NETDEV, NftNames.tableFamily(peer.family()))) {
        elements.changeEntry(
            family,
            NftNames.set("peers", peer.family(), peer.device()),
            peer.mac().toString(),
            Optional.ofNullable(peers.get(peer)),
            Optional.ofNullable(next.get(peer)));
      }
    }
    peers = next;
  }

  /**
   * Adds the element changes for up to {@link #MAX_BATCH} spread addresses that differ from the
   * target. Returns whether there was any such address.
   */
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
    // Delete only the BucketRoutes that earlier transactions left unused. A packet carries its
    // route's ID from one netfilter hook to the next, so a route must outlive the transaction that
    // removes its last bucket.
    releaseUnusedRoutes(elements);
    for (IpAddress address : changed) {
      Optional<LoadedAddress> next =
          Optional.ofNullable(target.addresses().get(address))
              .map(
                  entry ->
                      new LoadedAddress(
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
      Optional<LoadedAddress> before,
      Optional<LoadedAddress> after,
      LocalView current) {
    IpFamily family = address.family();
    String key = address.toString();
    elements.changeMembers(
        before.map(this::members).orElse(Set.of()), after.map(this::members).orElse(Set.of()));
    if (before.map(LoadedAddress::routes).equals(after.map(LoadedAddress::routes))) {
      return;
    }
    List<Optional<String>> oldIds = countBuckets(before, -1, elements, current);
    List<Optional<String>> newIds = countBuckets(after, 1, elements, current);
    for (int bucket = 0; bucket < SpreadAddress.BUCKETS; bucket++) {
      elements.changeEntry(
          NETDEV,
          NftNames.set("routes", family),
          key + " . 0:" + Integer.toHexString(bucket),
          oldIds.get(bucket),
          newIds.get(bucket));
    }
  }

  /**
   * Returns the nftables set elements that describe a spread address, its ports and its options.
   * The map entries for its hash buckets are not included.
   */
  private Set<Elements.Member> members(LoadedAddress loaded) {
    SpreadAddress entry = loaded.entry();
    IpFamily family = entry.address().family();
    String key = entry.address().toString();
    Set<Elements.Member> members = new LinkedHashSet<>();
    BiConsumer<String, String> ingress =
        (set, element) ->
            members.add(new Elements.Member(NETDEV, NftNames.set(set, family), element));
    for (Device device : layout().devices()) {
      if (device.name().equals(loaded.link())) {
        String set = NftNames.set("addresses", family, device);
        members.add(new Elements.Member(NETDEV, set, key));
        members.add(new Elements.Member(NftNames.tableFamily(family), set, key));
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
      members.add(new Elements.Member(NftNames.tableFamily(family), "narrow_addresses", key));
    }
    return members;
  }

  /**
   * Adjusts the reference count of the {@link BucketRoute} of each of an address's hash buckets,
   * and creates the routes that do not exist yet. Returns the route ID for each bucket, or an empty
   * value for each if {@code loaded} is empty.
   *
   * @param change 1 if the address is added, or -1 if it is removed
   */
  private List<Optional<String>> countBuckets(
      Optional<LoadedAddress> loaded, int change, Elements elements, LocalView current) {
    if (loaded.isEmpty()) {
      return Collections.nCopies(SpreadAddress.BUCKETS, Optional.empty());
    }
    // Cache the lookups by object identity. Computing a route's hash code is slow, and the equal
    // routes of one address are the same object.
    IdentityHashMap<BucketRoute, NumberedRoute> known = new IdentityHashMap<>();
    List<Optional<String>> ids = new ArrayList<>();
    for (BucketRoute route : loaded.get().routes()) {
      NumberedRoute numbered =
          known.computeIfAbsent(
              route,
              unused -> routes.computeIfAbsent(route, added -> add(elements, added, current)));
      numbered.buckets += change;
      ids.add(Optional.of(Schema.routeId(numbered.number)));
    }
    return ids;
  }

  private NumberedRoute add(Elements elements, BucketRoute route, LocalView current) {
    NumberedRoute numbered = new NumberedRoute(numbers.nextClearBit(0));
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
      Elements elements, BucketRoute route, NumberedRoute numbered, BucketRoute.Actions after) {
    BucketRoute.Actions before = numbered.actions;
    numbered.actions = after;
    String id = Schema.routeId(numbered.number);
    String family = NftNames.tableFamily(route.family());
    elements.changeEntry(
        NETDEV, NftNames.set("owners", route.family()), id, before.owner(), after.owner());
    elements.changeMember(family, "incomplete", id, before.incomplete(), after.incomplete());
    elements.changeMember(
        family, "narrow_routes", id, before.narrow().isPresent(), after.narrow().isPresent());
    programSearch(
        elements, family, "narrow", SearchRules.NARROW_END, id, before.narrow(), after.narrow());
    programSearch(elements, family, "tcp", SearchRules.WIDE_END, id, before.tcp(), after.tcp());
    programSearch(elements, family, "udp", SearchRules.WIDE_END, id, before.udp(), after.udp());
  }

  private static void programSearch(
      Elements elements,
      String family,
      String maps,
      int finalTtl,
      String id,
      Optional<BucketRoute.Search> before,
      Optional<BucketRoute.Search> after) {
    Function<BucketRoute.Search, String> jump =
        search -> SearchRules.setTtl(finalTtl + search.hops());
    elements.changeEntry(
        family,
        maps + "_next",
        id,
        before.map(BucketRoute.Search::next),
        after.map(BucketRoute.Search::next));
    elements.changeEntry(family, maps + "_hops", id, before.map(jump), after.map(jump));
  }
}
