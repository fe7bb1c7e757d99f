package io.herald.placement.owners;

import io.herald.model.net.IpAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Chooses the standbys of every address, in the order in which they take over. This is the last
 * step of {@link Placement}. Every eligible node other than the owner is a standby, in the order of
 * rank, unless it is shutting down or fails a health check.
 *
 * <p>The first standby matters most, since it gets the address if the owner dies. So the first
 * standbys of one owner's addresses are distributed evenly over a group of nodes, which would share
 * that owner's load. If there are at most {@value #FEW_NODES} possible standbys, all are in the
 * group. If there are more, the group is the {@value #GROUP} best-ranked nodes that follow the
 * owner on a hash ring. The group is kept small because each standby must watch the owner's
 * heartbeats.
 *
 * <p>A first standby that is still suitable is replaced only if that makes the distribution more
 * even, so planning again from a plan gives the same plan. Addresses that follow their pods are
 * distributed separately, so that a pod's move does not change the standbys of unrelated addresses.
 * Not thread-safe.
 */
final class Standbys {

  /**
   * With up to this many possible standbys, any of them may be an address's first standby. In a
   * cluster this small, every speaker watches the heartbeats of all others anyway.
   */
  private static final int FEW_NODES = 11;

  /**
   * The number of nodes over which the first standbys of one owner's addresses are distributed in a
   * large cluster.
   */
  private static final int GROUP = 4;

  /**
   * A possible standby of one address, with the keys that sort it among nodes of the same rank.
   *
   * @param hash the hash of the node's name and the address, which breaks ties
   * @param inGroup whether the node is one of those from which the owner's first standbys are
   *     chosen
   */
  private record SortKey(EligibleNode standby, long hash, boolean inGroup) {
    static final Comparator<SortKey> ORDER =
        Comparator.comparing(SortKey::standby, RankedNodes.RANK)
            .thenComparing(hashed -> hashed.standby().cordoned())
            .thenComparing(SortKey::inGroup, Comparator.reverseOrder())
            .thenComparingLong(SortKey::hash)
            .thenComparing(hashed -> hashed.standby().node());
  }

  /**
   * The cache key for the group of nodes from which first standbys are chosen. The group depends
   * only on an address's owner and its eligible nodes.
   */
  private record GroupKey(String owner, RankedNodes eligibleNodes) {}

  /**
   * Identifies a set of addresses whose first standbys are balanced together. Each owner has up to
   * two such sets: one for the addresses that follow their pods, and one for all others.
   */
  private record Batch(String owner, boolean followsPods) {
    static final Comparator<Batch> ORDER =
        Comparator.comparing(Batch::followsPods).thenComparing(Batch::owner);
  }

  /**
   * The working state for one address: all its standbys in order of rank, those of them that may be
   * the first standby, and the one that is currently chosen as first.
   */
  private static final class AddressStandbys {
    final PlacedAddress placed;
    final List<EligibleNode> rest;
    final List<EligibleNode> options;
    Optional<EligibleNode> first = Optional.empty();

    AddressStandbys(PlacedAddress placed, List<EligibleNode> rest, Set<EligibleNode> group) {
      this.placed = placed;
      this.rest = rest;
      options =
          RankedNodes.avoidingCordons(
              rest.stream().filter(rest.get(0)::equalsInRank).filter(group::contains).toList());
    }

    long hash(EligibleNode standby) {
      return StableHash.of(standby.node(), placed.address());
    }
  }

  private final AddressCounts ownedCounts;
  private final AddressCounts firstStandbyCounts;
  private final Map<GroupKey, Set<EligibleNode>> groups = new HashMap<>();
  private final Map<IpAddress, List<EligibleNode>> ordered = new HashMap<>();

  Standbys(List<PlacedAddress> all, AddressCounts ownedCounts, NodeLoad others) {
    firstStandbyCounts = others.firstStandbys();
    this.ownedCounts = ownedCounts;
    Map<Batch, List<AddressStandbys>> batches = new TreeMap<>(Batch.ORDER);
    for (PlacedAddress placed : all) {
      row(placed)
          .ifPresent(
              row -> {
                String owner = placed.owner().orElseThrow().node();
                batches
                    .computeIfAbsent(
                        new Batch(owner, placed.evaluated().followsPods()),
                        unused -> new ArrayList<>())
                    .add(row);
              });
    }
    batches.forEach(
        (batch, rows) ->
            distribute(rows, others.firstStandbys(batch.owner(), batch.followsPods())));
  }

  /** Returns the standbys of {@code address}, in the order in which they take over. */
  List<EligibleNode> of(IpAddress address) {
    return ordered.getOrDefault(address, List.of());
  }

  private Optional<AddressStandbys> row(PlacedAddress placed) {
    if (placed.owner().isEmpty()) {
      return Optional.empty();
    }
    EligibleNode owner = placed.owner().get();
    RankedNodes eligibleNodes = placed.evaluated().eligibleNodes();
    Set<EligibleNode> group =
        groups.computeIfAbsent(new GroupKey(owner.node(), eligibleNodes), Standbys::groupOf);
    List<EligibleNode> rest =
        eligibleNodes.all().stream()
            .filter(standby -> mayBeStandby(standby, owner.node()))
            .map(
                standby ->
                    new SortKey(
                        standby,
                        StableHash.of(standby.node(), placed.address()),
                        group.contains(standby)))
            .sorted(SortKey.ORDER)
            .map(SortKey::standby)
            .toList();
    return rest.isEmpty()
        ? Optional.empty()
        : Optional.of(new AddressStandbys(placed, rest, group));
  }

  private static boolean mayBeStandby(EligibleNode standby, String owner) {
    return !standby.node().equals(owner) && standby.mayBeStandby();
  }

  private static Set<EligibleNode> groupOf(GroupKey of) {
    List<EligibleNode> others =
        of.eligibleNodes().all().stream()
            .filter(standby -> mayBeStandby(standby, of.owner()))
            .toList();
    return others.stream()
        .sorted(
            Comparator.comparing((EligibleNode standby) -> standby, RankedNodes.RANK)
                .thenComparing(
                    standby -> ringPosition(standby.node()) - ringPosition(of.owner()),
                    Long::compareUnsigned)
                .thenComparing(EligibleNode::node))
        .limit(others.size() <= FEW_NODES ? FEW_NODES : GROUP)
        .collect(Collectors.toSet());
  }

  private static long ringPosition(String node) {
    return StableHash.of(node, "");
  }

  private void distribute(List<AddressStandbys> rows, AddressCounts counts) {
    for (AddressStandbys row : rows) {
      row.first = former(row);
      row.first.ifPresent(first -> counts.add(first.node(), 1));
    }
    for (AddressStandbys row : rows) {
      if (row.first.isEmpty()) {
        EligibleNode first = leastUsed(row, counts);
        row.first = Optional.of(first);
        counts.add(first.node(), 1);
      }
    }
    boolean moved = true;
    while (moved) {
      moved = false;
      for (AddressStandbys row : rows) {
        moved |= improve(row, counts);
      }
    }
    for (AddressStandbys row : rows) {
      firstStandbyCounts.add(row.first.orElseThrow().node(), 1);
      ordered.put(row.placed.address(), order(row));
    }
  }

  /**
   * Returns the node that can stay the address's first standby: the earliest of the owner and
   * standbys in the previous plan that is still suitable as first standby. Returns empty if there
   * is none.
   */
  private static Optional<EligibleNode> former(AddressStandbys row) {
    return row.placed.formerCandidates().stream()
        .flatMap(node -> row.options.stream().filter(standby -> standby.node().equals(node)))
        .findFirst();
  }

  private EligibleNode leastUsed(AddressStandbys row, AddressCounts counts) {
    return row.options.stream()
        .min(
            Comparator.comparingInt((EligibleNode option) -> counts.of(option.node()))
                .thenComparingInt(
                    option -> firstStandbyCounts.of(option.node()) + ownedCounts.of(option.node()))
                .thenComparingLong(row::hash)
                .thenComparing(EligibleNode::node))
        .orElseThrow();
  }

  /**
   * Replaces the address's first standby with the least used suitable node, and returns whether it
   * did. {@code counts} has the number of addresses for which each node is the first standby. The
   * standby is replaced only if its count exceeds the other node's by at least two. Every
   * replacement makes the counts more even, so repeated calls eventually return false.
   */
  private boolean improve(AddressStandbys row, AddressCounts counts) {
    String present = row.first.orElseThrow().node();
    EligibleNode least = leastUsed(row, counts);
    if (counts.of(present) - counts.of(least.node()) < 2) {
      return false;
    }
    counts.add(present, -1);
    counts.add(least.node(), 1);
    row.first = Optional.of(least);
    return true;
  }

  private static List<EligibleNode> order(AddressStandbys row) {
    List<EligibleNode> order = new ArrayList<>(row.rest.size());
    order.add(row.first.orElseThrow());
    row.rest.stream().filter(standby -> standby != order.get(0)).forEach(order::add);
    return order;
  }
}
