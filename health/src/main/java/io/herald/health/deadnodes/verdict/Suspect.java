package io.herald.health.deadnodes.verdict;

import io.herald.health.deadnodes.verdict.VerdictAction.Abandon;
import io.herald.health.deadnodes.verdict.VerdictAction.Acquit;
import io.herald.health.deadnodes.verdict.VerdictAction.AnnounceReturn;
import io.herald.health.deadnodes.verdict.VerdictAction.AskVoters;
import io.herald.health.deadnodes.verdict.VerdictAction.DeclareDead;
import io.herald.health.deadnodes.verdict.VerdictAction.LogVerdict;
import io.herald.health.deadnodes.verdict.VerdictAction.Prepare;
import io.herald.health.deadnodes.verdict.VerdictAction.Probe;
import io.herald.health.deadnodes.verdict.VerdictAction.ProbeForVote;
import io.herald.health.deadnodes.verdict.VerdictAction.ProbeLan;
import io.herald.health.deadnodes.verdict.VerdictAction.StartTimer;
import io.herald.health.deadnodes.verdict.VerdictEvent.Handled;
import io.herald.health.deadnodes.verdict.VerdictEvent.HandledElsewhere;
import io.herald.health.deadnodes.verdict.VerdictEvent.LanProbed;
import io.herald.health.deadnodes.verdict.VerdictEvent.Probed;
import io.herald.health.deadnodes.verdict.VerdictEvent.TimerFired;
import io.herald.health.deadnodes.verdict.VerdictEvent.VoteAgain;
import io.herald.health.deadnodes.verdict.VerdictEvent.VoteCast;
import io.herald.health.liveness.SpeakerlessNodes;
import io.herald.model.nodes.HeartbeatStatus;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * The decision about one silent node. It ends, in any state, when the node returns.
 *
 * <pre>
 *         its turn         no answer        DEAD           Handled
 * Waiting -------→ Probing --------→ Voting ---→ Condemned ------→ Closed
 *                   ↑   ↑ ALIVE, UNSURE |            |
 *                   |   +---------------+  VoteAgain |
 *                   +--------------------------------+
 * </pre>
 *
 * <p>It also closes when another speaker has handled the node, or after a minute of UNSURE.
 */
final class Suspect {
  /** A speaker waits this long for each speaker whose turn comes before its own. */
  private static final Duration TURN = Duration.ofSeconds(2);

  /** A kubelet probe takes a second to time out. */
  private static final Duration KUBELET_VOTE_TIMEOUT = Duration.ofMillis(1600);

  /** Other speakers vote within a quarter of a second, unless they are unreachable too. */
  private static final Duration VOTE_TIMEOUT = Duration.ofMillis(400);

  /** How much longer a vote stays open while the missing votes could decide it. */
  private static final Duration LATE_VOTES = Duration.ofSeconds(1);

  private static final Duration PROBE_INTERVAL = Duration.ofSeconds(1);

  /** How long a silent node is probed while its kernel answers, in case that fails too. */
  private static final Duration MAX_PROBING = Duration.ofMinutes(10);

  /** The pause after an undecided vote is this fraction of the silence so far. */
  private static final int PAUSE_DIVISOR = 5;

  private sealed interface State {}

  /** It is another speaker's turn. */
  private record Waiting() implements State {}

  /** This speaker probes the node regularly. */
  private record Probing() implements State {}

  /** Votes arrive. Once they are overdue, a majority decides without waiting for objections. */
  private record Voting(Ballot ballot, boolean overdue) implements State {}

  /** The node is dead, and this speaker is acting on that. */
  private record DeclaredDead() implements State {}

  /** The node has been handled, or is left to Kubernetes. */
  private record Closed() implements State {}

  private final String node;
  private final long missedAt;

  /** The speaker process that fell silent. */
  private final Optional<Long> process;

  private final Set<VoteResult> logged = EnumSet.noneOf(VoteResult.class);
  private State state = new Waiting();
  private Optional<VoteResult> lastVote = Optional.empty();

  /** The latest conclusive finding of any speaker. It stands while a vote is repeated. */
  private VoteResult standing = VoteResult.UNSURE;

  /** Since when the node itself has not responded, as opposed to its speaker. */
  private OptionalLong silentSince = OptionalLong.empty();

