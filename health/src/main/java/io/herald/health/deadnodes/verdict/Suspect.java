package io.herald.health.deadnodes.verdict;

import io.herald.health.deadnodes.verdict.VerdictAction.Abandon;
import io.herald.health.deadnodes.verdict.VerdictAction.AnnounceReturn;
import io.herald.health.deadnodes.verdict.VerdictAction.AskVoters;
import io.herald.health.deadnodes.verdict.VerdictAction.DeclareDead;
import io.herald.health.deadnodes.verdict.VerdictAction.LogVerdict;
import io.herald.health.deadnodes.verdict.VerdictAction.Prepare;
import io.herald.health.deadnodes.verdict.VerdictAction.Probe;
import io.herald.health.deadnodes.verdict.VerdictAction.ProbeForVote;
import io.herald.health.deadnodes.verdict.VerdictAction.ProbeLan;
import io.herald.health.deadnodes.verdict.VerdictAction.RevertMarks;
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
 * The state machine with which this speaker decides whether one silent node is dead. It is
 * discarded, in any state, when the node returns.
 *
 * <pre>
 *         its turn         no answer      DEAD, with proof         Handled
 * Waiting -------→ Probing --------→ Voting --------------→ DeclaredDead ------→ Closed
 *                   ↑   ↑    otherwise  |                      |
 *                   |   +---------------+            VoteAgain |
 *                   +------------------------------------------+
 * </pre>
 *
 * <p>The speakers take turns, so that normally only one starts a vote. When its turn comes, this
 * speaker probes the node. If the kernel does not answer, it asks the other speakers to probe the
 * kernel too. If the node fails the kubelet check, it asks them to probe the kubelet instead.
 *
 * <p>A vote that finds the node dead sends new connections past its pods at once. Marking the pods
 * makes kube-proxy drop their UDP flows and affinity, so that waits until the node's {@link
 * io.herald.model.nodes.Outage} is proven, and another vote has agreed.
 *
 * <p>The state also becomes {@code Closed} when another speaker has handled the node, or when the
 * votes have been {@code UNSURE} for {@link Voters#MAX_SILENCE}.
 */
final class Suspect {
  /**
   * How long this speaker waits before it probes a silent node, for each speaker that is ahead of
   * it in the order of {@link Voters#turn}. Normally only the first speaker then has to start a
   * vote.
   */
  private static final Duration TURN = Duration.ofSeconds(2);

  /**
   * How long to wait for the other speakers' votes on whether a node's kubelet responds. It is
   * longer than {@code KubeletClient.TLS_TIMEOUT}, after which their probes time out.
   */
  private static final Duration KUBELET_VOTE_TIMEOUT = Duration.ofMillis(1600);

  /**
   * How long to wait for the other speakers' votes on a node's kernel. They vote within {@code
   * KernelProber.TIMEOUT}, unless they are unreachable too.
   */
  private static final Duration VOTE_TIMEOUT = Duration.ofMillis(400);

  /**
   * How much longer a vote stays open after its timeout, if the missing votes could still produce a
   * majority. A pause of this process does not restart the vote.
   */
  private static final Duration LATE_VOTES = Duration.ofSeconds(1);

  private static final Duration PROBE_INTERVAL = Duration.ofSeconds(1);

  /**
   * How long this speaker keeps probing a node whose speaker is down but whose kernel answers, in
   * case the node itself fails too.
   */
  private static final Duration MAX_PROBING = Duration.ofMinutes(10);

  /**
   * Sets the pause before an inconclusive vote on a silent node is repeated. The pause is the
   * node's time of silence divided by this number, but at least {@link #PROBE_INTERVAL}, so the
   * votes become rarer as the outage goes on.
   */
  private static final int PAUSE_DIVISOR = 5;

  private sealed interface State {}

  /**
   * This speaker waits, because it is another speaker's turn to probe the silent node and start a
   * vote.
   */
  private record Waiting() implements State {}

  /** This speaker probes the node regularly, and starts a vote when the node does not answer. */
  private record Probing() implements State {}

  /**
   * This speaker collects the votes on the node.
   *
   * @param overdue whether the timeout for the votes has passed. From then on a majority decides at
   *     once, although a missing vote might still have found the node alive
   */
  private record Voting(Ballot ballot, boolean overdue) implements State {}

  /** The vote has found the node dead, and this speaker is marking its pods not ready. */
  private record DeclaredDead() implements State {}

  /**
   * This speaker does nothing more about the node. Either some speaker has handled its pods, or the
   * votes failed for {@link Voters#MAX_SILENCE} and the node is left to Kubernetes.
   */
  private record Closed() implements State {}

  private final String node;
  private final long missedAt;

  /** The time at which it is this speaker's turn to hold a vote. */
  private long turnAt;

  /**
   * The random ID of the node's speaker process at the time when its heartbeats stopped. If the
   * same process returns, the node has not rebooted.
   */
  private final Optional<Long> process;

  private final Set<VoteResult> logged = EnumSet.noneOf(VoteResult.class);
  private State state = new Waiting();
  private Optional<VoteResult> lastVote = Optional.empty();

  /**
   * The latest finding, by any speaker, that the node is dead or alive, or {@code UNSURE} if there
   * is none. It remains in effect while a vote is being repeated.
   */
  private VoteResult latestFinding = VoteResult.UNSURE;

  /**
   * The time since which the node itself has not answered probes. It is empty while only the node's
   * speaker is known to be down.
   */
  private OptionalLong silentSince = OptionalLong.empty();

  Suspect(String node, Facts facts, long now) {
    this.node = node;
    missedAt = now;
    turnAt = now;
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
      latestFinding = VoteResult.DEAD;
      state = new Closed();
      step.emit(new Abandon(node));
    }
  }

  /**
   * Schedules this speaker's next probe of the node, with a delay of {@link #TURN} for each speaker
   * whose turn to probe comes first. Does nothing during a vote or after a verdict.
   */
  void awaitTurn(Transition step) {
    if (state instanceof Waiting || state instanceof Probing) {
      Duration delay = TURN.multipliedBy(turn(step));
      turnAt = step.now() + delay.toNanos();
      step.emit(new StartTimer(node, delay));
    }
  }

  /**
   * Probes the silent node at once if every speaker that should probe it before this one has gone
   * silent too, so that waiting for them would only delay the vote.
   */
  void advanceIfFirst(Transition step) {
    if (state instanceof Waiting && turn(step) == 0) {
      awaitTurn(step);
    }
  }

  void endSuspicion(Reboot reboot, Transition step) {
    if (state instanceof Closed) {
      step.emit(new AnnounceReturn(node));
    }
    step.emit(new RevertMarks(node, reboot));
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
        // Keep the vote open a little longer instead of starting a new one. Each new vote would
        // discard the late votes of busy speakers again.
        state = new Voting(ballot, true);
        step.emit(new StartTimer(node, LATE_VOTES));
      }
    }
  }

  private void probe(SilentNode target, Transition step) {
    state = new Probing();
    if (!mayDecide(step)) {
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
    if (isDeclaredDead() && !mayMark(step)) {
      // Another vote would change nothing yet. Go on probing, because an answer ends the verdict.
      probeAfter(PROBE_INTERVAL, step);
      return;
    }
    Voters voters = step.voters();
    Set<String> asked = voters.votersToAsk(target.host());
    Ballot ballot = new Ballot(voters.seats(), asked.size());
    if (!ballot.canReachMajority()) {
      // Give up without asking anybody, because too few voters are reachable for a majority. In a
      // partition, every speaker would otherwise ask every voter about every node on the other
      // side.
      conclude(VoteResult.UNSURE, Set.of(), step);
      return;
    }
    // Start listing the node's pods during the vote, so that they can be marked not ready sooner.
    // Skip that if the previous vote did not find the node dead, because such votes are repeated
    // often and must not load the API server.
    if (mayMark(step) && lastVote.orElse(VoteResult.DEAD) == VoteResult.DEAD) {
      step.emit(new Prepare(node));
    }
    step.emit(new AskVoters(node, kubelet, asked));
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
      latestFinding = VoteResult.ALIVE;
    }
  }

  private void count(Ballot ballot, boolean overdue, Transition step) {
    state = new Voting(ballot, overdue);
    if ((overdue || ballot.isComplete()) && ballot.verdict() == VoteResult.DEAD) {
      decide(ballot, step);
    }
  }

  private void decide(Ballot ballot, Transition step) {
    conclude(mayDecide(step) ? ballot.verdict() : VoteResult.UNSURE, ballot.silentTo(), step);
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

  private boolean mayMark(Transition step) {
    return step.facts().view().hasFailed(node) && step.now() - turnAt >= 0;
  }

  private void declareDead(Transition step) {
    latestFinding = VoteResult.DEAD;
    if (!mayMark(step)) {
      probeAfter(PROBE_INTERVAL, step);
      return;
    }
    state = new DeclaredDead();
    long retryUntil = silentSince.orElseThrow() + Voters.MAX_SILENCE.toNanos();
    step.emit(new DeclareDead(node, step.failing(), retryUntil));
  }

  /**
   * Records that the node is alive, and probes it again after {@link #PROBE_INTERVAL}. Only its
   * speaker is down, but the node may still fail before the speaker returns.
   */
  private void keepProbing(Transition step) {
    latestFinding = VoteResult.ALIVE;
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

  /**
   * Returns whether this speaker may declare the node dead: the node's address must be current, and
   * this speaker must reach a majority of all nodes. The nodes are counted as of the time when this
   * node went silent. Otherwise an isolated minority would only have to wait until the unreachable
   * nodes no longer count.
   */
  private boolean mayDecide(Transition step) {
    Facts facts = step.facts();
    long start = silentSince.orElse(step.now());
    return facts.hasCurrentAddress(node)
        && step.voters().reachesMajority(facts.view().speakerless().values(), start);
  }

  private int turn(Transition step) {
    return step.facts().isSpeakerless(node)
        ? step.voters().turnWithoutSpeaker(node)
        : step.facts().target(node).map(target -> step.voters().turn(target.host())).orElse(0);
  }

  boolean isDeclaredDead() {
    return latestFinding == VoteResult.DEAD;
  }

  boolean mayBeDead(Facts facts) {
    return silentSince.isPresent()
        || facts.failsKubeletCheck(node)
        || (!facts.kernelAnswers(node) && !(state instanceof Probing));
  }

  /**
   * Returns whether the node may have rebooted while it was silent. Call this method when its
   * heartbeats have resumed. A reboot is ruled out if they come from the same process as before.
   */
  Reboot rebootBeforeHeartbeat(Facts facts) {
    boolean same =
        facts.view().entry(node).heartbeat() != HeartbeatStatus.RESTARTED
            && process.isPresent()
            && process.equals(facts.process(node));
    return same ? Reboot.RULED_OUT : Reboot.POSSIBLE;
  }

  /**
   * Returns whether the node may have rebooted while it was silent. Call this method when a node
   * without a speaker answers probes again.
   */
  Reboot rebootBeforeAnswer(long now) {
    boolean brief = now - missedAt < SpeakerlessNodes.BRIEF_SILENCE.toNanos();
    return process.isEmpty() && brief ? Reboot.RULED_OUT_IF_KUBELET_ANSWERS : Reboot.POSSIBLE;
  }
}
