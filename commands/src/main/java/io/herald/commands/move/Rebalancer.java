package io.herald.commands.move;

import io.herald.allocator.explain.PlacementAnswer;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Plan;
import io.herald.model.snapshot.ServiceKey;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Computes the moves that distribute addresses evenly over the nodes. It does no I/O. */
public final class Rebalancer {

  private Rebalancer() {}

  /**
   * A move of addresses from one node to another. Addresses that have a Service in common, such as
   * the IPv4 and IPv6 address of a dual-stack Service, are always in the same move.
   */
  public record Move(List<IpAddress> addresses, Set<ServiceKey> services, String from, String to) {}

  private record Group(
      List<IpAddress> addresses, Set<ServiceKey> services, String owner, Set<String> nodes) {
    Kind kind() {
      return new Kind(addresses.size(), owner, nodes);
    }
  }

  /** The groups of one kind are equally good to move. */
  private record Kind(int size, String owner, Set<String> nodes) {}

  /**
   * Returns the moves that even out the number of addresses on each node.
   *
   * @param bestRanked for each address, the nodes that the allocator considers best suited to own
   *     it
   */
  public static List<Move> moves(Plan plan, SortedMap<IpAddress, Set<String>> bestRanked) {
    // Only the first group of each kind has to be rated. The key is its first address.
    SortedMap<IpAddress, Deque<Group>> kinds = new TreeMap<>();
    groups(plan.assignments().values(), bestRanked).stream()
        .collect(Collectors.groupingBy(Group::kind, Collectors.toCollection(ArrayDeque::new)))
        .forEach((kind, groups) -> kinds.put(groups.element().addresses().get(0), groups));
    Map<String, Integer> load = load(plan);
    List<Move> moves = new ArrayList<>();
    for (Optional<Move> next = next(kinds, load); next.isPresent(); next = next(kinds, load)) {
      Move move = next.get();
      moves.add(move);
      load.merge(move.from(), -move.addresses().size(), Integer::sum);
      load.merge(move.to(), move.addresses().size(), Integer::sum);
      Deque<Group> groups = Objects.requireNonNull(kinds.remove(move.addresses().get(0)));
      groups.remove();
      if (!groups.isEmpty()) {
        kinds.put(groups.element().addresses().get(0), groups);
      }
    }
    return moves;
  }

  /**
   * Returns whether one of these nodes owns at least two addresses, and more than twice as many as
   * another. This quick test ignores whether the other node is eligible for any of them.
   */
  public static boolean looksUneven(Plan plan, Collection<String> nodes) {
    Map<String, Integer> load = load(plan);
    IntSummaryStatistics range =
        nodes.stream().mapToInt(node -> load.getOrDefault(node, 0)).summaryStatistics();
    return !nodes.isEmpty() && isVeryUneven(range.getMax(), range.getMin());
  }

  /**
   * Returns a note that suggests {@code rebalance}, if that would move an address to a node with
   * less than half as many addresses as its current owner.
   */
  public static Optional<String> hint(Plan plan, SortedMap<IpAddress, Set<String>> bestRanked) {
    Map<String, Integer> load = load(plan);
    return moves(plan, bestRanked).stream()
        .filter(
            move ->
                isVeryUneven(load.getOrDefault(move.from(), 0), load.getOrDefault(move.to(), 0)))
        .findFirst()
        .map(
            move ->
                "Note: %s announces %d addresses, and %s announces %d. To even that out, run kubectl herald rebalance."
                    .formatted(
                        move.from(),
                        load.getOrDefault(move.from(), 0),
                        move.to(),
                        load.getOrDefault(move.to(), 0)));
  }

  /**
   * Extracts from the allocator's answer, for each address, the nodes that are best suited to own
   * it.
   */
  public static SortedMap<IpAddress, Set<String>> bestRanked(
      Map<IpAddress, PlacementAnswer.Situation> placement) {
    SortedMap<IpAddress, Set<String>> bestRanked = new TreeMap<>();
    placement.forEach(
        (address, situation) -> bestRanked.put(address, Set.copyOf(situation.best())));
    return bestRanked;
  }

  private static boolean isVeryUneven(int most, int fewest) {
    return most > 1 && most > 2 * fewest;
  }

