package io.herald.placement.owners;

import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.Link;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.LinkSelection;
import io.herald.model.plan.Plan;
import io.herald.model.report.IpConnectivity;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/**
 * Decides which of the nodes with a live speaker may announce an address. {@link Refusal} lists the
 * reasons for which a node is ruled out. The caller can add nodes whose speakers are {@link
 * Presence#REPLACED}.
 *
 * <p>An address that several Services share has a single owner. A node is therefore ruled out if it
 * can serve fewer of those Services than another node; see {@link #servingMost}.
 *
 * <p>Thousands of addresses have the same eligible nodes, so results are cached by {@link
 * CacheKey}. Not thread-safe.
 */
final class LiveNodes {

  /**
   * Everything about an address that affects which nodes may announce it.
   *
   * @param subnets the nodes' subnets that contain the address
   * @param holders the nodes that have the address configured on an interface
   * @param frozen the nodes that rank lower because their service proxy is down or starting
   * @param unreachedOwner the address's owner if the other nodes may never have reached it; see
   *     {@link UnreachedLinks}
   */
  private record CacheKey(
      List<Requirements> requirements,
      IpFamily family,
      List<Cidr> subnets,
      Set<String> holders,
      Set<String> frozen,
      Optional<String> unreachedOwner,
      Set<String> replaced) {}

  private final SortedMap<String, Speaker> speakers;
  private final boolean honourExcludeStrictly;
  private final NodeHealth health;
  private final Set<String> starting;
  private final AddressHolders holders;
  private final UnreachedLinks unreached;
  private final Plan previous;
  private final Set<Cidr> subnets;
  private final Map<CacheKey, RankedNodes> cache = new HashMap<>();

  LiveNodes(
      SortedMap<String, Speaker> speakers,
      NodeHealth health,
      Set<String> starting,
      AddressHolders holders,
      UnreachedLinks unreached,
      Plan previous,
      boolean honourExcludeStrictly) {
    this.holders = holders;
    this.unreached = unreached;
    this.previous = previous;
    this.health = health;
    this.starting = starting;
    this.speakers = speakers;
    this.honourExcludeStrictly = honourExcludeStrictly;
    subnets =
        speakers.values().stream()
            .flatMap(speaker -> speaker.links().stream())
            .flatMap(link -> link.subnets().stream())
            .map(subnet -> new Cidr(subnet.network(), subnet.prefixLength()))
            .collect(Collectors.toUnmodifiableSet());
  }

  boolean contains(String node) {
    return speakers.containsKey(node) && speakers.get(node).presence().isLive();
  }

  boolean isReachable(String node) {
    return contains(node) && speakers.get(node).reachable();
  }

  Collection<Speaker> speakers() {
    return speakers.values();
  }

  /**
   * Returns the ranked nodes that may announce {@code address}. {@code requirements} has one entry
   * for each Service at the address.
   *
   * @param replaced the nodes that take part although their speakers are replaced by stand-ins
   */
  RankedNodes eligibleNodes(
      IpAddress address, List<Requirements> requirements, Set<String> replaced) {
    List<Cidr> around = subnets.stream().filter(subnet -> subnet.contains(address)).toList();
    return cache.computeIfAbsent(
        new CacheKey(
            requirements,
            address.family(),
            around,
            holders.of(address),
            frozenFor(address),
            ownerOf(address).filter(unreached::concerns),
            replaced),
        unused ->
            new RankedNodes(findEligible(address, requirements, replaced, (node, refusal) -> {})));
  }

  /**
   * Returns the properties by which a node is ranked if it advertises the address over BGP, so that
   * no L2Advertisement restricts it. Returns empty if the node has no live speaker.
   */
  Optional<EligibleNode> bgpNode(String node, IpAddress address) {
    return Optional.ofNullable(speakers.get(node))
        .map(speaker -> eligibleNode(speaker, address, List.of(), LinkSelection.ALL));
  }

  /**
   * Returns the nodes that rank lower for the address because their service proxy is down or
   * starting. The address's last owner is left out for as long as the rules that its proxy has
   * written count as correct.
   */
  private Set<String> frozenFor(IpAddress address) {
    Set<String> frozen = new HashSet<>(health.withFrozenRules());
    frozen.addAll(starting);
    previous
        .assignment(address)
        .flatMap(Assignment::lastOwner)
        .filter(owner -> health.hasCurrentRules(owner, address))
        .ifPresent(frozen::remove);
    return frozen;
  }

  private Optional<String> ownerOf(IpAddress address) {
    return previous.assignment(address).flatMap(Assignment::owner).map(Candidate::node);
  }

