package io.herald.model.plan;

import io.herald.model.net.IpAddress;
import io.herald.model.net.IpRange;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The allocator's assignment of every layer 2 address to an owner and standbys. Every speaker has a
 * copy.
 *
 * @param pools the ranges of all configured pools. Speakers capture the ARP and NDP packets for
 *     these ranges
 * @param probeTargets a few Service ports that the forwarding check probes
 */
public record Plan(
    PlanVersion version,
    SortedMap<IpAddress, Assignment> assignments,
    List<IpRange> pools,
    List<ProbeTarget> probeTargets) {

  public static final Plan EMPTY = new Plan(PlanVersion.NONE, new TreeMap<>(), List.of());

  public Plan {
    assignments = AddressMap.copyOf(assignments);
    pools = List.copyOf(pools);
    probeTargets = List.copyOf(probeTargets);
  }

  public Plan(
      PlanVersion version, SortedMap<IpAddress, Assignment> assignments, List<IpRange> pools) {
    this(version, assignments, pools, List.of());
  }

  public Plan withProbeTargets(List<ProbeTarget> targets) {
    return new Plan(version, assignments, pools, targets);
  }

  public static Plan of(
      PlanVersion version, Collection<Assignment> assignments, List<IpRange> pools) {
    return new Plan(version, AddressMap.of(assignments, Assignment::address), pools);
  }

  /**
   * Returns an equal plan that reuses the {@link Assignment} objects of an earlier plan wherever
   * they are equal. Most assignments do not change from one plan to the next, and comparing
   * thousands of them is then a fast identity check.
   */
  public Plan sharing(Plan earlier) {
    AddressMap<Assignment> shared =
        byAddress()
            .mapValues(
                assignment -> {
                  Assignment before = earlier.assignments.get(assignment.address());
                  return Objects.equals(assignment, before) ? before : assignment.shared();
                });
    return new Plan(version, shared, pools, probeTargets);
  }

  /** Returns {@link #assignments} as a map that can find its changes quickly. */
  public AddressMap<Assignment> byAddress() {
    return AddressMap.copyOf(assignments);
  }

  public Optional<Assignment> assignment(IpAddress address) {
    return Optional.ofNullable(assignments.get(address));
  }

  /** Returns the names of all nodes that are the owner or a standby of some address. */
  public Set<String> nodes() {
    return assignments.values().stream()
        .flatMap(assignment -> assignment.candidates().stream())
        .map(Candidate::node)
        .collect(Collectors.toSet());
  }

  /** Returns whether both plans are equal except for their versions. */
  public boolean sameContent(Plan other) {
    return assignments.equals(other.assignments)
        && pools.equals(other.pools)
        && probeTargets.equals(other.probeTargets);
  }
}