  Suspect(String node, Facts facts, long now) {
    this.node = node;
    missedAt = now;
    process = facts.isSpeakerless(node) ? Optional.empty() : facts.process(node);
  }

  void handle(VerdictEvent.OfNode event, Transition step) {
    if (event instanceof TimerFired) {
      onTimer(step);
    } else if (event instanceof Probed probed && state instanceof Probing) {
      onProbed(probed, step);
    } else if (event instanceof VoteCast vote) {
      onVote(vote, step);
    } else if (event instanceof LanProbed lan && state instanceof Voting voting) {
      count(voting.ballot().withOtherHost(lan.otherHostAnswers()), voting.overdue(), step);
    } else if (event instanceof VoteAgain again && state instanceof DeclaredDead) {
      probeAfter(again.delay(), step);
    } else if (event instanceof Handled && state instanceof DeclaredDead) {
      state = new Closed();
    } else if (event instanceof HandledElsewhere && !(state instanceof DeclaredDead)) {
      standing = VoteResult.DEAD;
      state = new Closed();
      step.emit(new Abandon(node));
    }
  }

  /** Schedules the next probe for this speaker's turn. */
  void awaitTurn(Transition step) {
    if (state instanceof Waiting || state instanceof Probing) {
      step.emit(new StartTimer(node, TURN.multipliedBy(turn(step))));
    }
  }

  /** Stops waiting if all speakers with an earlier turn have fallen silent. */
  void advanceIfFirst(Transition step) {
    if (state instanceof Waiting && turn(step) == 0) {
      step.emit(new StartTimer(node, Duration.ZERO));
    }
  }

  void acquit(Reboot reboot, Transition step) {
    if (state instanceof Closed) {
      step.emit(new AnnounceReturn(node));
    }
    step.emit(new Acquit(node, reboot));
  }

  private void onTimer(Transition step) {
    if (state instanceof Waiting || state instanceof Probing) {
      if (step.now() - missedAt < MAX_PROBING.toNanos()) {
        step.facts().target(node).ifPresent(target -> probe(target, step));
      }
    } else if (state instanceof Voting voting) {
      Ballot ballot = voting.ballot();
      if (voting.overdue() || ballot.isComplete() || ballot.verdict() == VoteResult.DEAD) {
        decide(ballot, step);
      } else {
        // A new vote would keep discarding the votes of busy speakers.
        state = new Voting(ballot, true);
        step.emit(new StartTimer(node, LATE_VOTES));
      }
    }
  }

  private void probe(SilentNode target, Transition step) {
    state = new Probing();
    if (!mayJudge(step)) {
      recordSilence(step);
      conclude(VoteResult.UNSURE, Set.of(), step);
    } else if (step.facts().failsKubeletCheck(node)) {
      openVote(target, /* kubelet= */ true, step);
    } else {
      step.emit(new Probe(target));
    }
  }

  private void onProbed(Probed probed, Transition step) {
    if (probed.alive()) {
      keepProbing(step);
    } else {
      step.facts().target(node).ifPresent(target -> openVote(target, /* kubelet= */ false, step));
    }
  }

  private void openVote(SilentNode target, boolean kubelet, Transition step) {
    recordSilence(step);
    Voters voters = step.voters();
    Set<String> witnesses = voters.witnesses(target.host());
    Ballot ballot = new Ballot(voters.seats(), witnesses.size());
    if (!ballot.canReachMajority()) {
      // In a partition, every speaker would ask every witness about every node on the other side.
      conclude(VoteResult.UNSURE, Set.of(), step);
      return;
    }
    // Votes with another outcome are repeated, and must not put load on the API server.
    if (lastVote.isEmpty() || lastVote.get() == VoteResult.DEAD) {
      step.emit(new Prepare(node));
    }
    step.emit(new AskVoters(node, kubelet, witnesses));
    if (kubelet) {
      ballot = ballot.withVote(step.facts().self());
    } else {
      step.emit(new ProbeForVote(target));
    }
    if (ballot.needsOtherHost()) {
      step.emit(new ProbeLan(target));
    }
    state = new Voting(ballot, false);
    step.emit(new StartTimer(node, kubelet ? KUBELET_VOTE_TIMEOUT : VOTE_TIMEOUT));
  }

