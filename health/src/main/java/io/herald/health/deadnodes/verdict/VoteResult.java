package io.herald.health.deadnodes.verdict;

/** The outcome of the speakers' vote on a silent node. */
public enum VoteResult {
  /** The node's pods cannot serve traffic. */
  DEAD,
  /** At least one speaker got an answer. */
  ALIVE,
  /** No speaker got an answer, but too few voted: this node may be the one that is cut off. */
  UNSURE;

  /**
   * Counts the votes, none of which found the node alive.
   *
   * @param seats how many speakers have a vote, silent ones included
   * @param asked how many other speakers were asked
   * @param silent how many speakers got no answer
   * @param othersHeard whether another host on the LAN answers
   */
  static VoteResult of(int seats, int asked, int silent, boolean othersHeard) {
    boolean most = decidesAlone(seats, asked) ? silent == 1 && othersHeard : 2 * silent > seats;
    return most ? DEAD : UNSURE;
  }

  /** Returns whether this speaker is the only one, or the survivor of two. */
  static boolean decidesAlone(int seats, int asked) {
    return seats <= 2 && asked == 0;
  }
}
