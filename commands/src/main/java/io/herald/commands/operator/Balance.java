package io.herald.commands.operator;

import io.herald.actors.net.IpAddress;
import io.herald.actors.plan.Assignment;
import io.herald.actors.plan.Candidate;
import io.herald.actors.plan.Plan;
import io.herald.actors.snapshot.ServiceKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** Computes the moves that distribute addresses evenly over the nodes. Pure. */
public final class Balance {

  private Balance() {}

  /**
   * A move to another node. The addresses of a Service move together, and so do those of Services
   * that share an address.
   */
  public record Shift(
      List<IpAddress> addresses, Set<ServiceKey> services, String from, String to) {}

  private record Group(
      Set<IpAddress> addresses, Set<ServiceKey> services, String owner, Set<String> nodes) {}

  /**
   * Returns the moves that even out the load.
   *
   * @param fittest the best-ranked nodes for each address
   */
  public static List<Shift> shifts(Plan plan, SortedMap<IpAddress, Set<String>> fittest) {
    List<Group> groups = new ArrayList<>(groups(plan.assignments().values(), fittest));
    SortedMap<String, Integer> load = new TreeMap<>();
    fittest.values().forEach(nodes -> nodes.forEach(node -> load.putIfAbsent(node, 0)));
    plan.assignments().values().stream()
        .flatMap(assignment -> assignment.owner().stream())
        .forEach(owner -> load.merge(owner.node(), 1, Integer::sum));
    List<Shift> shifts = new ArrayList<>();
    for (Optional<Shift> next = next(groups, load); next.isPresent(); next = next(groups, load)) {
      Shift shift = next.get();
      shifts.add(shift);
      load.merge(shift.from(), -shift.addresses().size(), Integer::sum);
      load.merge(shift.to(), shift.addresses().size(), Integer::sum);
      groups.removeIf(group -> group.addresses().contains(shift.addresses().get(0)));
    }
    return shifts;
  }

  /**
   * Distributes the addresses of a node over the others, with one move per new owner.
   *
   * @param targets the eligible nodes for each address that has to move
   */
  public static List<Shift> away(String node, Plan plan, Map<IpAddress, Set<String>> targets) {
    List<Assignment> owned =
        plan.assignments().values().stream().filter(one -> one.isOwnedBy(node)).toList();
    Map<String, Integer> load = new HashMap<>();
    plan.assignments().values().stream()
        .flatMap(assignment -> assignment.owner().stream())
        .forEach(owner -> load.merge(owner.node(), 1, Integer::sum));
    SortedMap<String, Shift> byTarget = new TreeMap<>();
    for (Group group : groups(owned, targets)) {
      Optional<String> target =
          group.nodes().stream().min(Comparator.comparing(one -> load.getOrDefault(one, 0)));
      if (target.isPresent()) {
        load.merge(target.get(), group.addresses().size(), Integer::sum);
        Shift shift =
            byTarget.computeIfAbsent(
                target.get(), to -> new Shift(new ArrayList<>(), new TreeSet<>(), node, to));
        shift.addresses().addAll(group.addresses());
        shift.services().addAll(group.services());
      }
    }
    return List.copyOf(byTarget.values());
  }

  /** Returns the move that most reduces the difference between two nodes. */
  private static Optional<Shift> next(List<Group> groups, Map<String, Integer> load) {
    Optional<Shift> best = Optional.empty();
    int gained = 0;
    for (Group group : groups) {
      int size = group.addresses().size();
      for (String node : group.nodes()) {
        int gain = load.getOrDefault(group.owner(), 0) - load.getOrDefault(node, 0) - size;
        if (gain > gained) {
          gained = gain;
          best =
              Optional.of(
                  new Shift(List.copyOf(group.addresses()), group.services(), group.owner(), node));
        }
      }
    }
    return best;
  }

  /** Groups addresses that move together. A group with several owners is left out. */
  private static List<Group> groups(
      Collection<Assignment> assignments, Map<IpAddress, Set<String>> fittest) {
    List<Assignment> left = new ArrayList<>(assignments);
    left.sort(Comparator.comparing(Assignment::address));
    List<Group> groups = new ArrayList<>();
    while (!left.isEmpty()) {
      Set<ServiceKey> services = new TreeSet<>(left.get(0).services());
      Set<Assignment> together = new HashSet<>();
      while (left.removeIf(
          one -> one.services().stream().anyMatch(services::contains) && together.add(one))) {
        together.forEach(one -> services.addAll(one.services()));
      }
      Set<IpAddress> addresses = new TreeSet<>();
      Set<String> owners = new TreeSet<>();
      Set<String> nodes = new TreeSet<>();
      together.forEach(one -> nodes.addAll(fittest.getOrDefault(one.address(), Set.of())));
      for (Assignment one : together) {
        addresses.add(one.address());
        owners.add(one.owner().map(Candidate::node).orElse(""));
        nodes.retainAll(fittest.getOrDefault(one.address(), Set.of()));
      }
      if (owners.size() == 1 && !owners.contains("")) {
        groups.add(new Group(addresses, services, owners.iterator().next(), nodes));
      }
    }
    return groups;
  }
}
