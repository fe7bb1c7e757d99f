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
 * The speakers that have a vote, identified by their addresses.
 *
 * @param self this speaker's address
 * @param ring all voters, in the same order on every speaker
 * @param silent the voters that do not respond to this speaker
 */
public record Voters(String self, List<String> ring, Set<String> silent) {

  /** A large cluster counts only this many nodes, the silent one and the initiator included. */
  static final int MAX_VOTERS = 16;

  /** This many speakers watch a node that has no speaker. */
  static final int WATCHERS = 3;

  /** After this time Kubernetes has given up on a silent node. */
  static final Duration MAX_SILENCE = Duration.ofMinutes(1);

  /**
   * Finds the voters in the speakers' reports, which outlive their nodes by ten minutes. A renamed
   * node has two reports and one vote. A node that is deleted, or that Kubernetes has given up on,
   * has no vote unless its heartbeats arrive.
   *
   * @param missed the names of the nodes that do not respond to this speaker
   * @param speakerless the nodes that are known to no longer run a speaker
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
          String host = report.lane().host();
          if (name.equals(self) || view.entry(name).heartbeat().isHeard()) {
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
    return new Voters(own == null ? "" : own.lane().host(), List.copyOf(ring), silent);
  }

  /** Returns the number of votes against which a majority is measured. */
  int seats() {
    return Math.min(ring.size(), MAX_VOTERS);
  }

  /**
   * Returns how many live speakers get their turn before this one. The node's predecessors in the
   * ring come first, because they watch it in a cluster of any size.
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

  /** Like {@link #turn}, but for a node without a speaker. Returns at most {@link #WATCHERS}. */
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
   * Returns the speakers to ask about a node. In a large cluster they are spread evenly over the
   * ring, because neighbors often share a rack. Silent ones are not replaced, or an isolated rack
   * could find a majority within itself.
   */
  Set<String> witnesses(String host) {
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

  /** Returns whether this speaker keeps probing a node that has no speaker. */
  public boolean watches(String node) {
    return turnWithoutSpeaker(node) < WATCHERS;
  }

  /** Returns this speaker's position in the ring. */
  public int rank() {
    return Math.max(0, ring.indexOf(self));
  }

  /**
   * Returns whether this speaker reaches more than half of all nodes. A majority of the speakers is
   * not enough, since they may all be in one isolated rack. The nodes that this speaker watches
   * serve as a sample of all nodes without a speaker.
   *
   * @param at nodes that Kubernetes had given up on by this time are not counted
   */
  public boolean hearsMajority(Collection<SpeakerlessNode> speakerless, long at) {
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
