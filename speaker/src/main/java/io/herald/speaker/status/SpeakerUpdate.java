package io.herald.speaker.status;

import io.herald.model.problem.Problem;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the speakers that are being replaced, and decides which problems that explains. The pods
 * are the best evidence. The page and the metric do not know them, and rely on {@link
 * ReplacedSpeakers}.
 */
public final class SpeakerUpdate {

  /** Every update causes these for a moment. */
  private static final Set<String> SYMPTOMS =
      Set.of("SpeakerDown", "SpeakerUnknown", "NoAllocator", "ClusterSplit", "PortBlocked");

  /** A speaker reports these while its FRR starts or stops. */
  private static final Set<String> ROUTER_SYMPTOMS = Set.of("SessionDown", "RouterFailed");

  /** The nodes whose speaker is being replaced, with no sign of trouble. */
  private final SortedSet<String> normal = new TreeSet<>();

  /** These also include the nodes whose new pod is stuck or missing, which can be intended. */
  private final Set<String> possible = new HashSet<>();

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
        .forEach(normal::add);
    possible.addAll(pods.isEmpty() ? normal : withoutPod);
    for (SpeakerPod pod : pods) {
      if (pod.beingReplaced()) {
        possible.add(pod.node());
        if (!pod.isStuck() && !down.contains(pod.node())) {
          normal.add(pod.node());
        }
      }
    }
  }

  /** Returns the nodes whose speaker is being replaced, with no sign of trouble. */
  public Set<String> nodes() {
    return Collections.unmodifiableSet(normal);
  }

  /** Returns the line that the commands print instead of the problems of an update. */
  public Optional<String> note() {
    // A pod has no node until it is scheduled.
    String names =
        normal.stream().filter(node -> !node.isEmpty()).collect(Collectors.joining(", "));
    return names.isEmpty()
        ? Optional.empty()
        : Optional.of("Note: a speaker is starting or stopping on " + names + ".");
  }

  boolean mayAffect(String node) {
    return possible.contains(node);
  }

  /** Drops a problem that every update causes, and makes one that it may have caused a warning. */
  Optional<Problem> judge(Problem problem) {
    return SYMPTOMS.contains(problem.code()) && concerns(problem, normal)
        ? Optional.empty()
        : Optional.of(problem.warningIf(concerns(problem, possible)));
  }

  /** Returns the problems that a speaker reports, except those that its replacement causes. */
  Stream<Problem> problemsOf(SpeakerView view) {
    return view.problems().stream()
        .filter(
            problem -> !normal.contains(view.node()) || !ROUTER_SYMPTOMS.contains(problem.code()));
  }

  private static boolean concerns(Problem problem, Set<String> nodes) {
    return problem.subject().equals(Problem.CLUSTER)
        ? !nodes.isEmpty()
        : nodes.contains(problem.subject());
  }
}
