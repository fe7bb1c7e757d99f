package io.herald.health.deadnodes;

import io.herald.actors.protocol.DeadNodeCommand;
import io.herald.actors.protocol.DeadNodeCommand.Withdrawn;
import io.herald.health.deadnodes.verdict.Reboot;
import io.herald.health.deadnodes.verdict.VerdictAction.Abandon;
import io.herald.health.deadnodes.verdict.VerdictAction.DeclareDead;
import io.herald.health.deadnodes.verdict.VerdictAction.OnPods;
import io.herald.health.deadnodes.verdict.VerdictAction.Prepare;
import io.herald.health.deadnodes.verdict.VerdictAction.RevertMarks;
import io.herald.health.deadnodes.verdict.VerdictEvent;
import io.herald.health.deadnodes.verdict.VerdictEvent.Handled;
import io.herald.health.deadnodes.verdict.VerdictEvent.VoteAgain;
import io.herald.model.api.Event;
import io.herald.model.api.PodWithdrawal;
import io.herald.model.api.PodWithdrawal.Outcome;
import io.herald.model.meta.ObjectRef;
import io.herald.model.snapshot.ServiceKey;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Marks the pods of a node not ready when the node has been declared dead, and ready again when it
 * returns. For each node, only one of these operations is in progress at a time. All methods run on
 * the thread of the {@link DeadNodes} actor.
 *
 * <p>A node's pods are marked only once until its heartbeats return. If they become ready before
 * that, a kubelet has written their status, so the node is alive. When the node returns, its pods
 * are marked ready at once only if it cannot have rebooted.
 */
final class PodMarker {
  private static final Logger log = LoggerFactory.getLogger(PodMarker.class);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  /** The services that a {@link PodMarker} needs from the actor that runs it. */
  interface Parent {
    /**
     * Passes the result of a call to the API server to {@link PodMarker#complete}, on the actor's
     * thread. Any thread may call this method.
     */
    void post(Completion completion);

    /**
     * Returns the Services that have an address in the plan. Their pods are marked not ready before
     * the other pods of a dead node.
     */
    Set<ServiceKey> announcedServices();

    CompletionStage<Boolean> kubeletResponds(String node);

    Instant now();

    void tellOthers(Withdrawn result);

    /**
     * Schedules a request to the speaker on {@code node} to mark that node's pods ready again. This
     * is needed if the node has returned and this speaker could not restore all of them.
     */
    void scheduleTakeBack(String node);
  }

  /** The result of marking a node's pods not ready, or ready again, through the API server. */
  sealed interface Completion extends DeadNodeCommand {}

  private record Marked(DeclareDead verdict, Outcome outcome) implements Completion {}

  private record Released(String node, boolean completely) implements Completion {}

  private enum State {
    /** No attempt has been made to mark the node's pods not ready. */
    UNMARKED,
    MARKING,
    /**
     * An attempt to mark the node's pods not ready has ended. Even a failed attempt may have marked
     * some.
     */
    MARKED,
    /**
     * The node has returned while its pods were being marked not ready, so that is undone as soon
     * as it ends.
     */
    RELEASE_PENDING,
    RELEASING
  }

  private static final class Marks {
    final List<ObjectRef> pods = new ArrayList<>();
    final Set<String> loggedProblems = new HashSet<>();
    State state = State.UNMARKED;
    Reboot reboot = Reboot.POSSIBLE;
    Optional<PodWithdrawal.Session> withdrawal = Optional.empty();

    boolean isIdle() {
      return state == State.UNMARKED || state == State.MARKED;
    }

    void endWithdrawal(Optional<Event> event) {
      withdrawal.ifPresent(open -> open.end(event));
      withdrawal = Optional.empty();
    }
  }

  private final String self;
  private final PodWithdrawal api;
  private final WithdrawnPods withdrawnPods;
  private final Parent parent;
  private final Map<String, Marks> nodes = new HashMap<>();

  PodMarker(String self, PodWithdrawal api, WithdrawnPods withdrawnPods, Parent parent) {
    this.self = self;
    this.api = api;
    this.withdrawnPods = withdrawnPods;
    this.parent = parent;
  }

  void perform(OnPods action) {
    Marks marks = nodes.computeIfAbsent(action.node(), unused -> new Marks());
    if (action instanceof RevertMarks revert) {
      onRevertMarks(revert, marks);
    } else if (action instanceof Prepare && marks.isIdle()) {
      openWithdrawal(action.node(), marks);
    } else if (action instanceof Abandon && marks.isIdle()) {
      marks.endWithdrawal(Optional.empty());
    } else if (action instanceof DeclareDead verdict && marks.isIdle()) {
      mark(verdict, marks);
    }
  }

  /**
   * Records the result of marking a node's pods. Returns the event to pass to the voting state
   * machine, if there is one: either the node has been handled, or it needs a new vote.
   */
  Optional<VerdictEvent> complete(Completion completion, long now) {
    return completion instanceof Marked marked
        ? onMarked(marked.verdict(), marked.outcome(), now)
        : Optional.of(onReleased((Released) completion));
  }

