package io.herald.allocator.spread;

import io.herald.allocator.placement.AddressHolders;
import io.herald.allocator.placement.EligibleNodes;
import io.herald.allocator.placement.NodeHealth;
import io.herald.allocator.placement.PlacementSettings;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.report.DataPathStatus;
import io.herald.model.report.SpeakerReport;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The state of the nodes, as far as it concerns spreading. Made for one pass. */
final class SpreadNodes {
  private final SpreadInput input;
  private final Set<String> dead;
  private final NodeHealth health;
  private final SortedMap<String, SpeakerReport> speakers;
  private final AddressHolders holders;
  private final EligibleNodes eligible;

  SpreadNodes(SpreadInput input, Set<String> dead, PlacementSettings settings) {
    this.input = input;
    this.dead = dead;
    health = new NodeHealth(input.snapshot().nodes());
    speakers = new TreeMap<>(input.speakers());
    speakers.keySet().retainAll(input.snapshot().nodes().keySet());
    List<SpeakerReport> alive =
        speakers.values().stream().filter(speaker -> !dead.contains(speaker.node())).toList();
    holders = new AddressHolders(input.snapshot().nodes(), alive);
    eligible = new EligibleNodes(input.snapshot(), alive, settings);
  }

  Collection<SpeakerReport> speakers() {
    return speakers.values();
  }

  /** A live node whose speaker does not take part in spreading. */
  Optional<String> withoutDataPath() {
    return speakers.values().stream()
        .filter(speaker -> speaker.dataPath().isEmpty() && !input.down().contains(speaker.node()))
        .map(SpeakerReport::node)
        .findFirst();
  }

  /** Whether the node is alive and passes the forwarding check. Its speaker may be restarting. */
  boolean isUp(String node, IpFamily family) {
    return speakers.containsKey(node) && !dead.contains(node) && !health.fails(node, family);
  }

  /** Why the node cannot load the rules; empty if it can. */
  Optional<String> problem(String node) {
    return status(node).map(DataPathStatus::problem).filter(problem -> !problem.isEmpty());
  }

  boolean hasDataPath(String node) {
    return status(node).isPresent() && problem(node).isEmpty();
  }

  /** Whether speakers pass no packets to the node. They stop before the table says so. */
  boolean isSkipped(String node, IpFamily family) {
    return input.down().contains(node) || !isUp(node, family);
  }

  /** A node that has the address on any of its interfaces. */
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

  Map<String, EligibleNodes.Standing> eligible(SpreadRequest request) {
    return eligible.of(request.address(), request.keys(), request.routing());
  }

  /** Whether the node has the rules of an address for which it is not verified. */
  boolean hasInstalled(String node, IpAddress address) {
    return status(node)
        .filter(status -> status.settled() && status.installed().contains(address))
        .isPresent();
  }

  /** Whether the node has replaced the rules that list it as unverified for the address. */
  boolean hasLoadedVerification(String node, IpAddress address) {
    return status(node)
        .filter(status -> status.settled() && !status.installed().contains(address))
        .isPresent();
  }

  Optional<DataPathStatus> status(String node) {
    return Optional.ofNullable(speakers.get(node)).flatMap(SpeakerReport::dataPath);
  }
}
