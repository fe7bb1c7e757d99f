package io.herald.cluster.trouble;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What happens between two checks of the cluster: one fault, or two at the same time.
 *
 * @param number the step's number, from 1
 * @param hits the faults, in order
 * @param length the time from the start of the last fault until the first fault ends
 * @param calm how long nothing else happens afterwards, even if the cluster is healthy
 */
record Step(int number, List<Hit> hits, Duration length, Duration calm) {
  /**
   * The lengths cover brief glitches, faults that a failure detector may just miss, and faults that
   * are long for every component.
   */
  private static final int[] LENGTHS = {200, 1000, 3000, 8000, 20_000, 45_000};

  /**
   * The quiet periods in seconds. Some damage appears late, as after a rollout, and the next fault
   * would hide it. Without a quiet period, the next fault overlaps with the effects of this one.
   */
  private static final int[] CALMS = {0, 0, 0, 5, 20, 45};

  /** No connection may break because its node was unreachable for less than this. */
  private static final Duration TOLERATED = Duration.ofSeconds(4);

  /** A shorter node failure may end before any speaker has to react. */
  private static final Duration NEEDS_FAILOVER = Duration.ofSeconds(8);

  /**
   * A fault and its location.
   *
   * @param node the node's index, for faults that affect a node
   * @param reset whether the fault is repaired by a reset of that node
   */
  record Hit(Trouble trouble, int node, boolean reset) {
    Hit(Trouble trouble, int node) {
      this(trouble, node, false);
    }

    /** Whether connections to the pods on its node may break. */
    boolean cutsItsNode() {
      return reset || trouble.cutsItsNode() || trouble.isShortInterruption();
    }

    String text(List<String> nodes) {
      return trouble.on(nodes.get(node)) + (reset ? " (repaired by a reset)" : "");
    }
  }

  /**
   * Returns the same step for the same arguments, regardless of which steps ran before.
   *
   * @param resetPercent the percentage of node faults that are repaired by a reset
   */
  static Step of(long seed, int number, int nodes, List<Trouble> possible, int resetPercent) {
    var chance = new Random(seed * 1_000_003 + number);
    // The first random numbers of neighboring seeds are similar.
    chance.nextLong();
    var hits = new ArrayList<Hit>();
    hits.add(new Hit(any(possible, chance), chance.nextInt(nodes)));
    if (chance.nextInt(3) == 0) {
      var second = new Hit(any(possible, chance), chance.nextInt(nodes));
      if (second.trouble() != hits.get(0).trouble()) {
        hits.add(second);
      }
    }
    hits.sort(Comparator.comparing(hit -> hit.trouble().phase()));
    var length = Duration.ofMillis(LENGTHS[chance.nextInt(LENGTHS.length)]);
    var calm = Duration.ofSeconds(CALMS[chance.nextInt(CALMS.length)]);
    hits.replaceAll(
        hit ->
            new Hit(
                hit.trouble(),
                hit.node(),
                chance.nextInt(100) < resetPercent && hit.trouble().canEndInReset()));
    return new Step(number, hits, length, calm);
  }

  private static Trouble any(List<Trouble> possible, Random chance) {
    return possible.get(chance.nextInt(possible.size()));
  }

  /**
   * Returns the index of the node that must give up its addresses during this step. With a second
   * fault there may be no node that could take them.
   */
  OptionalInt failedNode() {
    return hits.size() == 1
            && hits.get(0).trouble().isNodeFailure()
            && length.compareTo(NEEDS_FAILOVER) >= 0
        ? OptionalInt.of(hits.get(0).node())
        : OptionalInt.empty();
  }

  /**
   * A rollback may end spreading, an output filter may cause resets, and docs/spreading.md states
   * the limit for blocked heartbeats and partitions.
   */
  boolean mayBreakAnySpreadConnection() {
    return hits.stream()
        .map(Hit::trouble)
        .anyMatch(
            trouble ->
                trouble == Trouble.EARLIER
                    || trouble == Trouble.OUTPUT_FILTER
                    || ((trouble == Trouble.SPEAKERS_SPLIT || trouble == Trouble.SPLIT)
                        && length.compareTo(TOLERATED) >= 0));
  }

  /** Whether the pods on the node with this index may be lost or unreachable. */
  boolean cuts(int node) {
    return hits.stream().anyMatch(hit -> hit.node() == node && hit.cutsItsNode());
  }

  /** Whether the step only moves addresses, and interrupts at most one node for a short time. */
  boolean keepsEveryConnection() {
    var harmless =
        Set.of(
            Trouble.API,
            Trouble.CORDON,
            Trouble.EXCLUDED,
            Trouble.KILL,
            Trouble.ROLLOUT,
            Trouble.SPEAKERS);
    var others =
        hits.stream().filter(hit -> hit.reset() || !harmless.contains(hit.trouble())).toList();
    return others.size() <= 1
        && others.stream().allMatch(hit -> hit.trouble().isShortInterruption());
  }

  /** Whether every connection must survive or be reset. A second fault could make one hang. */
  boolean leavesNoConnectionHanging() {
    return hits.size() == 1 && hits.get(0).trouble() == Trouble.OUTPUT_FILTER;
  }

  String text(List<String> nodes) {
    var what = hits.stream().map(hit -> hit.text(nodes)).collect(Collectors.joining(", and "));
    boolean lasts = hits.stream().anyMatch(hit -> hit.trouble().lasts());
    return lasts ? what + ", for " + length.toMillis() / 1000.0 + " s" : what;
  }
}
