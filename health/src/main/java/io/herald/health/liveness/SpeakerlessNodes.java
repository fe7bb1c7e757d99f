package io.herald.health.liveness;

import io.herald.model.net.IpAddress;
import io.herald.model.nodes.NodeList;
import io.herald.model.nodes.SpeakerlessNode;
import io.herald.model.report.SpeakerReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Tracks whether the nodes without a speaker respond. They send no heartbeats, so three speakers
 * probe each of them in every round. The other speakers probe a node only until it responds once. A
 * speaker that has never reached a node neither starts nor joins a vote on it.
 *
 * <p>This class does no I/O and is not thread-safe. Times come from {@link System#nanoTime}.
 */
public final class SpeakerlessNodes {

  /** The time between two rounds, and so the timeout of a probe. */
  public static final Duration INTERVAL = Duration.ofMillis(400);

  /** A silent node is probed in every round for this long. Few nodes reboot faster. */
  public static final Duration BRIEF_SILENCE = Duration.ofSeconds(15);

  /** A first probe costs an ARP request, and switches limit those. */
  private static final int MAX_FIRST_PROBES = 3;

  /** Spreads the speakers' first probes of a node, each of which costs that node an ARP reply. */
  private static final Duration STAGGER = Duration.ofMillis(200);

  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(2);

  /** A speaker that is absent for less time is probably being restarted. */
  private static final Duration SPEAKER_RESTART = Duration.ofSeconds(10);

  private static final class Tracked {
    SpeakerlessNode state;
    long dueAt;

    Tracked(IpAddress address, long now, Duration delay) {
      state = new SpeakerlessNode(address, SpeakerlessNode.Status.UNTRIED, now, false);
      dueAt = now + delay.toNanos();
    }
  }

  private final Map<String, Tracked> nodes = new TreeMap<>();

  /**
   * Returns the address of each Node on which no speaker runs.
   *
   * @param own this speaker's address, whose family is used
   * @param running the reports of the running speakers, including this one
   */
  public static Map<String, IpAddress> find(
      NodeList list, IpAddress own, List<SpeakerReport> running) {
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
   * @param watches whether this speaker is one of those that keep probing a node
   * @param rank this speaker's position among all speakers
   */
  public void update(
      Map<String, IpAddress> found,
      Predicate<String> hadSpeaker,
      Predicate<String> watches,
      int rank,
      long now) {
    nodes
        .entrySet()
        .removeIf(node -> !node.getValue().state.address().equals(found.get(node.getKey())));
    Duration stagger = STAGGER.multipliedBy(rank);
    found.forEach(
        (name, address) -> {
          Duration delay = hadSpeaker.test(name) ? stagger.plus(SPEAKER_RESTART) : stagger;
          Tracked node = nodes.computeIfAbsent(name, unused -> new Tracked(address, now, delay));
          node.state = node.state.withWatched(watches.test(name));
        });
  }

  /** Returns the nodes to probe in this round. Results are due before the next round. */
  public Map<String, IpAddress> due(long now) {
    List<String> due = new ArrayList<>();
    List<String> untried = new ArrayList<>();
    List<String> retries = new ArrayList<>();
    nodes.forEach(
        (name, node) -> {
          if (node.state.answeredWithin(BRIEF_SILENCE, now)) {
            if (node.state.watched() || !node.state.answers()) {
              due.add(name);
            }
          } else if (now - node.dueAt >= 0) {
            (node.state.wasTried() ? retries : untried).add(name);
          }
        });
    untried.stream().limit(MAX_FIRST_PROBES).forEach(due::add);
    if (untried.isEmpty()) {
      // The kernel repeats its ARP request for a dead node, so only one is retried in a round.
      retries.stream()
          .min(Comparator.comparingLong(name -> nodes.get(name).dueAt - now))
          .ifPresent(due::add);
    }
    return due.stream()
        .collect(Collectors.toMap(name -> name, name -> nodes.get(name).state.address()));
  }

  public void recordProbe(String name, boolean answered, long now) {
    Tracked node = nodes.get(name);
    if (node != null) {
      node.dueAt = now + RETRY_INTERVAL.toNanos();
      node.state = node.state.afterProbe(answered, now);
    }
  }

  /** Returns these nodes' part of the {@link io.herald.model.nodes.NodeView}. */
  public Map<String, SpeakerlessNode> states() {
    Map<String, SpeakerlessNode> states = new HashMap<>();
    nodes.forEach((name, node) -> states.put(name, node.state));
    return states;
  }
}