  /**
   * Returns, for each node with a live speaker that may not announce {@code address}, the reason
   * why it may not.
   */
  SortedMap<String, Refusal> refusals(IpAddress address, List<Requirements> requirements) {
    SortedMap<String, Refusal> refusals = new TreeMap<>();
    findEligible(address, requirements, Set.of(), refusals::put);
    return refusals;
  }

  private List<EligibleNode> findEligible(
      IpAddress address,
      List<Requirements> requirements,
      Set<String> replaced,
      BiConsumer<String, Refusal> refused) {
    List<String> nodes =
        speakers.keySet().stream()
            .filter(node -> contains(node) || replaced.contains(node))
            .toList();
    Map<String, LinkSelection> allowed = new HashMap<>();
    for (String node : nodes) {
      if (requirements.stream().anyMatch(required -> required.covers(node))) {
        allowed.put(node, allowedLinks(node, requirements));
      }
    }
    boolean mustBeOnLink = isOnLinkAnywhere(address, allowed);
    List<EligibleNode> eligibleNodes = new ArrayList<>();
    for (String node : nodes) {
      Speaker speaker = Objects.requireNonNull(speakers.get(node));
      LinkSelection links = allowed.get(node);
      Optional<Refusal> refusal =
          links == null
              ? Optional.of(Refusal.NOT_SELECTED)
              : refusal(speaker, address, requirements, links, mustBeOnLink);
      if (refusal.isPresent()) {
        refused.accept(speaker.node(), refusal.get());
      } else if (links != null) {
        eligibleNodes.add(eligibleNode(speaker, address, requirements, links));
      }
    }
    return servingMost(
        compareConnectivity(withoutFailingNodes(eligibleNodes, refused), address), refused);
  }

  /**
   * Removes the nodes that fail a health check and passes them to {@code refused}. If every node
   * fails a check, all are kept as a last resort.
   */
  private static List<EligibleNode> withoutFailingNodes(
      List<EligibleNode> eligibleNodes, BiConsumer<String, Refusal> refused) {
    if (eligibleNodes.stream().allMatch(EligibleNode::failsCheck)) {
      return eligibleNodes;
    }
    eligibleNodes.stream()
        .filter(EligibleNode::failsCheck)
        .forEach(eligible -> refused.accept(eligible.node(), Refusal.FAILS_CHECK));
    return eligibleNodes.stream().filter(eligible -> !eligible.failsCheck()).toList();
  }

  /**
   * Returns the given nodes, and sets {@code hasBetterAlternative} on those that rank lower because
   * of their connectivity. A node ranks lower in two cases:
   *
   * <ul>
   *   <li>It lacks something that another of the nodes has, such as a default route; see {@link
   *       IpConnectivity}. It is compared only with nodes whose speakers are reachable, because the
   *       reports of the others may be outdated.
   *   <li>The other nodes have never reached it; see {@link UnreachedLinks}.
   * </ul>
   */
  private List<EligibleNode> compareConnectivity(
      List<EligibleNode> eligibleNodes, IpAddress address) {
    Map<String, IpConnectivity> connectivity = new HashMap<>();
    for (EligibleNode eligible : eligibleNodes) {
      List<Link> links = speakers.get(eligible.node()).links();
      connectivity.put(eligible.node(), IpConnectivity.of(links, eligible.links(), address));
    }
    List<IpConnectivity> reached =
        connectivity.entrySet().stream()
            .filter(entry -> speakers.get(entry.getKey()).reachable())
            .map(Map.Entry::getValue)
            .distinct()
            .toList();
    return eligibleNodes.stream()
        .map(
            eligible ->
                eligible.withBetterAlternative(
                    unreached.isUnreached(
                            eligible.node(),
                            eligible.links(),
                            ownerOf(address).filter(eligible.node()::equals).isPresent())
                        || reached.stream()
                            .anyMatch(
                                other -> other.isBetterThan(connectivity.get(eligible.node())))))
        .toList();
  }

  private EligibleNode eligibleNode(
      Speaker speaker, IpAddress address, List<Requirements> requirements, LinkSelection allowed) {
    int score =
        requirements.stream()
            .flatMap(required -> required.advertisements().stream())
            .distinct()
            .mapToInt(nodes -> nodes.score(speaker.node()))
            .sum();
    return new EligibleNode(
        speaker.node(),
        LinkChoice.select(
            usable(speaker, address, allowed),
            allowed,
            address,
            requirements.stream().anyMatch(Requirements::spread)),
        speaker.presence(),
        false,
        health.fails(speaker.node(), address.family()),
        health.isNotReady(speaker.node()),
        speaker.availability(),
        speaker.cordoned(),
        frozenFor(address).contains(speaker.node()),
        served(speaker, requirements),
        (int)
            requirements.stream()
                .filter(required -> required.requiredPodsAreTerminatingOn(speaker.node()))
                .count(),
        (int)
            requirements.stream()
                .filter(required -> required.preferredPodIsMissingOn(speaker.node()))
                .count(),
        score,
        requirements.stream()
            .anyMatch(required -> required.podNode().equals(Optional.of(speaker.node()))));
  }

