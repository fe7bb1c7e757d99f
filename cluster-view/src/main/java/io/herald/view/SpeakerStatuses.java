package io.herald.view;

import io.herald.model.problem.Problem;
import io.herald.model.problem.ProblemCode;
import io.herald.model.snapshot.NodeFailure;
import io.herald.model.state.StateDocument;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Classifies each speaker as ready, not ready, failed, on a dead node, or unknown. A failed request
 * for its state is not enough to call it failed, because a firewall may block the API server's
 * proxy. The class therefore also uses the pod's status and the heartbeats that the other speakers
 * receive. It does no I/O.
 */
public final class SpeakerStatuses {

  /** The status of a speaker, as the command {@code status} and the status page show it. */
  public enum Status {
    READY,
    NOT_READY,
    /**
     * The speaker has failed: it does not respond, and either its pod is not running or the other
     * speakers receive no heartbeats from it.
     */
    SILENT,
    /** The speaker does not respond because its whole node is down. */
    DOWN,
    /**
     * The speaker does not respond to the request for its state, but nothing else indicates that it
     * has failed.
     */
    UNKNOWN;

    public String label() {
      return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
  }

  private final Speakers speakers;
  private final Set<String> running;
  private final Set<String> missed;
  private final SortedMap<String, String> down = new TreeMap<>();

  SpeakerStatuses(Speakers speakers) {
    this.speakers = speakers;
    running = peers(Set.of("alive", "leaving"));
    speakers.answering().forEach(view -> running.add(view.node()));
    Set<String> withStandIn = speakers.standIns().keySet();
    missed = peers(Set.of("suspected"));
    missed.addAll(withStandIn);
    // Collect the nodes that are down. A later source replaces the message of an earlier one, so
    // the most detailed comes last. The Node's Ready condition is used because speakers of earlier
    // releases do not report which nodes are down.
    if (!speakers.answering().isEmpty()) {
      speakers.all().stream()
          .map(SpeakerView::node)
          .filter(
              node ->
                  "Unknown".equals(speakers.nodeReadiness().get(node))
                      && !withStandIn.contains(node))
          .forEach(
              node ->
                  markDown(
                      node,
                      "no speaker receives its heartbeats, and its kubelet has stopped reporting"));
    }
    speakers.answering().stream()
        .flatMap(view -> view.document().downNodes().stream())
        .filter(speakers::exists)
        .forEach(node -> markDown(node, "no speaker receives its heartbeats"));
    speakers.failedNodes().values().stream()
        .filter(failed -> failed.check().equals(NodeFailure.Check.KUBELET.label()))
        .forEach(failed -> markDown(failed.node(), failed.message()));
    speakers.deadNodes().forEach(this::markDown);
  }

  private Set<String> peers(Set<String> statuses) {
    return speakers.answering().stream()
        .flatMap(view -> view.document().peers().stream())
        .filter(peer -> statuses.contains(peer.status()))
        .map(StateDocument.Peer::node)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private void markDown(String node, String evidence) {
    if (!running.contains(node) && !isStarting(node)) {
      down.put(node, "the node is down; " + evidence);
    }
  }

  /**
   * Returns whether a node is Ready, and its speaker runs but is not ready. Such a node is not
   * reported as down, although the other speakers consider it down from a reboot until its
   * heartbeats resume.
   */
  boolean isStarting(String node) {
    return "True".equals(speakers.nodeReadiness().get(node))
        && speakers.on(node).filter(view -> view.pod().history().starting()).isPresent();
  }

  /**
   * Returns a message for each node that is down, by node name. Callers show it instead of the
   * consequences, such as a missing speaker or a failed check.
   */
  public SortedMap<String, String> down() {
    return Collections.unmodifiableSortedMap(down);
  }

  public Status status(SpeakerView view) {
    if (view.answers()) {
      return view.pod().ready() ? Status.READY : Status.NOT_READY;
    }
    if (down.containsKey(view.node())) {
      return Status.DOWN;
    }
    boolean failed = missed.contains(view.node()) && !running.contains(view.node());
    return failed || !view.pod().notRunningReason().isEmpty() ? Status.SILENT : Status.UNKNOWN;
  }

  /**
   * Returns the speakers that did not respond but show no other sign of failure. Any of them may be
   * running the allocator or announcing addresses.
   */
  public List<SpeakerView> unknown() {
    return speakers.all().stream().filter(view -> status(view) == Status.UNKNOWN).toList();
  }

  /**
   * Returns whether the speaker on this node is known to be running, because it has responded or
   * another speaker receives its heartbeats.
   */
  public boolean isRunning(String node) {
    return running.contains(node);
  }

  public boolean isUnknown(String node) {
    return speakers.on(node).map(this::status).equals(Optional.of(Status.UNKNOWN));
  }

  /**
   * Returns whether no speaker has responded although at least one may be running, as when a
   * firewall blocks the API server's proxy.
   */
  public boolean isAllUnknown() {
    return speakers.answering().isEmpty() && !unknown().isEmpty();
  }

  /**
   * Returns whether no speaker holds the allocator's Lease. The result is false if the holder could
   * be a speaker that did not respond.
   */
  public boolean lacksAllocator() {
    return speakers.allocator().map(view -> !view.allocates()).orElseGet(() -> unknown().isEmpty());
  }

  /**
   * Returns a warning for each speaker that did not respond but may be running, or a single warning
   * for the cluster if no speaker responded.
   */
  public List<Problem> unknownFindings() {
    if (isAllUnknown()) {
      SpeakerView first = unknown().get(0);
      return List.of(
          Problem.warning(
              ProblemCode.SPEAKER_UNKNOWN,
              "cluster",
              "the state of the speakers is unknown: none can be reached (%s: %s)"
                  .formatted(first.node(), first.error()),
              SpeakerFaults.ofSilent(first.pod())));
    }
    return unknown().stream()
        .map(
            view ->
                Problem.warning(
                    ProblemCode.SPEAKER_UNKNOWN,
                    view.node(),
                    "the state of its speaker is unknown%s: %s"
                        .formatted(
                            running.contains(view.node())
                                ? ", but other speakers receive its heartbeats"
                                : "",
                            view.error()),
                    SpeakerFaults.ofSilent(view.pod())))
        .toList();
  }

  /** Returns the fix to suggest for a speaker that did not respond. */
  public static String advice(SpeakerView view) {
    return SpeakerFaults.ofSilent(view.pod()).toString();
  }
}
