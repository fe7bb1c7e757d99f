package io.herald.allocator.placement;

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
 * Orders the standbys of every address. The first standbys of one owner's addresses are distributed
 * evenly over a group of nodes, which share its load if it dies. Up to {@value #FEW_NODES} other
 * nodes are all in the group. With more, the group is the {@value #GROUP} that follow the owner on
 * a hash ring, since a standby watches the nodes that it stands by for, and these should be few. A
 * first standby changes only if that makes the distribution more even, so planning again from a
 * plan gives the same plan. Addresses that follow pods are distributed separately, so that the
 * other standbys stay when a pod moves. Not thread-safe.
 */
final class Standbys {

  /** In a cluster this small, every speaker watches every other one anyway. */
  private static final int FEW_NODES = 11;

  private static final int GROUP = 4;

  /** A node with the keys that order it among nodes of the same rank. */
  private record Hashed(Contender contender, long hash, boolean inGroup) {
    static final Comparator<Hashed> ORDER =
        Comparator.comparing(Hashed::contender, Contenders.RANK)
            .thenComparing(hashed -> hashed.contender().cordoned())
            .thenComparing(Hashed::inGroup, Comparator.reverseOrder())
            .thenComparingLong(Hashed::hash)
            .thenComparing(hashed -> hashed.contender().node());
  }

  /** The inputs that determine the members of a group. */
  private record Group(String owner, Contenders contenders) {}

  /** Addresses whose first standbys are distributed together. */
  private record Batch(String owner, boolean followsPods) {
    static final Comparator<Batch> ORDER =
        Comparator.comparing(Batch::followsPods).thenComparing(Batch::owner);
  }

  /** An address and its possible standbys. */
  private static final class Row {
    final Placed placed;
    final List<Contender> rest;
    final List<Contender> options;
    Optional<Contender> first = Optional.empty();

    Row(Placed placed, List<Contender> rest, Set<Contender> group) {
      this.placed = placed;
      this.rest = rest;
      options =
          Contenders.avoidingCordons(
              rest.stream().filter(rest.get(0)::equalsInRank).filter(group::contains).toList());
    }

    long hash(Contender contender) {
      return StableHash.of(contender.node(), placed.address());
    }
  }

  private final Tally ownedCounts;
  private final Tally firstStandbyCounts = new Tally();
  private final Map<Group, Set<Contender>> groups = new HashMap<>();
  private final Map<IpAddress, List<Contender>> ordered = new HashMap<>();

  Standbys(List<Placed> all, Tally ownedCounts) {
    this.ownedCounts = ownedCounts;
    Map<Batch, List<Row>> batches = new TreeMap<>(Batch.ORDER);
    for (Placed placed : all) {
      row(placed)
          .ifPresent(
              row -> {
                String owner = placed.owner().orElseThrow().node();
                batches
                    .computeIfAbsent(
                        new Batch(owner, placed.verdict().followsPods()),
                        unused -> new ArrayList<>())
                    .add(row);
              });
    }
    batches.values().forEach(this::distribute);
  }

  /** The standbys of {@code address}, in the order in which they take over. */
  List<Contender> of(IpAddress address) {
    return ordered.getOrDefault(address, List.of());
  }

  private Optional<Row> row(Placed placed) {
    if (placed.owner().isEmpty()) {
      return Optional.empty();
    }
    Contender owner = placed.owner().get();
    Contenders contenders = placed.verdict().contenders();
    Set<Contender> group =
        groups.computeIfAbsent(new Group(owner.node(), contenders), Standbys::groupOf);
    List<Contender> rest =
        contenders.all().stream()
            .filter(contender -> isOther(contender, owner.node()))
            .map(
                contender ->
                    new Hashed(
                        contender,
                        StableHash.of(contender.node(), placed.address()),
                        group.contains(contender)))
            .sorted(Hashed.ORDER)
            .map(Hashed::contender)
            .toList();
    return rest.isEmpty() ? Optional.empty() : Optional.of(new Row(placed, rest, group));
  }

  private static boolean isOther(Contender contender, String owner) {
    return !contender.node().equals(owner)
        && !contender.availability().isLeaving()
        && !contender.failsCheck();
  }

  private static Set<Contender> groupOf(Group of) {
    List<Contender> others =
        of.contenders().all().stream().filter(contender -> isOther(contender, of.owner())).toList();
    return others.stream()
        .sorted(
            Comparator.comparing((Contender contender) -> contender, Contenders.RANK)
                .thenComparing(
                    contender -> ringPosition(contender.node()) - ringPosition(of.owner()),
                    Long::compareUnsigned)
                .thenComparing(Contender::node))
        .limit(others.size() <= FEW_NODES ? FEW_NODES : GROUP)
        .collect(Collectors.toSet());
  }

  /** Returns the node's position on the hash ring. */
  private static long ringPosition(String node) {
    return StableHash.of(node, "");
  }

  private void distribute(List<Row> rows) {
    Tally counts = new Tally();
    for (Row row : rows) {
      row.first = former(row);
      row.first.ifPresent(first -> counts.add(first.node(), 1));
    }
    for (Row row : rows) {
      if (row.first.isEmpty()) {
        Contender first = leastUsed(row, counts);
        row.first = Optional.of(first);
        counts.add(first.node(), 1);
      }
    }
    boolean moved = true;
    while (moved) {
      moved = false;
      for (Row row : rows) {
        moved |= improve(row, counts);
      }
    }
    for (Row row : rows) {
      firstStandbyCounts.add(row.first.orElseThrow().node(), 1);
      ordered.put(row.placed.address(), order(row));
    }
  }

  /** Returns the first previous candidate that may still be the first standby. */
  private static Optional<Contender> former(Row row) {
    return row.placed.formerCandidates().stream()
        .flatMap(node -> row.options.stream().filter(contender -> contender.node().equals(node)))
        .findFirst();
  }

  private Contender leastUsed(Row row, Tally counts) {
    return row.options.stream()
        .min(
            Comparator.comparingInt((Contender option) -> counts.of(option.node()))
                .thenComparingInt(
                    option -> firstStandbyCounts.of(option.node()) + ownedCounts.of(option.node()))
                .thenComparingLong(row::hash)
                .thenComparing(Contender::node))
        .orElseThrow();
  }

  /** Picks a less used first standby. Each change evens out the counts, so the loop ends. */
  private boolean improve(Row row, Tally counts) {
    String present = row.first.orElseThrow().node();
    Contender least = leastUsed(row, counts);
    if (counts.of(present) - counts.of(least.node()) < 2) {
      return false;
    }
    counts.add(present, -1);
    counts.add(least.node(), 1);
    row.first = Optional.of(least);
    return true;
  }

  private static List<Contender> order(Row row) {
    List<Contender> order = new ArrayList<>(row.rest.size());
    order.add(row.first.orElseThrow());
    row.rest.stream().filter(contender -> contender != order.get(0)).forEach(order::add);
    return order;
  }
}