  /**
   * Returns how many addresses each node owns. Nodes without an address are missing from the map.
   */
  private static Map<String, Integer> load(Plan plan) {
    Map<String, Integer> load = new HashMap<>();
    plan.assignments().values().stream()
        .flatMap(assignment -> assignment.owner().stream())
        .forEach(owner -> load.merge(owner.node(), 1, Integer::sum));
    return load;
  }

  /**
   * Returns moves that take addresses off a node, each to the possible target that owns the fewest.
   * All addresses with the same target form one move.
   *
   * @param targets the possible new owners of each address; an address without any stays
   */
  public static List<Move> movesOffNode(
      String node, Plan plan, Map<IpAddress, Set<String>> targets) {
    List<Assignment> owned =
        plan.assignments().values().stream()
            .filter(assignment -> assignment.isOwnedBy(node))
            .toList();
    Map<String, Integer> load = load(plan);
    SortedMap<String, Move> byTarget = new TreeMap<>();
    for (Group group : groups(owned, targets)) {
      Optional<String> target =
          group.nodes().stream().min(Comparator.comparing(name -> load.getOrDefault(name, 0)));
      if (target.isPresent()) {
        load.merge(target.get(), group.addresses().size(), Integer::sum);
        Move move =
            byTarget.computeIfAbsent(
                target.get(), to -> new Move(new ArrayList<>(), new TreeSet<>(), node, to));
        move.addresses().addAll(group.addresses());
        move.services().addAll(group.services());
      }
    }
    return List.copyOf(byTarget.values());
  }

  /**
   * Returns the move of one group of addresses that evens out the nodes' address counts most. Each
   * possible move is rated by the owner's count, minus the target's count and the size of the
   * group. Returns empty if no rating is positive.
   */
  private static Optional<Move> next(
      SortedMap<IpAddress, Deque<Group>> kinds, Map<String, Integer> load) {
    Optional<Move> best = Optional.empty();
    int gained = 0;
    for (Deque<Group> groups : kinds.values()) {
      Group group = groups.element();
      int size = group.addresses().size();
      for (String node : group.nodes()) {
        int gain = load.getOrDefault(group.owner(), 0) - load.getOrDefault(node, 0) - size;
        if (gain > gained) {
          gained = gain;
          best = Optional.of(new Move(group.addresses(), group.services(), group.owner(), node));
        }
      }
    }
    return best;
  }

  /**
   * Groups the addresses that have to move together because they have Services in common. Each
   * group lists the nodes that suit all its addresses. A group is left out unless all its addresses
   * have the same owner.
   */
  private static List<Group> groups(
      Collection<Assignment> assignments, Map<IpAddress, Set<String>> bestRanked) {
    List<Assignment> sorted =
        assignments.stream().sorted(Comparator.comparing(Assignment::address)).toList();
    Map<ServiceKey, List<Assignment>> byService = new HashMap<>();
    for (Assignment assignment : sorted) {
      for (ServiceKey service : assignment.services()) {
        byService.computeIfAbsent(service, key -> new ArrayList<>()).add(assignment);
      }
    }
    Set<IpAddress> seen = new HashSet<>();
    List<Group> groups = new ArrayList<>();
    for (Assignment first : sorted) {
      if (!seen.add(first.address())) {
        continue;
      }
      Set<ServiceKey> services = new TreeSet<>();
      List<Assignment> linked = new ArrayList<>(List.of(first));
      for (int i = 0; i < linked.size(); i++) {
        for (ServiceKey service : linked.get(i).services()) {
          if (services.add(service)) {
            byService.getOrDefault(service, List.of()).stream()
                .filter(assignment -> seen.add(assignment.address()))
                .forEach(linked::add);
          }
        }
      }
      Set<IpAddress> addresses = new TreeSet<>();
      Set<String> owners = new TreeSet<>();
      Set<String> nodes = new TreeSet<>();
      linked.forEach(
          assignment -> nodes.addAll(bestRanked.getOrDefault(assignment.address(), Set.of())));
      for (Assignment assignment : linked) {
        addresses.add(assignment.address());
        owners.add(assignment.owner().map(Candidate::node).orElse(""));
        nodes.retainAll(bestRanked.getOrDefault(assignment.address(), Set.of()));
      }
      if (owners.size() == 1 && !owners.contains("")) {
        groups.add(new Group(List.copyOf(addresses), services, owners.iterator().next(), nodes));
      }
    }
    return groups;
  }
}
