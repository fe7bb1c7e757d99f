package io.herald.health.deadnodes.verdict;

import java.util.Set;
import java.util.TreeSet;

/**
 * The votes on one node so far. None of them found it alive, since that ends the vote.
 *
 * @param seats how many speakers have a vote
 * @param asked how many other speakers were asked
 * @param silentTo the speakers whose probes got no answer
 * @param otherHostAnswers whether any other host on this node's LAN answers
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

  /** Returns whether the speakers that are asked would be enough to condemn the node. */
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
