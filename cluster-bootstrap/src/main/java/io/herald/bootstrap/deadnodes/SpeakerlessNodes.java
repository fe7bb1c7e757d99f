package io.herald.bootstrap.deadnodes;

import io.herald.actors.net.IpAddress;
import io.herald.actors.nodes.NodeList;
import io.herald.actors.plan.Lane;
import io.herald.actors.plan.SpeakerReport;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Tracks whether the nodes without a speaker respond. They send no heartbeats, so three speakers
 * probe each of them in every round. The other speakers probe a node only until it responds once. A
 * speaker that has never reached a node neither starts nor joins a vote on it.
 *
 * <p>This class does no I/O and is not thread-safe. Times come from {@link System#nanoTime}.
 */
final class SpeakerlessNodes {

  /** The time between two rounds, and so the timeout of a probe. */
  static final Duration INTERVAL = Duration.ofMillis(400);

  /** A silent node is probed in every round for this long. Few nodes reboot faster. */
  static final Duration BRIEF_SILENCE = Duration.ofSeconds(15);

  /** A single lost packet must not start a vote. */
  private static final int MISSES = 2;

  /** A first probe costs an ARP request, and switches limit those. */
  private static final int MAX_FIRST_PROBES = 3;

  /** Spreads the speakers' first probes of a node, each of which costs that node an ARP reply. */
  private static final Duration STAGGER = Duration.ofMillis(200);

  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(2);

  /** A speaker that is absent for less time is probably being restarted. */
  private static final Duration SPEAKER_RESTART = Duration.ofSeconds(10);

  /** After this time Kubernetes has given up on a silent node. */
  private static final Duration MAX_SILENCE = Duration.ofMinutes(1);

  private static final class Tracked {
    final IpAddress address;
    long dueAt;
    boolean tried;
    boolean reached;
    boolean watched;
    int misses;
    long answeredAt;

    Tracked(IpAddress address, long dueAt) {
      this.address = address;
      this.dueAt = dueAt;
    }

    boolean answeredWithin(Duration time, long now) {
      return reached && (misses < MISSES || now - answeredAt < time.toNanos());
    }
  }

  private final Map<String, Tracked> nodes = new TreeMap<>();

  /**
   * Returns the address of each Node on which no speaker runs.
   *
   * @param own this speaker's address, whose family is used
   * @param running the reports of the running speakers, including this one
   */
  static Map<String, IpAddress> find(NodeList list, IpAddress own, List<SpeakerReport> running) {
    Set<String> names = running.stream().map(SpeakerReport::node).collect(Collectors.toSet());
    // The old Node of a renamed machine has the address of a speaker.
    Set<IpAddress> hosts =
        running.stream()
            .map(report -> IpAddress.parse(report.lane().host()))
            .collect(Collectors.toSet());
    Map<String, IpAddress> found = new HashMap<>();
    list.nodes()
        .forEach(
            (name, node) ->
                node.addresses().stream()
                    .filter(address -> address.family() == own.family())
                    .findFirst()
                    .filter(address -> !names.contains(name) && !hosts.contains(address))
                    .ifPresent(address -> found.put(name, address)));
    return found;
  }

  /**
   * Updates the tracked nodes with the result of {@link #find}.
   *
   * @param hadSpeaker whether a node still has a speaker's report
   * @return the silent nodes that were deleted, or now have a speaker or another address
   */
  Set<String> update(
      Map<String, IpAddress> found, Predicate<String> hadSpeaker, Voters voters, long now) {
    Set<String> dropped = silent();
    nodes.entrySet().removeIf(node -> !node.getValue().address.equals(found.get(node.getKey())));
    dropped.removeAll(nodes.keySet());
    Duration stagger = STAGGER.multipliedBy(Math.max(0, voters.ring().indexOf(voters.self())));
    found.forEach(
        (name, address) -> {
          Duration delay = hadSpeaker.test(name) ? stagger.plus(SPEAKER_RESTART) : stagger;
          nodes.computeIfAbsent(name, unused -> new Tracked(address, now + delay.toNanos()))
                  .watched =
              voters.turnWithoutSpeaker(name) < Voters.WATCHERS;
        });
    return dropped;
  }

  /** Returns the nodes to probe in this round. Results are due before the next round. */
  Map<String, IpAddress> due(long now) {
    Map<String, IpAddress> due = new HashMap<>();
    Map<String, Tracked> first = new HashMap<>();
    Map<String, Tracked> retries = new HashMap<>();
    nodes.forEach(
        (name, node) -> {
          if (node.answeredWithin(BRIEF_SILENCE, now)) {
            if (node.watched || node.misses > 0) {
              due.put(name, node.address);
            }
          } else if (now - node.dueAt >= 0) {
            if (!node.tried && first.size() < MAX_FIRST_PROBES) {
              first.put(name, node);
            } else if (node.tried) {
              retries.put(name, node);
            }
          }
        });
    first.forEach((name, node) -> due.put(name, node.address));
    // The kernel repeats its ARP request for a dead node, so only one is retried in a round.
    retries.entrySet().stream()
        .filter(unused -> first.isEmpty())
        .min(Comparator.comparingLong(node -> node.getValue().dueAt - now))
        .ifPresent(node -> due.put(node.getKey(), node.getValue().address));
    return due;
  }

  void probed(String name, boolean answered, long now) {
    Tracked node = nodes.get(name);
    if (node != null) {
      node.tried = true;
      node.dueAt = now + RETRY_INTERVAL.toNanos();
      node.reached |= answered;
      node.misses = answered ? 0 : Math.min(node.misses + 1, MISSES);
      node.answeredAt = answered || node.misses == 1 ? now : node.answeredAt;
    }
  }

  boolean isEmpty() {
    return nodes.isEmpty();
  }

  boolean areAllTried() {
    return nodes.values().stream().allMatch(node -> node.tried);
  }

  /** Returns the nodes that have ever responded to this speaker. */
  Set<String> reached() {
    return names(node -> node.reached);
  }

  boolean isReached(String name) {
    return nodes.containsKey(name) && nodes.get(name).reached;
  }

  Set<String> neverReached() {
    return new TreeSet<>(names(node -> !node.reached));
  }

  Set<String> answering() {
    return names(node -> node.reached && node.misses == 0);
  }

  Set<String> silent() {
    return names(node -> node.reached && node.misses >= MISSES);
  }

  private Set<String> names(Predicate<Tracked> wanted) {
    return nodes.keySet().stream()
        .filter(name -> wanted.test(nodes.get(name)))
        .collect(Collectors.toCollection(HashSet::new));
  }

  /** Returns a report without interfaces for {@link NodeProber}, if the node was ever reached. */
  Optional<SpeakerReport> target(String name) {
    return Optional.ofNullable(nodes.get(name))
        .filter(node -> node.reached)
        .map(node -> new SpeakerReport(name, new Lane(node.address + ":0#0"), List.of(), false));
  }

  /**
   * Returns whether this speaker reaches more than half of all nodes. A majority of the speakers is
   * not enough, since they may all be in one isolated rack. The nodes that this speaker watches
   * serve as a sample of all nodes without a speaker.
   */
  boolean hearsMajority(Voters voters, long now) {
    List<Tracked> counted =
        nodes.values().stream().filter(node -> node.answeredWithin(MAX_SILENCE, now)).toList();
    List<Tracked> sample = counted.stream().filter(node -> node.watched).toList();
    int all = voters.ring().size() + counted.size();
    if (sample.isEmpty() || all <= 2) {
      return true;
    }
    double share =
        sample.stream().filter(node -> node.misses == 0).count() / (double) sample.size();
    return 2 * (voters.ring().size() - voters.silent().size() + share * counted.size()) > all;
  }
}
