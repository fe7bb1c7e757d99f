package io.herald.health.deadnodes.verdict;

/** The outcome of the speakers' vote on a silent node. */
public enum VoteResult {
  /** The node is dead, so its pods cannot serve traffic. */
  DEAD,
  /** At least one speaker got an answer from the node. */
  ALIVE,
  /**
   * No speaker got an answer from the node, but too few voted for a majority. This speaker may be
   * the one that is cut off.
   */
  UNSURE;

  /**
   * Returns the result of a vote in which no speaker found the node alive. The node is dead if more
   * than half of the entitled speakers say so. A speaker that decides alone needs an answer from
   * another host instead.
   *
   * @param seats how many speakers are entitled to vote, including silent ones
   * @param asked how many other speakers were asked to vote
   * @param silent how many speakers got no answer from the node
   * @param othersHeard whether another host on the LAN answers this speaker
   */
  static VoteResult of(int seats, int asked, int silent, boolean othersHeard) {
    boolean most = decidesAlone(seats, asked) ? silent == 1 && othersHeard : 2 * silent > seats;
    return most ? DEAD : UNSURE;
  }

  /**
   * Returns whether this speaker may declare a node dead without other votes, because it is the
   * only speaker or the survivor of two.
   */
  static boolean decidesAlone(int seats, int asked) {
    return seats <= 2 && asked == 0;
  }
}
