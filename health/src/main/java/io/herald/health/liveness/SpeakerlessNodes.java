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
 * Tracks whether the nodes that run no speaker are alive, and selects which of them to probe in
 * each round of TCP probes. Such nodes send no heartbeats, so {@code Voters.WATCHERS} speakers
 * probe each of them once per {@link #INTERVAL}, and two misses in a row start a vote on whether
 * the node is dead.
 *
 * <p>The other speakers probe a node only until it has answered once. They need that one answer
 * because a speaker that has never reached a node neither starts nor joins a vote on it.
 *
 * <p>This class does no I/O and is not thread-safe. Times come from {@link System#nanoTime}.
 */
public final class SpeakerlessNodes {

  /** The time between two rounds of probes, which is also the timeout of each probe. */
  public static final Duration INTERVAL = Duration.ofMillis(400);

  /**
   * How long a node that has stopped answering is still probed in every round. Few nodes reboot
   * faster, so a node that answers again within this time has probably not rebooted.
   */
  public static final Duration BRIEF_SILENCE = Duration.ofSeconds(15);

  /**
   * The most nodes that get their first probe in one round. Each first probe causes an ARP request,
   * and switches limit the rate of those.
   */
  private static final int MAX_FIRST_PROBES = 3;

  /**
   * The delay between the first probes that successive speakers send to a new node. Each of these
   * probes makes the node send an ARP reply, and switches limit the rate of those.
   */
  private static final Duration STAGGER = Duration.ofMillis(200);

  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(2);

  /**
   * The delay before the first probe of a node whose speaker has just stopped. A speaker that is
   * absent for less time is probably being restarted.
   */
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
   * Returns the address of each Node on which no speaker runs, by node name.
   *
   * @param own this speaker's address, which selects the IP family of the returned addresses
   * @param running the reports of the running speakers, including this one
   */
  public static Map<String, IpAddress> find(
      NodeList list, IpAddress own, List<SpeakerReport> running) {
    Set<String> names = running.stream().map(SpeakerReport::node).collect(Collectors.toSet());
    // Exclude Nodes by their speakers' addresses as well as by name. After a machine is renamed,
    // its old Node has no speaker but still has the address of one.
    Set<IpAddress> hosts =
        running.stream()
            .map(report -> IpAddress.parse(report.memberId().host()))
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
   * Replaces the set of nodes without a speaker. A node whose address has changed starts again as
   * never probed.
   *
   * @param found the result of {@link #find}
   * @param hadSpeaker tests whether a stopped speaker's report still exists for a node, which
   *     delays the node's first probe
   * @param watches tests whether this speaker is one of those that keep probing a node
   * @param rank this speaker's position among all speakers, which staggers their first probes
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

  /**
   * Returns the nodes to probe in this round, with their addresses. The caller passes the results
   * to {@link #recordProbe} before the next round.
   */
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
      // Retry only one of the long-silent nodes in each round. Every probe of a dead node makes the
      // kernel send several ARP requests.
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

  /** Returns the probe status of each node without a speaker, by node name. */
  public Map<String, SpeakerlessNode> states() {
    Map<String, SpeakerlessNode> states = new HashMap<>();
    nodes.forEach((name, node) -> states.put(name, node.state));
    return states;
  }
}
