package io.herald.placement.owners;

import io.herald.model.config.L2Advertisement;
import io.herald.model.meta.LabelSelector;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.Node;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceKey;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An independent, slow implementation of the contract's rules about which node may announce. It
 * checks one node and one IPv4 address at a time, and assumes that every pool contains every
 * address.
 */
final class Referee {

  private final Site site;
  private final Map<IpAddress, Set<String>> electorates = new HashMap<>();

  /** Evaluates {@code site} in its current state; create a new referee after the site changes. */
  Referee(Site site) {
    this.site = site;
  }

  /** Whether {@code node} may announce {@code address}. */
  boolean may(String node, IpAddress address) {
    return liveNodes(address).contains(node);
  }

  private boolean judge(String node, IpAddress address) {
    if (!site.speakers.containsKey(node) || isNetworkUnavailable(node)) {
      return false;
    }
    List<Link> usable = usable(node, address);
    return !served(node, address).isEmpty()
        && !usable.isEmpty()
        && (usable.stream().anyMatch(link -> link.isOnLink(address)) || !isOnLinkAnywhere(address));
  }

  /** Returns the nodes that may announce the address. */
  Set<String> liveNodes(IpAddress address) {
    return electorates.computeIfAbsent(
        address,
        unused ->
            site.speakers.keySet().stream()
                .filter(node -> judge(node, address))
                .collect(Collectors.toSet()));
  }

  /** Whether an eligible node ranks higher than {@code node}. */
  boolean isOutranked(String node, IpAddress address) {
    int[] rank = rank(node, address);
    return liveNodes(address).stream()
        .map(other -> rank(other, address))
        .anyMatch(other -> Arrays.compare(other, rank) < 0);
  }

  /** Returns the node's rank; lower is better. */
  private int[] rank(String node, IpAddress address) {
    return new int[] {
      badness(node), ending(node, address), lacking(node, address), -score(node, address)
    };
  }

  /** Counts the Services served by {@code node} whose pods on that node are all terminating. */
  private int ending(String node, IpAddress address) {
    return (int)
        served(node, address).stream()
            .filter(service -> site.services.get(service).localTrafficOnly())
            .filter(service -> !site.endpoints.get(service).readyNodes().contains(node))
            .count();
  }

  /** How many Services that prefer the same node have no ready pod on {@code node}. */
  private int lacking(String node, IpAddress address) {
    return (int)
        served(node, address).stream()
            .filter(service -> !site.services.get(service).localTrafficOnly())
            .filter(service -> site.services.get(service).prefersSameNode())
            .filter(service -> !site.endpoints.get(service).readyNodes().contains(node))
            .count();
  }

  /** The interfaces that {@code node} may use for {@code address}; empty for all. */
  Optional<Set<String>> interfaces(String node, IpAddress address) {
    List<L2Advertisement> advertisements =
        announced(address)
            .flatMap(this::matching)
            .filter(advertisement -> selects(advertisement, node))
            .toList();
    return advertisements.stream()
            .anyMatch(l2Advertisement -> l2Advertisement.interfaces().isEmpty())
        ? Optional.empty()
        : Optional.of(
            advertisements.stream()
                .flatMap(l2Advertisement -> l2Advertisement.interfaces().stream())
                .collect(Collectors.toSet()));
  }

  Set<ServiceKey> served(String node, IpAddress address) {
    return announced(address)
        .filter(
            service -> matching(service).anyMatch(advertisement -> selects(advertisement, node)))
        .filter(
            service ->
                !service.localTrafficOnly()
                    || site.endpoints.get(service.key()).servingNodes().contains(node))
        .map(Service::key)
        .collect(Collectors.toSet());
  }

  private Stream<Service> announced(IpAddress address) {
    return site.held.entrySet().stream()
        .filter(held -> held.getValue().contains(address))
        .map(Map.Entry::getKey)
        .filter(service -> site.endpoints.get(service).anyServing())
        .map(site.services::get);
  }

  private Stream<L2Advertisement> matching(Service service) {
    return site.advertisements.stream()
        .filter(
            advertisement ->
                advertisement.serviceSelectors().isEmpty()
                    || LabelSelector.anyMatches(
                        advertisement.serviceSelectors(), service.labels()));
  }

  private boolean selects(L2Advertisement advertisement, String node) {
    return advertisement.nodeSelectors().isEmpty()
        || LabelSelector.anyMatches(advertisement.nodeSelectors(), labels(node));
  }

  private List<Link> allowed(String node, IpAddress address) {
    Optional<Set<String>> names = interfaces(node, address);
    SpeakerReport speaker = site.speakers.get(node);
    return speaker.links().stream()
        .filter(link -> names.map(all -> all.contains(link.name())).orElse(true))
        .toList();
  }

  private List<Link> usable(String node, IpAddress address) {
    return allowed(node, address).stream().filter(link -> link.carrier() && link.arp()).toList();
  }

  private boolean isOnLinkAnywhere(IpAddress address) {
    return site.speakers.keySet().stream()
        .filter(
            node ->
                announced(address)
                    .flatMap(this::matching)
                    .anyMatch(advertisement -> selects(advertisement, node)))
        .flatMap(node -> allowed(node, address).stream())
        .anyMatch(link -> link.isOnLink(address));
  }

  private int score(String node, IpAddress address) {
    return announced(address)
        .flatMap(this::matching)
        .distinct()
        .filter(advertisement -> selects(advertisement, node))
        .flatMap(advertisement -> advertisement.preferredNodes().stream())
        .filter(preferred -> preferred.preference().matches(labels(node)))
        .mapToInt(preferred -> preferred.weight())
        .sum();
  }

  /** Leaving is worse than being excluded. */
  private int badness(String node) {
    Node object = site.nodes.get(node);
    boolean leaving = object == null || object.leaving() || site.speakers.get(node).leaving();
    boolean excluded = object != null && object.labels().containsKey(Node.EXCLUDE_LABEL);
    return (leaving ? 2 : 0) + (excluded ? 1 : 0);
  }

  private boolean isNetworkUnavailable(String node) {
    Node object = site.nodes.get(node);
    return object != null && object.networkUnavailable();
  }

  private Map<String, String> labels(String node) {
    Node object = site.nodes.get(node);
    return object == null ? Map.of() : object.labels();
  }
}
