package io.herald.speaker.metrics;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.herald.kubernetes.access.Tree;
import io.herald.model.nodes.HeartbeatStatus;
import io.herald.model.problem.Problem;
import io.herald.model.state.ClusterState;
import io.herald.model.state.StateDocument;
import io.herald.speaker.status.ClusterProblems;
import io.herald.speaker.status.SpeakerPod;
import io.herald.speaker.status.SpeakerView;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Exports the problems of this speaker's parts, and those that it sees on the nodes. */
public final class ProblemMetrics {

  private static final Set<String> SECTIONS =
      Set.of("downNodes", "failedNodes", "deadNodes", "standsInFor", "replacedSpeakers", "peers");

  /** The label {@code cause} for each code that means that a speaker is missing. */
  private static final Map<String, String> CAUSES =
      Map.of("NodeDown", "node", "SpeakerDown", "speaker");

  private final String node;
  private final Supplier<List<Problem>> ofParts;
  private final Function<Set<String>, Map<String, JsonElement>> state;
  private final ClusterState cluster;

  /** {@code state} returns the named sections of {@code /state}. */
  public ProblemMetrics(
      String node,
      Supplier<List<Problem>> ofParts,
      Function<Set<String>, Map<String, JsonElement>> state,
      ClusterState cluster) {
    this.node = node;
    this.ofParts = ofParts;
    this.state = state;
    this.cluster = cluster;
  }

  public void register(Registrar registrar) {
    registrar.series(
        Catalogue.LISTED_PROBLEMS,
        series ->
            Stream.concat(ofParts.get().stream(), ofNodes(ownView()).stream())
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
  }

  private Map<String, String> missingSpeakers() {
    SpeakerView view = ownView();
    Map<String, String> causes = new TreeMap<>();
    view.document().replacedSpeakers().forEach(name -> causes.put(name, "update"));
    for (Problem problem : ofNodes(view)) {
      String cause = CAUSES.get(problem.code());
      if (cause != null) {
        causes.put(problem.subject(), cause);
      }
    }
    return causes;
  }

  /** Reads this speaker's state as the commands do, so that both reach the same verdict. */
  private SpeakerView ownView() {
    JsonObject sections = new JsonObject();
    state.apply(SECTIONS).forEach(sections::add);
    return SpeakerView.answered(
        SpeakerPod.running(node, 0, true), StateDocument.read(Tree.of(sections).fields()));
  }

  private List<Problem> ofNodes(SpeakerView view) {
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
            .toList());
  }
}
