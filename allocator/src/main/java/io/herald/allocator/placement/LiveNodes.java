package io.herald.allocator.placement;

import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.Link;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.LinkSelection;
import io.herald.model.plan.Plan;
import io.herald.model.report.Fitness;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/**
 * The nodes with a live speaker, and which of them meet the requirements of an address. Apart from
 * the requirements, only the address's family, subnets and holders and the nodes with frozen rules
 * matter, so the result is cached for all addresses that agree in these. Not thread-safe.
 */
final class LiveNodes {

  private record CacheKey(
      List<Requirements> requirements,
      IpFamily family,
      List<Cidr> subnets,
      Set<String> holders,
      Set<String> frozen) {}

  private final SortedMap<String, Speaker> speakers;
  private final boolean honourExcludeStrictly;
  private final NodeHealth health;
  private final AddressHolders holders;
  private final Plan previous;
  private final Set<Cidr> subnets;
  private final Map<CacheKey, Contenders> cache = new HashMap<>();

  LiveNodes(
      SortedMap<String, Speaker> speakers,
      NodeHealth health,
      AddressHolders holders,
      Plan previous,
      boolean honourExcludeStrictly) {
    this.holders = holders;
    this.previous = previous;
    this.health = health;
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
    return speakers.containsKey(node);
  }

  Collection<Speaker> speakers() {
    return speakers.values();
  }

  /** Returns the nodes that can announce {@code address} for Services with these requirements. */
  Contenders contenders(IpAddress address, List<Requirements> requirements) {
    List<Cidr> around = subnets.stream().filter(subnet -> subnet.contains(address)).toList();
    return cache.computeIfAbsent(
        new CacheKey(
            requirements, address.family(), around, holders.of(address), frozenFor(address)),
        unused -> new Contenders(elect(address, requirements, (node, refusal) -> {})));
  }

  /** Ranks a node that announces an address over BGP, to which no L2Advertisement applies. */
  Optional<Contender> routing(String node, IpAddress address) {
    return Optional.ofNullable(speakers.get(node))
        .map(speaker -> contender(speaker, address, List.of(), LinkSelection.ALL));
  }

  /** The nodes whose kube-proxy is down, except for the address's owner, which keeps it. */
  private Set<String> frozenFor(IpAddress address) {
    Optional<Assignment> before = previous.assignment(address);
    return health.withFrozenRules().stream()
        .filter(node -> before.filter(planned -> planned.isOwnedBy(node)).isEmpty())
        .collect(Collectors.toSet());
  }

  /** Returns the reason for each node that cannot announce {@code address}. */
  SortedMap<String, Refusal> refusals(IpAddress address, List<Requirements> requirements) {
    SortedMap<String, Refusal> refusals = new TreeMap<>();
    elect(address, requirements, refusals::put);
    return refusals;
  }

  private List<Contender> elect(
      IpAddress address, List<Requirements> requirements, BiConsumer<String, Refusal> refused) {
    Map<String, LinkSelection> allowed = new HashMap<>();
    for (String node : speakers.keySet()) {
      if (requirements.stream().anyMatch(each -> each.covers(node))) {
        allowed.put(node, allowedLinks(node, requirements));
      }
    }
    boolean mustBeOnLink = isOnLinkAnywhere(address, allowed);
    List<Contender> contenders = new ArrayList<>();
    for (Speaker speaker : speakers.values()) {
      LinkSelection links = allowed.get(speaker.node());
      Optional<Refusal> refusal =
          links == null
              ? Optional.of(Refusal.NOT_SELECTED)
              : refusal(speaker, address, requirements, links, mustBeOnLink);
      if (refusal.isPresent()) {
        refused.accept(speaker.node(), refusal.get());
      } else if (links != null) {
        contenders.add(contender(speaker, address, requirements, links));
      }
    }
    return servingMost(compareFitness(withoutFailingNodes(contenders, refused), address), refused);
  }

  /** Removes the nodes that fail a check, unless all of them do. */
  private static List<Contender> withoutFailingNodes(
      List<Contender> contenders, BiConsumer<String, Refusal> refused) {
    if (contenders.stream().allMatch(Contender::failsCheck)) {
      return contenders;
    }
    contenders.stream()
        .filter(Contender::failsCheck)
        .forEach(contender -> refused.accept(contender.node(), Refusal.FAILS_CHECK));
    return contenders.stream().filter(contender -> !contender.failsCheck()).toList();
  }

  /** Marks the nodes that carry the address's traffic worse than a reachable one. */
  private List<Contender> compareFitness(List<Contender> contenders, IpAddress address) {
    Map<String, Fitness> fitness = new HashMap<>();
    for (Contender contender : contenders) {
      List<Link> links = speakers.get(contender.node()).links();
      fitness.put(contender.node(), Fitness.of(links, contender.links(), address));
    }
    List<Fitness> reached =
        fitness.entrySet().stream()
            .filter(entry -> speakers.get(entry.getKey()).reachable())
            .map(Map.Entry::getValue)
            .distinct()
            .toList();
    return contenders.stream()
        .map(
            contender ->
                contender.withBetterAlternative(
                    reached.stream()
                        .anyMatch(other -> other.isBetterThan(fitness.get(contender.node())))))
        .toList();
  }

  private Contender contender(
      Speaker speaker, IpAddress address, List<Requirements> requirements, LinkSelection allowed) {
    int score =
        requirements.stream()
            .flatMap(each -> each.advertisements().stream())
            .distinct()
            .mapToInt(nodes -> nodes.score(speaker.node()))
            .sum();
    return new Contender(
        speaker.node(),
        LinkChoice.select(
            usable(speaker, address, allowed),
            allowed,
            address,
            requirements.stream().anyMatch(Requirements::spread)),
        false,
        health.fails(speaker.node(), address.family()),
        health.isNotReady(speaker.node()),
        speaker.availability(),
        speaker.cordoned(),
        frozenFor(address).contains(speaker.node()),
        served(speaker, requirements),
        (int) requirements.stream().filter(each -> each.areEndingOn(speaker.node())).count(),
        (int) requirements.stream().filter(each -> each.lackAPodOn(speaker.node())).count(),
        score);
  }

  private static int served(Speaker speaker, List<Requirements> requirements) {
    return (int) requirements.stream().filter(each -> each.isMetBy(speaker.node())).count();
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
   * Whether any allowed interface has the address in its subnet, up or down. Only then does a node
   * need such an interface, since interfaces without addresses can announce too.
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

  /** An advertisement without interfaces allows all of them. */
  private static LinkSelection allowedLinks(String node, List<Requirements> requirements) {
    TreeSet<String> names = new TreeSet<>();
    for (Requirements each : requirements) {
      for (SelectedNodes nodes : each.advertisements()) {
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

  /** Keeps the nodes that serve the most of the Services that share the address. */
  private static List<Contender> servingMost(
      List<Contender> contenders, BiConsumer<String, Refusal> refused) {
    int most =
        contenders.stream()
            .min(Contenders.RANK.thenComparing(contender -> -contender.servableServices()))
            .stream()
            .flatMap(
                best ->
                    contenders.stream()
                        .filter(
                            other ->
                                other.availability() == best.availability()
                                    && other.notReady() == best.notReady()))
            .mapToInt(Contender::servableServices)
            .max()
            .orElse(0);
    List<Contender> serving = new ArrayList<>();
    for (Contender contender : contenders) {
      if (contender.servableServices() >= most) {
        serving.add(contender);
      } else {
        refused.accept(contender.node(), Refusal.SERVES_FEWER);
      }
    }
    return serving;
  }
}