  private static int served(Speaker speaker, List<Requirements> requirements) {
    return (int) requirements.stream().filter(required -> required.isMetBy(speaker.node())).count();
  }

  private static List<Link> usable(Speaker speaker, IpAddress address, LinkSelection allowed) {
    return speaker.links().stream()
        .filter(link -> allowed.includes(link.name()) && LinkChoice.isUsable(link, address))
        .toList();
  }

  private Optional<Refusal> refusal(
      Speaker speaker,
      IpAddress address,
      List<Requirements> requirements,
      LinkSelection allowed,
      boolean mustBeOnLink) {
    Set<String> holding = holders.of(address);
    if (!holding.isEmpty() && !holding.contains(speaker.node())) {
      return Optional.of(Refusal.ON_ANOTHER_NODE);
    }
    if (speaker.networkUnavailable()) {
      return Optional.of(Refusal.NETWORK_UNAVAILABLE);
    }
    if (served(speaker, requirements) == 0) {
      return Optional.of(Refusal.NO_LOCAL_ENDPOINT);
    }
    if (speaker.availability().isExcluded() && honourExcludeStrictly) {
      return Optional.of(Refusal.EXCLUDED);
    }
    List<Link> usable = usable(speaker, address, allowed);
    if (usable.isEmpty()) {
      boolean exists = speaker.links().stream().anyMatch(link -> allowed.includes(link.name()));
      return Optional.of(
          allowed.all() || exists ? Refusal.NO_USABLE_INTERFACE : Refusal.NO_SUCH_INTERFACE);
    }
    if (mustBeOnLink && usable.stream().noneMatch(link -> link.isOnLink(address))) {
      boolean isDown =
          speaker.links().stream()
              .anyMatch(link -> allowed.includes(link.name()) && link.isOnLink(address));
      return Optional.of(isDown ? Refusal.NO_USABLE_INTERFACE : Refusal.NOT_ON_LINK);
    }
    return Optional.empty();
  }

  /**
   * Returns whether any node has an allowed interface, up or down, whose subnet contains the
   * address. If so, only nodes with such an interface may announce the address. If not, any node
   * may, since an interface needs no IP address of its own to answer ARP or NDP.
   */
  private boolean isOnLinkAnywhere(IpAddress address, Map<String, LinkSelection> allowed) {
    return speakers.values().stream()
        .anyMatch(
            speaker -> {
              LinkSelection links = allowed.get(speaker.node());
              return links != null
                  && speaker.links().stream()
                      .anyMatch(link -> links.includes(link.name()) && link.isOnLink(address));
            });
  }

  /**
   * Returns the interfaces that at least one L2Advertisement allows, of the advertisements that
   * select the node. An advertisement that names no interfaces allows all of them.
   */
  private static LinkSelection allowedLinks(String node, List<Requirements> requirements) {
    TreeSet<String> names = new TreeSet<>();
    for (Requirements required : requirements) {
      for (SelectedNodes nodes : required.advertisements()) {
        if (nodes.includes(node)) {
          if (nodes.advertisement().interfaces().isEmpty()) {
            return LinkSelection.ALL;
          }
          names.addAll(nodes.advertisement().interfaces());
        }
      }
    }
    return LinkSelection.of(names);
  }

  /**
   * Removes the nodes that can serve fewer of the Services at a shared address than another node
   * can, and passes them to {@code refused}. Only nodes that are as available and ready as the
   * best-ranked node set the standard, so that a node that is shutting down, for example, cannot
   * rule out a healthy one.
   */
  private static List<EligibleNode> servingMost(
      List<EligibleNode> eligibleNodes, BiConsumer<String, Refusal> refused) {
    int most =
        eligibleNodes.stream()
            .min(RankedNodes.RANK.thenComparing(eligible -> -eligible.servableServices()))
            .stream()
            .flatMap(
                best ->
                    eligibleNodes.stream()
                        .filter(
                            other ->
                                other.availability() == best.availability()
                                    && other.notReady() == best.notReady()))
            .mapToInt(EligibleNode::servableServices)
            .max()
            .orElse(0);
    List<EligibleNode> serving = new ArrayList<>();
    for (EligibleNode eligible : eligibleNodes) {
      if (eligible.servableServices() >= most) {
        serving.add(eligible);
      } else {
        refused.accept(eligible.node(), Refusal.SERVES_FEWER);
      }
    }
    return serving;
  }
}
