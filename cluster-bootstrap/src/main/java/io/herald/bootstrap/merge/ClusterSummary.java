package io.herald.bootstrap.merge;

import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;

/**
 * A speaker's description of its cluster, used to decide which of two clusters joins the other. A
 * member ID is an address and a number that changes with each actor system, such as {@code
 * 10.0.0.1:7946#42}.
 *
 * @param identity identifies the cluster; empty unless the speaker is a full member. It is derived
 *     from the oldest member's ID, so members may briefly disagree when that one leaves
 * @param members the sorted IDs of all full members
 * @param joining the IDs of the members that are still joining
 */
public record ClusterSummary(Optional<UUID> identity, Set<String> members, Set<String> joining) {
  public static final ClusterSummary NONE = new ClusterSummary(Optional.empty(), Set.of());

  public ClusterSummary {
    members = Collections.unmodifiableSortedSet(new TreeSet<>(members));
    joining = Collections.unmodifiableSortedSet(new TreeSet<>(joining));
  }

  public ClusterSummary(Optional<UUID> identity, Set<String> members) {
    this(identity, members, Set.of());
  }
}
