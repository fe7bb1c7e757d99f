package io.herald.announcer.standin;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;

/**
 * The time slots in which this speaker probes a node whose speaker is down. The node replies to
 * every probe, and its switch port may be limited to 15 ARP packets a second. The speakers
 * therefore take turns, so that the total rate does not grow with their number.
 *
 * <p>There are two groups of speakers. The standbys that would take the node's addresses over share
 * six probes a second, so that two of them detect the node's death within half a second. All other
 * speakers share two probes a second.
 *
 * @param standby whether this speaker is in the group of standbys
 * @param rank this speaker's position in its group, counted from 0
 * @param count the number of slots in one cycle, which is the size of the group but at least 2
 * @param slot the time between two consecutive probes of the group
 */
public record ProbeTurn(boolean standby, int rank, int count, Duration slot) {

  /**
   * The minimum number of speakers that probe a node at the high rate. These are normally the
   * speakers that would take over its addresses. If there are too few of those, others join them,
   * so that a stand-in remains when one of them fails.
   */
  static final int MIN_STANDBYS = 2;

  private static final Duration STANDBY_SLOT = Duration.ofMillis(170);
  private static final Duration OTHER_SLOT = Duration.ofMillis(500);

  /**
   * The factor by which a node is probed less often while its speaker sends heartbeats, as it does
   * when it leaves or returns. A returning speaker needs most of the ARP packets that its switch
   * port allows for its announcements.
   */
  private static final int SLOWDOWN_WHILE_HEARTBEATS_ARRIVE = 4;

  /**
   * Returns the speakers that probe a node at the high rate while its speaker is down, in the order
   * of their turns. They are the first running standby of each of the node's addresses. If those
   * are fewer than two, second standbys and then any speakers are added.
   *
   * @param speakers the node names of all running speakers
   * @param candidates for each of the node's addresses, the node names of its owner and standbys in
   *     order
   */
  public static List<String> standbys(
      SortedSet<String> speakers, Collection<List<String>> candidates) {
    List<List<String>> running =
        candidates.stream().map(list -> list.stream().filter(speakers::contains).toList()).toList();
    Set<String> chosen = new LinkedHashSet<>();
    running.stream().flatMap(list -> list.stream().limit(1)).sorted().forEach(chosen::add);
    List<String> reserve = new ArrayList<>();
    running.stream().flatMap(list -> list.stream().skip(1).limit(1)).sorted().forEach(reserve::add);
    reserve.addAll(speakers);
    for (int i = 0; i < reserve.size() && chosen.size() < MIN_STANDBYS; i++) {
      chosen.add(reserve.get(i));
    }
    return List.copyOf(chosen);
  }

  /**
   * Returns the time slots in which the speaker {@code self} probes a node whose speaker is down.
   *
   * @param speakers the node names of all running speakers, including {@code self}
   * @param standbys the speakers that probe at the high rate, from {@link #standbys}
   * @param heard whether heartbeats from the probed node's speaker are arriving, as they do while
   *     it leaves or returns; the node is then probed less often
   */
  public static ProbeTurn of(
      String self, SortedSet<String> speakers, List<String> standbys, boolean heard) {
    boolean standby = standbys.contains(self);
    List<String> group =
        standby ? standbys : speakers.stream().filter(name -> !standbys.contains(name)).toList();
    return new ProbeTurn(
        standby,
        group.indexOf(self),
        Math.max(group.size(), MIN_STANDBYS),
        (standby ? STANDBY_SLOT : OTHER_SLOT)
            .multipliedBy(heard ? SLOWDOWN_WHILE_HEARTBEATS_ARRIVE : 1));
  }

  /**
   * Returns the time of this speaker's first slot, at or after {@code earliest}, for probing the
   * node on one pair of interfaces. If there are several such pairs, they use the speaker's slots
   * in turn. Both times are in nanoseconds since this speaker began to probe the node.
   *
   * @param path the index of the pair of interfaces
   * @param paths the number of pairs that share the slots
   */
  long next(int path, int paths, long earliest) {
    long round = slot.toNanos() * count;
    long first = slot.toNanos() * rank + round * path;
    return earliest + Math.floorMod(first - earliest, round * paths);
  }
}
