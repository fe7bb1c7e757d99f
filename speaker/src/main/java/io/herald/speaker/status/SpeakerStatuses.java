package io.herald.speaker.status;

import io.herald.model.problem.Problem;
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
 * Decides what it means that a speaker does not answer. A failed request alone says nothing about
 * the speaker, because the way through the API server may be closed. Pure.
 */
public final class SpeakerStatuses {

  /** The state of a speaker. */
  public enum Status {
    READY,
    NOT_READY,
    /** Its pod is not running, or the other speakers miss it too. */
    SILENT,
    /** Its node is down. */
    DOWN,
    /** It cannot be asked, and nothing shows that it has failed. */
    UNKNOWN;

    public String label() {
      return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
  }

  private final Speakers speakers;
  private final Set<String> heard;
  private final Set<String> missed;
  private final SortedMap<String, String> down = new TreeMap<>();

  SpeakerStatuses(Speakers speakers) {
    this.speakers = speakers;
    heard = peers(Set.of("alive", "leaving"));
    speakers.answering().forEach(view -> heard.add(view.node()));
    Set<String> away = speakers.standIns().keySet();
    missed = peers(Set.of("suspected"));
    missed.addAll(away);
    // More detailed evidence replaces the rest. Earlier releases have no section downNodes.
    if (!speakers.answering().isEmpty()) {
      speakers.all().stream()
          .map(SpeakerView::node)
          .filter(
              node -> "Unknown".equals(speakers.nodeReadiness().get(node)) && !away.contains(node))
          .forEach(
              node -> markDown(node, "no speaker hears it, and its kubelet has stopped reporting"));
    }
    speakers.answering().stream()
        .flatMap(view -> view.document().downNodes().stream())
        .filter(speakers::exists)
        .forEach(node -> markDown(node, "no speaker hears it"));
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
    if (!heard.contains(node)) {
      down.put(node, "the node is down; " + evidence);
    }
  }

  /** Returns a message for each node that is down. It replaces all other problems of that node. */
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
    boolean failed = missed.contains(view.node()) && !heard.contains(view.node());
    return failed || !view.pod().notRunningReason().isEmpty() ? Status.SILENT : Status.UNKNOWN;
  }

  /** Returns the speakers whose state is unknown. Any of them may allocate or announce. */
  public List<SpeakerView> unknown() {
    return speakers.all().stream().filter(view -> status(view) == Status.UNKNOWN).toList();
  }

  /** Returns whether a node's speaker has answered, or another speaker receives its heartbeats. */
  public boolean isHeard(String node) {
    return heard.contains(node);
  }

  public boolean isUnknown(String node) {
    return speakers.on(node).map(this::status).equals(Optional.of(Status.UNKNOWN));
  }

  /** Returns whether speakers may be at work although none can be asked. */
  public boolean isAllUnknown() {
    return speakers.answering().isEmpty() && !unknown().isEmpty();
  }

  /** Returns whether it is certain that no speaker allocates. */
  public boolean lacksAllocator() {
    return speakers.allocator().map(view -> !view.allocates()).orElseGet(() -> unknown().isEmpty());
  }

  /** Reports the speakers that cannot be asked, in one finding if no speaker can. */
  public List<Problem> unknownFindings() {
    if (isAllUnknown()) {
      SpeakerView first = unknown().get(0);
      return List.of(
          Problem.warning(
              "SpeakerUnknown",
              "cluster",
              "the state of the speakers is unknown: none can be reached (%s: %s)"
                  .formatted(first.node(), first.error()),
              advice(first)));
    }
    return unknown().stream()
        .map(
            view ->
                Problem.warning(
                    "SpeakerUnknown",
                    view.node(),
                    "the state of its speaker is unknown%s: %s"
                        .formatted(
                            heard.contains(view.node()) ? ", but others hear it" : "",
                            view.error()),
                    advice(view)))
        .toList();
  }

  /** A slow speaker and a firewall that drops packets both cause a timeout. */
  public static String advice(SpeakerView view) {
    return ("let the API server and the other speakers reach TCP %d on the nodes; if that port is"
            + " open, check whether the speaker is short of CPU time")
        .formatted(view.pod().port());
  }
}
