package io.herald.health.deadnodes.verdict;

import io.herald.model.net.IpAddress;
import io.herald.model.nodes.NodeList;
import io.herald.model.nodes.NodeView;
import io.herald.model.nodes.SpeakerlessNode;
import io.herald.model.report.SpeakerReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * The speakers that are entitled to vote on whether a node is dead, identified by their IP
 * addresses.
 *
 * @param self this speaker's address
 * @param ring all voters, sorted by address so that every speaker has the same order. The list is
 *     treated as circular
 * @param silent the voters that do not respond to this speaker
 */
public record Voters(String self, List<String> ring, Set<String> silent) {

  /**
   * The most speakers that count in one vote, including the silent node's speaker and the one that
   * starts the vote. In a larger cluster, more than half of this number must agree.
   */
  static final int MAX_VOTERS = 16;

  /** The number of speakers that keep probing each node that has no speaker. */
  static final int WATCHERS = 3;

  /**
   * The time after which Kubernetes itself has noticed that a silent node is down, so that Herald
   * no longer needs to act.
   */
  static final Duration MAX_SILENCE = Duration.ofMinutes(1);

  /**
   * Returns the speakers that may vote on dead nodes, based on the reports that they have
   * published. A report remains for {@code DepartedSpeakers.TIMEOUT} after its speaker has left. So
   * a node whose heartbeats do not arrive has no vote if it is deleted, is down according to
   * Kubernetes, or no longer runs a speaker. A renamed node has two reports but one vote.
   *
   * @param missed the names of the nodes that do not respond to this speaker
   * @param speakerless the names of the nodes that are known to no longer run a speaker
   */
  static Voters of(
      String self,
      Map<String, SpeakerReport> reports,
      NodeList list,
      NodeView view,
      Set<String> missed,
      Set<String> speakerless) {
    Set<String> ring = new TreeSet<>(Comparator.comparing(IpAddress::parse));
    Set<String> silent = new HashSet<>();
    Set<String> heard = new HashSet<>();
    reports.forEach(
        (name, report) -> {
          String host = report.memberId().host();
          if (name.equals(self) || view.entry(name).heartbeat().isArriving()) {
            heard.add(host);
            ring.add(host);
          } else if (!list.isGone(name) && !speakerless.contains(name)) {
            ring.add(host);
          }
          if (missed.contains(name)) {
            silent.add(host);
          }
        });
    silent.removeAll(heard);
    silent.retainAll(ring);
    SpeakerReport own = reports.get(self);
    return new Voters(own == null ? "" : own.memberId().host(), List.copyOf(ring), silent);
  }

  /**
   * Returns the number of speakers that count in a vote, including silent ones. More than half of
   * them must agree that a node is dead.
   */
  int seats() {
    return Math.min(ring.size(), MAX_VOTERS);
  }

  /**
   * Returns this speaker's place in the order in which the live speakers may start a vote on
   * whether the node at {@code host} is dead. The first place is 0. The speakers whose IP addresses
   * directly precede {@code host} come first, because they watch its heartbeats in a cluster of any
   * size.
   */
  int turn(String host) {
    int at = ring.indexOf(host);
    int turn = 0;
    for (int i = 1; i < ring.size(); i++) {
      String before = ring.get(Math.floorMod(at - i, ring.size()));
      if (before.equals(self)) {
        return turn;
      }
      turn += silent.contains(before) ? 0 : 1;
    }
    return turn;
  }

  /**
   * Returns this speaker's place in the order in which the live speakers may start a vote on
   * whether {@code node}, which runs no speaker, is dead. The result ranges from 0, for the first,
   * to {@link #WATCHERS}. A hash of the node's name selects the first speaker, so that the speakers
   * share the work for such nodes.
   */
  int turnWithoutSpeaker(String node) {
    int turn = 0;
    for (int i = 0; i < ring.size() && turn < WATCHERS; i++) {
      String host = ring.get(Math.floorMod((long) node.hashCode() + i, ring.size()));
      if (host.equals(self)) {
        return turn;
      }
      turn += silent.contains(host) ? 0 : 1;
    }
    return WATCHERS;
  }

  /**
   * Returns the IP addresses of the other speakers to ask for a vote on the node at {@code host}.
   * In a large cluster they are spread evenly over the list of voters, because nodes with adjacent
   * addresses often share a rack. A selected speaker that is silent is not replaced, because an
   * isolated rack could otherwise find a majority within itself.
   */
  Set<String> votersToAsk(String host) {
    List<String> others = new ArrayList<>();
    int at = ring.indexOf(self);
    for (int i = 1; i < ring.size(); i++) {
      others.add(ring.get((at + i) % ring.size()));
    }
    int count = Math.max(0, seats() - (others.remove(host) ? 2 : 1));
    Set<String> chosen = new HashSet<>();
    for (int i = 0; i < count; i++) {
      chosen.add(others.get((2 * i + 1) * others.size() / (2 * count)));
    }
    chosen.removeAll(silent);
    return chosen;
  }

  /**
   * Returns whether this speaker is one of the {@link #WATCHERS} speakers that keep probing {@code
   * node}, which runs no speaker.
   */
  public boolean watches(String node) {
    return turnWithoutSpeaker(node) < WATCHERS;
  }

  /** Returns this speaker's position among all voters, which are sorted by IP address. */
  public int rank() {
    return Math.max(0, ring.indexOf(self));
  }

  /**
   * Returns whether this speaker reaches more than half of all nodes, including those without a
   * speaker. A majority of the speakers is not enough, since they may all be in one isolated rack.
   * This speaker keeps probing only some of the nodes without a speaker, and uses them as a sample
   * of all. The result is true if there is no such sample, or if the cluster has at most two nodes.
   *
   * @param at the time as of which the nodes are counted. A node without a speaker is left out if
   *     it had been silent for {@link #MAX_SILENCE} by then
   */
  public boolean reachesMajority(Collection<SpeakerlessNode> speakerless, long at) {
    List<SpeakerlessNode> counted =
        speakerless.stream().filter(node -> node.answeredWithin(MAX_SILENCE, at)).toList();
    List<SpeakerlessNode> sample = counted.stream().filter(SpeakerlessNode::watched).toList();
    int all = ring.size() + counted.size();
    if (sample.isEmpty() || all <= 2) {
      return true;
    }
    double share =
        sample.stream().filter(SpeakerlessNode::answers).count() / (double) sample.size();
    return 2 * (ring.size() - silent.size() + share * counted.size()) > all;
  }
}
