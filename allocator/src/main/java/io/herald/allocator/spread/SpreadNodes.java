package io.herald.allocator.spread;

import io.herald.actors.net.IpAddress;
import io.herald.actors.net.IpFamily;
import io.herald.actors.net.Link;
import io.herald.actors.net.MacAddress;
import io.herald.actors.plan.DataPathStatus;
import io.herald.actors.plan.SpeakerReport;
import io.herald.actors.snapshot.Node;
import io.herald.allocator.placement.NodeHealth;
import java.util.Collection;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** The state of the nodes, as far as it concerns spreading. Made for one pass. */
final class SpreadNodes {
  private final SpreadInput input;
  private final Set<String> dead;
  private final boolean ignoreExcludeLabel;
  private final NodeHealth health;
  private final SortedMap<String, SpeakerReport> speakers;
  private final Set<DataPathStatus.Probe> delivered = new HashSet<>();

  SpreadNodes(SpreadInput input, Set<String> dead, boolean ignoreExcludeLabel) {
    this.input = input;
    this.dead = dead;
    this.ignoreExcludeLabel = ignoreExcludeLabel;
    health = new NodeHealth(input.snapshot().nodes());
    speakers = new TreeMap<>(input.speakers());
    speakers.keySet().retainAll(input.snapshot().nodes().keySet());
    for (SpeakerReport speaker : speakers.values()) {
      speaker.dataPath().ifPresent(status -> delivered.addAll(status.probes()));
    }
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

  /** Whether the node has the address's rules, and path probes pass its port in both directions. */
  boolean isVerified(String node, Link link, IpAddress address, Set<MacAddress> segment) {
    IpFamily family = address.family();
    return link.macs().anyMatch(mac -> delivered.contains(new DataPathStatus.Probe(mac, family)))
        && status(node)
            .filter(status -> status.settled() && status.installed().contains(address))
            .filter(
                status ->
                    status.probes().stream()
                        .anyMatch(
                            probe -> probe.family() == family && segment.contains(probe.from())))
            .isPresent();
  }

  /** Whether the node has replaced the rules that list it as unverified for the address. */
  boolean hasLoadedVerification(String node, IpAddress address) {
    return status(node)
        .filter(status -> status.settled() && !status.installed().contains(address))
        .isPresent();
  }

  /** Whether a node that is up should get new connections only if no other node can. */
  boolean isDraining(String name) {
    Node node = input.snapshot().nodes().get(name);
    return node.leaving()
        || node.isRetiring()
        || node.networkUnavailable()
        || (node.isExcluded() && !ignoreExcludeLabel)
        || health.isNotReady(name)
        || node.frozenRules().isPresent()
        || speakers.get(name).leaving();
  }

  private Optional<DataPathStatus> status(String node) {
    return Optional.ofNullable(speakers.get(node)).flatMap(SpeakerReport::dataPath);
  }
}
