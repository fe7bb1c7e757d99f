package io.herald.health.deadnodes.verdict;

import java.util.Set;
import java.util.TreeSet;

/**
 * The votes that have arrived so far on whether one silent node is dead. All of them say that it
 * is, because a single vote for "alive" ends the voting.
 *
 * @param seats how many speakers are entitled to vote, including silent ones
 * @param asked how many other speakers were asked to vote
 * @param silentTo the speakers whose probes got no answer from the node
 * @param otherHostAnswers whether another host on the LAN answers this speaker, which shows that it
 *     is not cut off itself
 */
record Ballot(int seats, int asked, Set<String> silentTo, boolean otherHostAnswers) {
  Ballot(int seats, int asked) {
    this(seats, asked, Set.of(), false);
  }

  Ballot withVote(String voter) {
    Set<String> next = new TreeSet<>(silentTo);
    next.add(voter);
    return new Ballot(seats, asked, next, otherHostAnswers);
  }

  Ballot withOtherHost(boolean answers) {
    return new Ballot(seats, asked, silentTo, answers);
  }

  VoteResult verdict() {
    return VoteResult.of(seats, asked, silentTo.size(), otherHostAnswers);
  }

  /**
   * Returns whether this vote can still declare the node dead, assuming that this speaker and every
   * speaker that it asks vote for that.
   */
  boolean canReachMajority() {
    return VoteResult.of(seats, asked, asked + 1, true) == VoteResult.DEAD;
  }

  boolean needsOtherHost() {
    return VoteResult.decidesAlone(seats, asked);
  }

  boolean isComplete() {
    return silentTo.size() > asked;
  }
}
