package io.herald.announcer.takeover;

import io.herald.health.neighbor.NeighborPath;
import io.herald.health.neighbor.NodeIdentity;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Lane;
import io.herald.model.report.Fitness;
import io.herald.model.report.SpeakerReport;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The reports of all speakers, and when their interfaces last changed. Not thread-safe. */
final class Reports {
  private final String node;
  private Map<String, Reported> reports = Map.of();

  private record Reported(SpeakerReport report, long since) {}

  Reports(String node) {
    this.node = node;
  }

  /** Replaces the reports, and returns the nodes whose interfaces have changed. */
  Set<String> update(Map<String, SpeakerReport> next, long now) {
    Set<String> changed = new HashSet<>();
    Map<String, Reported> all = new HashMap<>();
    next.forEach(
        (name, report) -> {
          Reported before = reports.get(name);
          boolean same = before != null && before.report().links().equals(report.links());
          all.put(name, new Reported(report, same ? before.since() : now));
          if (!same) {
            changed.add(name);
          }
        });
    reports = all;
    return changed;
  }

  boolean isEmpty() {
    return reports.isEmpty();
  }

  /** The other node that has an interface with this hardware address. */
  Optional<String> nodeOf(MacAddress mac) {
    return reports.values().stream()
        .map(Reported::report)
        .filter(report -> report.links().stream().flatMap(Link::macs).anyMatch(mac::equals))
        .map(SpeakerReport::node)
        .filter(other -> !other.equals(node))
        .findFirst();
  }

  /**
   * The MAC addresses of the interfaces on which a candidate answers. Each costs a probe, so those
   * of private bridges and tunnels are omitted if another interface is on this node's subnet.
   */
  Set<MacAddress> macsOf(Candidate candidate) {
    Reported known = reports.get(candidate.node());
    if (known == null) {
      return Set.of();
    }
    List<Link> selected =
        known.report().links().stream()
            .filter(link -> candidate.links().includes(link.name()))
            .toList();
    List<Link> near =
        selected.size() < 2
            ? selected
            : selected.stream().filter(nearLinks(known.report())::contains).toList();
    return (near.isEmpty() ? selected : near)
        .stream().flatMap(Link::macs).collect(Collectors.toSet());
  }

  private List<Link> nearLinks(SpeakerReport other) {
    Reported own = reports.get(node);
    return own == null
        ? List.of()
        : NodeIdentity.of(other, List.of(other, own.report())).paths(own.report().links()).stream()
            .filter(NeighborPath::sharesSubnet)
            .flatMap(path -> path.remote().stream())
            .toList();
  }

  Optional<Lane> laneOf(String other) {
    return Optional.ofNullable(reports.get(other)).map(known -> known.report().lane());
  }

  /** The node whose speaker is the cluster's member at {@code host:port}. */
  Optional<String> nodeAt(String hostPort) {
    return reports.entrySet().stream()
        .filter(known -> known.getValue().report().lane().hostPort().equals(hostPort))
        .map(Map.Entry::getKey)
        .findFirst();
  }

  /** The other candidates of an address that have no interface with a carrier for it. */
  Set<String> candidatesWithoutCarrier(Assignment assignment) {
    Set<String> unable = Set.of();
    for (Candidate candidate : assignment.candidates()) {
      if (!candidate.node().equals(node) && !couldAnswer(candidate, assignment.address())) {
        unable = unable.isEmpty() ? new HashSet<>() : unable;
        unable.add(candidate.node());
      }
    }
    return unable;
  }

  /** Returns the other candidates that can carry the address's traffic better than {@code own}. */
  Set<String> betterThan(Fitness own, Assignment assignment) {
    if (own.missing().isEmpty()) {
      return Set.of();
    }
    return assignment.candidates().stream()
        .filter(candidate -> !candidate.node().equals(node))
        .filter(candidate -> couldAnswer(candidate, assignment.address()))
        .filter(candidate -> fitness(candidate, assignment.address()).isBetterThan(own))
        .map(Candidate::node)
        .collect(Collectors.toSet());
  }

  /** Returns a candidate's fitness according to its report, or the lowest without a report. */
  Fitness fitness(Candidate candidate, IpAddress address) {
    Reported known = reports.get(candidate.node());
    return known == null
        ? Fitness.NONE
        : Fitness.of(known.report().links(), candidate.links(), address);
  }

  /** A node without a report is assumed to have a usable interface. */
  private boolean couldAnswer(Candidate candidate, IpAddress address) {
    Reported known = reports.get(candidate.node());
    return known == null || OwnLinks.carries(known.report().links(), address, candidate.links());
  }

  /** Whether a node's interfaces have not changed for more than {@code nanos}. */
  boolean areOlderThan(String other, long nanos, long now) {
    Reported known = reports.get(other);
    return known == null || now - known.since() > nanos;
  }
}
