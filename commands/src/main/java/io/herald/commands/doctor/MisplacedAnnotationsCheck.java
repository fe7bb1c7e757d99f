package io.herald.commands.doctor;

import io.herald.kubernetes.access.Tree;
import io.herald.model.problem.Problem;
import io.herald.model.problem.ProblemCode;
import io.herald.model.snapshot.ServiceAnnotation;
import java.util.List;
import java.util.stream.Stream;

/**
 * Finds annotations for Services that are on a workload or its pod template, where nothing reads
 * them.
 */
final class MisplacedAnnotationsCheck {

  private MisplacedAnnotationsCheck() {}

  static List<Problem> findings(List<Tree> workloads) {
    return Problem.summarize(
        workloads.stream().flatMap(MisplacedAnnotationsCheck::finding).toList());
  }

  private static Stream<Problem> finding(Tree workload) {
    Tree metadata = workload.at("metadata");
    Tree ofPods = workload.at("spec", "template", "metadata", "annotations");
    return ServiceAnnotation.allKeys().stream()
        .filter(key -> metadata.at("annotations").has(key) || ofPods.has(key))
        .limit(1)
        .map(
            key ->
                Problem.warning(
                    ProblemCode.UNKNOWN_ANNOTATION,
                    "workload %s/%s".formatted(metadata.text("namespace"), metadata.text("name")),
                    "the annotation %s has no effect on a workload or its pods".formatted(key),
                    "move it to metadata.annotations of the Service"));
  }
}