  private void onVote(VoteCast vote, Transition step) {
    if (state instanceof Voting voting) {
      if (vote.alive()) {
        conclude(VoteResult.ALIVE, voting.ballot().silentTo(), step);
      } else {
        count(voting.ballot().withVote(vote.voter()), voting.overdue(), step);
      }
    } else if (vote.alive()) {
      standing = VoteResult.ALIVE;
    }
  }

  private void count(Ballot ballot, boolean overdue, Transition step) {
    state = new Voting(ballot, overdue);
    if ((overdue || ballot.isComplete()) && ballot.verdict() == VoteResult.DEAD) {
      decide(ballot, step);
    }
  }

  private void decide(Ballot ballot, Transition step) {
    conclude(mayJudge(step) ? ballot.verdict() : VoteResult.UNSURE, ballot.silentTo(), step);
  }

  private void conclude(VoteResult verdict, Set<String> silentTo, Transition step) {
    lastVote = Optional.of(verdict);
    if (logged.add(verdict)) {
      step.emit(new LogVerdict(node, verdict, silentTo));
    }
    if (verdict != VoteResult.DEAD) {
      step.emit(new Abandon(node));
    }
    switch (verdict) {
      case DEAD -> declareDead(step);
      case ALIVE -> keepProbing(step);
      case UNSURE -> backOff(step);
    }
  }

  private void declareDead(Transition step) {
    standing = VoteResult.DEAD;
    state = new DeclaredDead();
    long retryUntil = silentSince.orElseThrow() + Voters.MAX_SILENCE.toNanos();
    step.emit(new DeclareDead(node, step.failing(), retryUntil));
  }

  /** Only the node's speaker is down, but the node may still fail before the speaker returns. */
  private void keepProbing(Transition step) {
    standing = VoteResult.ALIVE;
    silentSince = OptionalLong.empty();
    probeAfter(PROBE_INTERVAL, step);
  }

  private void backOff(Transition step) {
    long silence = step.now() - silentSince.orElseThrow();
    if (silence < Voters.MAX_SILENCE.toNanos()) {
      long pause = Math.max(silence / PAUSE_DIVISOR, PROBE_INTERVAL.toNanos());
      probeAfter(Duration.ofNanos(pause), step);
    } else {
      state = new Closed();
    }
  }

  private void probeAfter(Duration delay, Transition step) {
    state = new Probing();
    step.emit(new StartTimer(node, delay));
  }

  private void recordSilence(Transition step) {
    silentSince = OptionalLong.of(silentSince.orElse(step.now()));
  }

  /** Counts the nodes as of the start of the silence, or a minority would only have to wait. */
  private boolean mayJudge(Transition step) {
    Facts facts = step.facts();
    long start = silentSince.orElse(step.now());
    return facts.hasCurrentAddress(node)
        && step.voters().hearsMajority(facts.view().speakerless().values(), start);
  }

  private int turn(Transition step) {
    return step.facts().isSpeakerless(node)
        ? step.voters().turnWithoutSpeaker(node)
        : step.facts().target(node).map(target -> step.voters().turn(target.host())).orElse(0);
  }

  boolean isDeclaredDead() {
    return standing == VoteResult.DEAD;
  }

  boolean mayBeDead(Facts facts) {
    return silentSince.isPresent()
        || facts.failsKubeletCheck(node)
        || (!facts.kernelAnswers(node) && !(state instanceof Probing));
  }

  /** Returns whether the node may have rebooted, now that its speaker is heard again. */
  Reboot rebootBeforeHeartbeat(Facts facts) {
    boolean same =
        facts.view().entry(node).heartbeat() != HeartbeatStatus.RESTARTED
            && process.isPresent()
            && process.equals(facts.process(node));
    return same ? Reboot.RULED_OUT : Reboot.POSSIBLE;
  }

  /** Returns whether the node may have rebooted, now that it answers without a speaker. */
  Reboot rebootBeforeAnswer(long now) {
    boolean brief = now - missedAt < SpeakerlessNodes.BRIEF_SILENCE.toNanos();
    return process.isEmpty() && brief ? Reboot.RULED_OUT_IF_KUBELET_ANSWERS : Reboot.POSSIBLE;
  }
}
