package io.herald.view;

import io.herald.model.problem.Problem;
import io.herald.model.problem.ProblemCode;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Finds the nodes whose speaker is being replaced, as in a rolling update, and hides or downgrades
 * the problems that this causes. The commands and the status page recognize such a node by its pod.
 * The metrics do not read pods, and rely on what {@link ReplacedSpeakers} infers from the
 * heartbeats.
 */
public final class SpeakerUpdate {

  /** The codes of the problems that every replacement of a speaker causes for a moment. */
  private static final Set<String> SYMPTOMS =
      Set.of(
          ProblemCode.SPEAKER_DOWN.label(),
          ProblemCode.SPEAKER_UNKNOWN.label(),
          ProblemCode.NO_ALLOCATOR.label(),
          ProblemCode.CLUSTER_SPLIT.label(),
          ProblemCode.PORT_BLOCKED.label());

  /** The nodes whose speaker is being replaced, with no sign of trouble. */
  private final SortedSet<String> updating = new TreeSet<>();

  /**
   * The nodes whose speaker may be in an update. Besides those where the update goes well, these
   * are the nodes whose new pod is stuck or missing, which the operator may have intended.
   */
  private final Set<String> possiblyUpdating = new HashSet<>();

  public SpeakerUpdate(Speakers speakers) {
    if (speakers.answering().isEmpty()) {
      return;
    }
    Set<String> down = speakers.statuses().down().keySet();
    Set<String> withoutPod = new HashSet<>(speakers.standIns().keySet());
    withoutPod.removeAll(down);
    List<SpeakerPod> pods =
        speakers.all().stream().map(SpeakerView::pod).filter(SpeakerPod::isKnown).toList();
    pods.forEach(pod -> withoutPod.remove(pod.node()));
    speakers.answering().stream()
        .flatMap(view -> view.document().replacedSpeakers().stream())
        .filter(withoutPod::contains)
        .forEach(updating::add);
    possiblyUpdating.addAll(pods.isEmpty() ? updating : withoutPod);
    for (SpeakerPod pod : pods) {
      if (pod.beingReplaced()) {
        possiblyUpdating.add(pod.node());
        if (!pod.isStuck() && !down.contains(pod.node())) {
          updating.add(pod.node());
        }
      }
    }
  }

  /** Returns the nodes whose speaker is being replaced, with no sign of trouble. */
  public Set<String> nodes() {
    return Collections.unmodifiableSet(updating);
  }

  /**
   * Returns a note that names the nodes whose speaker is being replaced, if there are any. The
   * commands print it instead of the problems that the replacement causes.
   */
  public Optional<String> note() {
    // Skip the empty node name of a pod that has not been scheduled yet.
    String names =
        updating.stream().filter(node -> !node.isEmpty()).collect(Collectors.joining(", "));
    return names.isEmpty()
        ? Optional.empty()
        : Optional.of("Note: a speaker is starting or stopping on " + names + ".");
  }

  boolean mayAffect(String node) {
    return possiblyUpdating.contains(node);
  }

  /**
   * Adjusts a problem for a rolling update. Returns empty if the problem is an expected effect of
   * an update that goes well. Returns the problem as a warning if an update may have caused it, and
   * otherwise unchanged.
   */
  Optional<Problem> adjust(Problem problem) {
    return SYMPTOMS.contains(problem.code()) && concerns(problem, updating)
        ? Optional.empty()
        : Optional.of(problem.warningIf(concerns(problem, possiblyUpdating)));
  }

  private static boolean concerns(Problem problem, Set<String> nodes) {
    return problem.subject().equals(Problem.CLUSTER)
        ? !nodes.isEmpty()
        : nodes.contains(problem.subject());
  }
}
