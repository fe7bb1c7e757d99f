package io.herald.commands.doctor;

import io.herald.kubernetes.access.Tree;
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
  public UntoleratedTaints(List<Tree> nodes, Tree daemonSet) {
    List<Tree> tolerations = daemonSet.at("spec", "template", "spec").objects("tolerations");
    keys =
        nodes.stream()
            .flatMap(node -> node.at("spec").objects("taints").stream())
            .filter(
                taint ->
                    !taint.text("effect").equals("PreferNoSchedule")
                        && !taint.text("key").startsWith(CONDITION_PREFIX))
            .filter(
                taint -> tolerations.stream().noneMatch(toleration -> tolerates(toleration, taint)))
            .map(taint -> taint.text("key"))
            .distinct()
            .sorted()
            .limit(MAX_NAMED)
            .toList();
  }

  /** Returns the keys of the first few taints, sorted. */
  public List<String> keys() {
    return keys;
  }

  private static boolean tolerates(Tree toleration, Tree taint) {
    return List.of("", taint.text("key")).contains(toleration.text("key"))
        && List.of("", taint.text("effect")).contains(toleration.text("effect"))
        && (toleration.text("operator").equals("Exists")
            || toleration.text("value").equals(taint.text("value")));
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
