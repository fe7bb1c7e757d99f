package io.herald.bootstrap.deadnodes;

import io.herald.actors.api.Event;
import io.herald.actors.meta.ObjectRef;
import io.herald.kubernetes.endpoints.DeadEndpoints.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** A node that has stopped responding, and the progress of the decision about its pods. */
final class SilentNode {

  enum Stage {
    /** It is another speaker's turn. */
    WAITING,
    /** The node has answered so far. */
    PROBING,
    /** This speaker got no answer and waits for the votes of others. */
    VOTING,
    /** The node is dead, and its pods are being marked. */
    WITHDRAWING,
    /** Its pods are marked, or are left to Kubernetes. */
    CLOSED
  }

  /** After this time Kubernetes has noticed by itself. */
  private static final Duration MAX_RETRYING = Duration.ofMinutes(1);

  /** The pause after an undecided vote is this fraction of the silence so far. */
  private static final int PAUSE_DIVISOR = 5;

  static final Supplier<CompletionStage<Boolean>> MAY_HAVE_REBOOTED =
      () -> CompletableFuture.completedStage(false);

  final String name;
  final long missedAt;

  /** The ID of the speaker process that fell silent, or 0 if it is unknown. */
  final long process;

  Stage stage = Stage.WAITING;

  /** The API connection, open during the vote and while pods are marked. */
  Optional<PodWithdrawal.Case> pods = Optional.empty();

  /** The speakers whose probes got no answer. */
  final Set<String> silentTo = new HashSet<>();

  /** How many speakers have a vote. */
  int seats;

  /** How many other speakers were asked. */
  int asked;

  /** Whether the time for objections is over, so that a majority decides at once. */
  boolean overdue;

  /** The outcome of the last vote. */
  Optional<Verdict> lastVerdict = Optional.empty();

  /** Whether this speaker has tried to mark its pods. */
  boolean written;

  /** Checks, once the node is back, whether it is known not to have rebooted. */
  Supplier<CompletionStage<Boolean>> sameBoot = MAY_HAVE_REBOOTED;

  /** Whether the vote is about the kubelet, since the node's kernel still answers. */
  boolean kubeletFailed;

  /** Whether any other host on this node's LAN answers. */
  boolean othersHeard;

  /** The pods that this speaker has marked not ready. */
  final List<ObjectRef> withdrawn = new ArrayList<>();

  private OptionalLong silentSince = OptionalLong.empty();

  private final Set<String> loggedFindings = new HashSet<>();

  SilentNode(String name, long process, long now) {
    this.name = name;
    this.process = process;
    missedAt = now;
  }

  void ask(int seats, int asked, long now) {
    this.seats = seats;
    this.asked = asked;
    silentTo.clear();
    overdue = false;
    othersHeard = false;
    unanswered(now);
    stage = Stage.VOTING;
  }

  /** Records that this speaker's probe got no response. */
  void unanswered(long now) {
    silentSince = OptionalLong.of(silentSince.orElse(now));
  }

  Verdict verdict() {
    return Verdict.of(seats, asked, silentTo.size(), othersHeard);
  }

  /**
   * Returns whether to list the node's pods during the vote, to save time. Votes with another
   * outcome are repeated, and must not put load on the API server.
   */
  boolean isLikelyDead() {
    return lastVerdict.orElse(Verdict.DEAD) == Verdict.DEAD;
  }

  /** Returns whether the speakers that are asked would be enough to declare the node dead. */
  boolean canReachMajority() {
    return Verdict.of(seats, asked, asked + 1, true) == Verdict.DEAD;
  }

  /** Returns the delay after an undecided vote, or nothing once Kubernetes has noticed anyway. */
  Optional<Duration> pause(Duration min, long now) {
    Duration pause = silence(now).dividedBy(PAUSE_DIVISOR);
    return silence(now).compareTo(MAX_RETRYING) < 0
        ? Optional.of(pause.compareTo(min) > 0 ? pause : min)
        : Optional.empty();
  }

  private Duration silence(long now) {
    return Duration.ofNanos(now - silentSince.orElse(now));
  }

  /** Records that a speaker got a response from the node. */
  void responded() {
    silentSince = OptionalLong.empty();
  }

  /** Publishes the event, if any, and closes the API connection. */
  void end(Optional<Event> event) {
    pods.ifPresent(open -> open.end(event));
    pods = Optional.empty();
  }

  /** Returns whether the node itself has stopped responding, not just its speaker. */
  boolean isSilent() {
    return silentSince.isPresent();
  }

  boolean isNewFinding(String finding) {
    return loggedFindings.add(finding);
  }

  boolean hasAllVotes() {
    return silentTo.size() > asked;
  }

  /** Returns whether a retry may succeed before Kubernetes notices by itself. */
  boolean isWorthRetrying(Outcome outcome, long now) {
    return outcome.retryable() && silence(now).compareTo(MAX_RETRYING) < 0;
  }
}
