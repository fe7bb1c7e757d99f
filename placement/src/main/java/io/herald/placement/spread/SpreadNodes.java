package io.herald.placement.spread;

import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.report.NodeRulesStatus;
import io.herald.model.report.SpeakerReport;
import io.herald.placement.owners.AddressHolders;
import io.herald.placement.owners.NodeHealth;
import io.herald.placement.owners.PlacementSettings;
import io.herald.placement.owners.SpreadEligibility;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The state of the nodes as far as it concerns spreading: which are up, and what their speakers
 * report about their nftables rules. Each run of {@link SpreadPlanner} creates its own instance.
 */
final class SpreadNodes {
  private final SpreadInput input;
  private final Set<String> dead;
  private final NodeHealth health;
  private final SortedMap<String, SpeakerReport> speakers;
  private final AddressHolders holders;
  private final SpreadEligibility eligible;

  SpreadNodes(SpreadInput input, Set<String> dead, PlacementSettings settings) {
    this.input = input;
    this.dead = dead;
    health = new NodeHealth(input.snapshot().nodes());
    speakers = new TreeMap<>(input.speakers());
    speakers.keySet().retainAll(input.snapshot().nodes().keySet());
    List<SpeakerReport> alive =
        speakers.values().stream().filter(speaker -> !dead.contains(speaker.node())).toList();
    holders = new AddressHolders(input.snapshot().nodes(), alive);
    eligible = new SpreadEligibility(input.snapshot(), alive, settings);
  }

  Collection<SpeakerReport> speakers() {
    return speakers.values();
  }

  /**
   * Returns a live node whose speaker does not manage the nftables rules that spread connections
   * over nodes, if there is one. No address is spread while such a node exists.
   */
  Optional<String> withoutDataPath() {
    return speakers.values().stream()
        .filter(speaker -> speaker.nodeRules().isEmpty() && !input.down().contains(speaker.node()))
        .map(SpeakerReport::node)
        .findFirst();
  }

  /**
   * Returns whether the node is alive and passes its health checks for this IP family. Its speaker
   * may be restarting. A dead node still counts as up for {@link SpreadPlanner#DOWN_DELAY}.
   */
  boolean isUp(String node, IpFamily family) {
    return speakers.containsKey(node) && !dead.contains(node) && !health.fails(node, family);
  }

  /**
   * Returns why the node cannot load the nftables rules for spreading, or empty if it reports no
   * such problem.
   */
  Optional<String> problem(String node) {
    return status(node).map(NodeRulesStatus::problem).filter(problem -> !problem.isEmpty());
  }

  boolean hasDataPath(String node) {
    return status(node).isPresent() && problem(node).isEmpty();
  }

  /**
   * Returns whether the speakers pass no packets to the node, because it is down or fails a health
   * check. They skip a dead node at once, seconds before the allocator reassigns its share.
   */
  boolean isSkipped(String node, IpFamily family) {
    return input.down().contains(node) || !isUp(node, family);
  }

  /** Returns a node that has the address on one of its interfaces, if there is one. */
  Optional<String> holder(IpAddress address) {
    return Stream.concat(
            holders.of(address).stream(),
            speakers.keySet().stream()
                .filter(node -> !dead.contains(node))
                .filter(
                    node ->
                        status(node).filter(status -> status.held().contains(address)).isPresent()))
        .findFirst();
  }

  Map<String, SpreadEligibility.Target> eligible(SpreadRequest request) {
    return eligible.of(request.address(), request.keys(), request.bgpAnnouncers());
  }

  /**
   * Returns whether the node has loaded the nftables rules of a spread address whose packets it may
   * not receive yet (see {@link VerifiedPaths}). Its speaker must also have run long enough for the
   * health checks to find a failure. Speakers stop reporting an address once their node may receive
   * its packets, so the result is then false.
   */
  boolean hasInstalled(String node, IpAddress address) {
    return status(node)
        .filter(status -> status.settled() && status.installed().contains(address))
        .isPresent();
  }

  /**
   * Returns whether the node has loaded the nftables rules that mark it as verified, which means
   * that it may receive the spread address's packets. Its speaker confirms that by no longer
   * listing the address as {@code installed}. Call this only for a node that the allocator has
   * verified, since a node without any rules for the address does not list it either.
   */
  boolean hasLoadedVerification(String node, IpAddress address) {
    return status(node)
        .filter(status -> status.settled() && !status.installed().contains(address))
        .isPresent();
  }

  Optional<NodeRulesStatus> status(String node) {
    return Optional.ofNullable(speakers.get(node)).flatMap(SpeakerReport::nodeRules);
  }
}
