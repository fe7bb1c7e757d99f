package io.herald.commands.doctor;

import com.google.gson.JsonObject;
import io.herald.model.json.Json;
import io.herald.model.problem.Fix;
import io.herald.model.problem.Problem;
import io.herald.model.problem.ProblemCode;
import java.util.List;

/**
 * Finds the taints that keep the speakers' pods off nodes, so that a problem can name its cause.
 */
public final class UntoleratedTaints {

  /**
   * The prefix of the taints that Kubernetes sets for a node's conditions, which end by themselves.
   */
  private static final String CONDITION_PREFIX = "node.kubernetes.io/";

  private static final int MAX_NAMED = 5;

  private final List<String> keys;

  /**
   * Collects the taints of {@code nodes}, which have no speaker, that the speakers' DaemonSet does
   * not tolerate.
   */
  public UntoleratedTaints(List<JsonObject> nodes, JsonObject daemonSet) {
    List<JsonObject> tolerations =
        Json.objects(daemonSet, "spec", "template", "spec", "tolerations");
    keys =
        nodes.stream()
            .flatMap(node -> Json.objects(node, "spec", "taints").stream())
            .filter(
                taint ->
                    !Json.text(taint, "effect").equals("PreferNoSchedule")
                        && !Json.text(taint, "key").startsWith(CONDITION_PREFIX))
            .filter(
                taint -> tolerations.stream().noneMatch(toleration -> tolerates(toleration, taint)))
            .map(taint -> Json.text(taint, "key"))
            .distinct()
            .sorted()
            .limit(MAX_NAMED)
            .toList();
  }

  /** Returns the keys of the first few taints, sorted. */
  public List<String> keys() {
    return keys;
  }

  private static boolean tolerates(JsonObject toleration, JsonObject taint) {
    return List.of("", Json.text(taint, "key")).contains(Json.text(toleration, "key"))
        && List.of("", Json.text(taint, "effect")).contains(Json.text(toleration, "effect"))
        && (Json.text(toleration, "operator").equals("Exists")
            || Json.text(toleration, "value").equals(Json.text(taint, "value")));
  }

  /**
   * Extends a problem about nodes without a speaker by the taints that keep the speakers off them,
   * and by how to tolerate those. Any other problem is returned unchanged.
   */
  Problem addTo(Problem problem) {
    boolean lacksPods =
        problem.is(ProblemCode.NODE_WITHOUT_SPEAKER)
            || (problem.is(ProblemCode.SPEAKER_DOWN) && problem.subject().equals(Problem.CLUSTER));
    return keys.isEmpty() || !lacksPods
        ? problem
        : new Problem(
            problem.code(),
            problem.severity(),
            problem.subject(),
            problem.message()
                + "; the speakers do not tolerate the taint "
                + String.join(", ", keys),
            Fix.tolerate(List.copyOf(keys)).then("; ").then(problem.remedy()));
  }
}