  /**
   * Marks the pods on this speaker's own node ready again, after other speakers have declared the
   * node dead and marked them not ready.
   */
  void takeBack() {
    api.takeBack(self).whenComplete((pods, failure) -> logRelease(self, pods, failure));
  }

  private PodWithdrawal.Session openWithdrawal(String node, Marks marks) {
    marks.withdrawal = marks.withdrawal.or(() -> Optional.of(api.open(node)));
    return marks.withdrawal.orElseThrow();
  }

  private void mark(DeclareDead verdict, Marks marks) {
    marks.state = State.MARKING;
    openWithdrawal(verdict.node(), marks)
        .withdraw(verdict.failing(), parent.announcedServices(), List.copyOf(marks.pods))
        .exceptionally(failure -> new Outcome(List.of(), 0, String.valueOf(failure), true))
        .thenAccept(outcome -> parent.post(new Marked(verdict, outcome)));
  }

  private Optional<VerdictEvent> onMarked(DeclareDead verdict, Outcome outcome, long now) {
    String node = verdict.node();
    Marks marks = nodes.get(node);
    marks.pods.addAll(outcome.withdrawn());
    withdrawnPods.count(outcome.withdrawn().size());
    if (marks.state == State.RELEASE_PENDING) {
      report(node, marks, outcome);
      release(node, marks);
      return Optional.empty();
    }
    marks.state = State.MARKED;
    if (outcome.retryable() && now - verdict.retryUntil() < 0) {
      if (marks.loggedProblems.add(outcome.problem())) {
        log.atWarn()
            .addKeyValue("node", node)
            .addKeyValue("reason", outcome.problem())
            .log("a dead node's pods are not withdrawn yet; trying again");
      }
      marks.endWithdrawal(Optional.empty());
      return Optional.of(new VoteAgain(node, RETRY_DELAY));
    }
    Withdrawn result = report(node, marks, outcome);
    withdrawnPods.withdrawn(result);
    parent.tellOthers(result);
    return Optional.of(new Handled(node));
  }

  private Withdrawn report(String node, Marks marks, Outcome outcome) {
    Withdrawn result =
        new Withdrawn(
            node, parent.now(), self, marks.pods.size(), outcome.skippedPods(), outcome.problem());
    log.atWarn().addKeyValue("node", node).log("{}", WithdrawnText.of(result));
    marks.endWithdrawal(WithdrawnText.event(result));
    return result;
  }

  private void onRevertMarks(RevertMarks revert, Marks marks) {
    // Assume that the node may have rebooted if it returns for a second time while its pods are
    // still being marked not ready. The new finding about a reboot covers only the second outage,
    // and would overwrite the finding about the first.
    marks.reboot = marks.state == State.RELEASE_PENDING ? Reboot.POSSIBLE : revert.reboot();
    switch (marks.state) {
      case UNMARKED -> nodes.remove(revert.node()).endWithdrawal(Optional.empty());
      case MARKING -> {
        // The requests may have waited for an API server on the node itself. A mark that arrived
        // now would end the sessions of a working pod.
        marks.withdrawal.ifPresent(PodWithdrawal.Session::cancel);
        marks.state = State.RELEASE_PENDING;
      }
      case MARKED -> release(revert.node(), marks);
      case RELEASE_PENDING, RELEASING -> {}
    }
  }

  private void release(String node, Marks marks) {
    marks.state = State.RELEASING;
    marks.endWithdrawal(Optional.empty());
    List<ObjectRef> pods = List.copyOf(marks.pods);
    isSameBoot(node, marks.reboot)
        .thenCompose(same -> api.release(node, same ? pods : List.of()))
        .whenComplete(
            (ready, failure) -> {
              logRelease(node, ready, failure);
              parent.post(new Released(node, failure == null && ready >= pods.size()));
            });
  }

  private CompletionStage<Boolean> isSameBoot(String node, Reboot reboot) {
    return reboot == Reboot.RULED_OUT_IF_KUBELET_ANSWERS
        ? parent.kubeletResponds(node).exceptionally(failure -> false)
        : CompletableFuture.completedStage(reboot == Reboot.RULED_OUT);
  }

  private VerdictEvent onReleased(Released released) {
    nodes.remove(released.node());
    if (!released.completely()) {
      parent.scheduleTakeBack(released.node());
    }
    // The node's pods are now marked ready again. If the node was declared dead once more in the
    // meantime, that verdict was not acted on, so request a new vote. The request is ignored if
    // there was no such verdict.
    return new VoteAgain(released.node(), Duration.ZERO);
  }

  private static void logRelease(String node, @Nullable Integer pods, @Nullable Throwable failure) {
    if (pods == null) {
      log.atWarn()
          .addKeyValue("node", node)
          .setCause(failure)
          .log("a node's pods may still be declared not ready");
    } else if (pods > 0) {
      log.atInfo()
          .addKeyValue("node", node)
          .addKeyValue("pods", pods)
          .log("declared a node's pods ready again");
    }
  }
}
