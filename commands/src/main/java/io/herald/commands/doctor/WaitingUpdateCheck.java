package io.herald.commands.doctor;

import io.herald.commands.client.UpdateWithDownNodes;
import io.herald.kubernetes.pods.PodList;
import io.herald.model.json.Json;
import io.herald.model.problem.Fix;
import io.herald.model.problem.Problem;
import io.herald.model.problem.ProblemCode;
import java.util.List;
import java.util.Optional;

/** Finds an update or a changed setting that waits for a node that is down. It does no I/O. */
final class WaitingUpdateCheck {

  private WaitingUpdateCheck() {}

  /**
   * Returns what waits for the nodes that are down, or {@code notApplied} if none is down.
   *
   * @param notApplied the warning that the speakers need a restart for a changed setting
   * @param installer the command that updates the running nodes, if the installer manages Herald
   */
  static Optional<Problem> finding(
      UpdateWithDownNodes update, Optional<Problem> notApplied, Optional<String> installer) {
    List<String> absent = update.absentNodes();
    if (absent.isEmpty()) {
      return notApplied;
    }
    String nodes =
        (absent.size() == 1 ? "node %s, which is down" : "nodes %s, which are down")
            .formatted(String.join(", ", absent));
    if (update.outdated().isEmpty()) {
      return notApplied.map(
          setting ->
              Problem.warning(
                  ProblemCode.INVALID_SETTING,
                  setting.subject(),
                  setting.message() + ", and a rolling restart waits for " + nodes,
                  installer
                      .map(command -> Fix.text("run " + command))
                      .orElse(
                          setting
                              .remedy()
                              .then(
                                  ", and then kubectl herald doctor, which names the pods to delete"))));
    }
    List<String> outdated = update.outdated().stream().map(PodList.Pod::node).sorted().toList();
    return update
        .next()
        .map(
            pod ->
                Problem.warning(
                    ProblemCode.UPDATE_WAITING,
                    absent.get(0),
                    "the update waits for %s, so the earlier speaker and its settings remain on %s"
                        .formatted(nodes, String.join(", ", outdated)),
                    installer.map(command -> "run " + command + ", or ").orElse("")
                        + "replace the outdated pods one at a time: run kubectl -n %s delete pod %s, and run kubectl herald doctor again when the new pod is ready"
                            .formatted(
                                Json.text(update.daemonSet(), "metadata", "namespace"),
                                pod.name())));
  }
}
