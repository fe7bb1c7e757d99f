package io.herald.announcer.standin;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;

/**
 * When this speaker probes a node whose speaker is down. The node's port sends a reply to every
 * probe, so the speakers take turns, and their number does not change the rate. Those that would
 * take over share six probes a second, and all others two.
 *
 * @param standby whether this speaker is in the first group
 * @param rank its place in its group
 * @param count the size of its group
 * @param slot the time between two probes of the group
 */
public record ProbeTurn(boolean standby, int rank, int count, Duration slot) {

  /** The first group is filled up to this size, so that one failure leaves a stand-in. */
  static final int MIN_STANDBYS = 2;

  private static final Duration STANDBY_SLOT = Duration.ofMillis(170);
  private static final Duration OTHER_SLOT = Duration.ofMillis(500);

  /** A speaker that is heard again needs most of its port's packets for its announcements. */
  private static final int SLOWER_WHILE_HEARD = 4;

  /**
   * The speakers that probe often, in order.
   *
   * @param speakers all running speakers
   * @param candidates the candidates of each of the node's addresses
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
   * The turn of {@code self}, which is one of the {@code speakers}.
   *
   * @param heard whether the hello of the node's speaker is heard, as it leaves or returns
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
        (standby ? STANDBY_SLOT : OTHER_SLOT).multipliedBy(heard ? SLOWER_WHILE_HEARD : 1));
  }

  /**
   * The first turn at or after {@code earliest} for one of several paths, which take turns too. All
   * times are nanoseconds since the speaker went down.
   */
  long next(int path, int paths, long earliest) {
    long round = slot.toNanos() * count;
    long first = slot.toNanos() * rank + round * path;
    return earliest + Math.floorMod(first - earliest, round * paths);
  }
}
