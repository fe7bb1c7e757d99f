package io.herald.speaker.metrics;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.herald.actors.replication.ClusterState;
import io.herald.kubernetes.pods.PodList;
import io.herald.model.nodes.HeartbeatStatus;
import io.herald.model.problem.Problem;
import io.herald.model.problem.ProblemCode;
import io.herald.model.state.StateDocument;
import io.herald.model.state.StateSection;
import io.herald.view.ClusterProblems;
import io.herald.view.SpeakerPod;
import io.herald.view.SpeakerView;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Exports the metrics {@code herald_problems}, {@code herald_speaker_missing}, {@code
 * herald_service_proxy_down} and {@code herald_update_waiting}. They cover the problems that this
 * speaker's own components report, and the failures of nodes and speakers that it can detect
 * without querying the other speakers.
 */
public final class ProblemMetrics {

  private static final Set<StateSection> SECTIONS =
      Set.of(
          StateSection.DOWN_NODES,
          StateSection.FAILED_NODES,
          StateSection.DEAD_NODES,
          StateSection.STANDS_IN_FOR,
          StateSection.REPLACED_SPEAKERS,
          StateSection.PEERS);

  /**
   * Maps the codes of the problems about a missing speaker to the value of the label {@code cause}
   * in {@code herald_speaker_missing}.
   */
  private static final Map<String, String> CAUSES =
      Map.of(ProblemCode.NODE_DOWN.label(), "node", ProblemCode.SPEAKER_DOWN.label(), "speaker");

  private final String node;
  private final Supplier<List<Problem>> componentProblems;
  private final Function<Set<StateSection>, Map<String, JsonElement>> state;
  private final ClusterState cluster;
  private final Supplier<PodList> pods;

  /**
   * Creates the metrics for the speaker on {@code node}.
   *
   * @param componentProblems returns the problems that this speaker's components report
   * @param state returns the given sections of this speaker's {@code /state}, by label
   * @param pods returns the speakers' pods if this speaker has listed them recently
   */
  public ProblemMetrics(
      String node,
      Supplier<List<Problem>> componentProblems,
      Function<Set<StateSection>, Map<String, JsonElement>> state,
      ClusterState cluster,
      Supplier<PodList> pods) {
    this.node = node;
    this.componentProblems = componentProblems;
    this.state = state;
    this.cluster = cluster;
    this.pods = pods;
  }

  public void register(Registrar registrar) {
    registrar.series(
        Catalogue.LISTED_PROBLEMS,
        series ->
            problems()
                .collect(
                    Collectors.groupingBy(
                        problem -> List.of(problem.code(), problem.severity().toString()),
                        Collectors.counting()))
                .forEach(
                    (labels, count) ->
                        series.add(count.doubleValue(), labels.toArray(String[]::new))));
    registrar.series(
        Catalogue.MISSING_SPEAKERS,
        series -> missingSpeakers().forEach((name, cause) -> series.add(1, name, cause)));
    registrar.series(
        Catalogue.PROXY_DOWN,
        series ->
            problems()
                .filter(problem -> problem.is(ProblemCode.KUBE_PROXY_DOWN))
                .map(Problem::subject)
                .distinct()
                .forEach(name -> series.add(1, name)));
    registrar.series(
        Catalogue.UPDATE_WAITING,
        series ->
            scheduledNodes(pods.get().awaited().stream()).forEach(name -> series.add(1, name)));
  }

  private Stream<Problem> problems() {
    return Stream.concat(componentProblems.get().stream(), nodeProblems(ownView()).stream());
  }

  private static Stream<String> scheduledNodes(Stream<PodList.Pod> pods) {
    return pods.map(PodList.Pod::node).filter(name -> !name.isEmpty()).distinct();
  }

  private Map<String, String> missingSpeakers() {
    SpeakerView view = ownView();
    Map<String, String> causes = new TreeMap<>();
    // Also count a speaker as missing if its pod has been pending for too long. Nothing else may
    // show that: the heartbeats forget a missing speaker after ten minutes, and Prometheus may have
    // no target for a pending pod.
    Instant due = Instant.now().minus(SpeakerPod.START_TIME);
    scheduledNodes(
            pods.get().unready().stream()
                .filter(pod -> pod.pending() && pod.created().isBefore(due)))
        .forEach(name -> causes.put(name, "speaker"));
    view.document().replacedSpeakers().forEach(name -> causes.put(name, "update"));
    for (Problem problem : nodeProblems(view)) {
      String cause = CAUSES.get(problem.code());
      if (cause != null) {
        causes.put(problem.subject(), cause);
      }
    }
    return causes;
  }

  /**
   * Returns this speaker's state in the form in which commands such as {@code status} receive it.
   * The metrics can then derive problems with the same code as the commands, and agree with them.
   */
  private SpeakerView ownView() {
    JsonObject sections = new JsonObject();
    state.apply(SECTIONS).forEach(sections::add);
    return SpeakerView.answered(SpeakerPod.running(node, 0, true), StateDocument.read(sections));
  }

  private List<Problem> nodeProblems(SpeakerView view) {
    Set<String> gone =
        cluster
            .nodes()
            .names(
                entry ->
                    entry.heartbeat().isMissed() || entry.heartbeat() == HeartbeatStatus.RESTARTED);
    return ClusterProblems.seenBy(
        view,
        cluster.speakers().values().stream()
            .filter(report -> !gone.contains(report.node()))
            .toList(),
        cluster.plan());
  }
}
