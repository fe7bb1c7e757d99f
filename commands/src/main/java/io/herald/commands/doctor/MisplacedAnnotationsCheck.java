package io.herald.commands.doctor;

import com.google.gson.JsonObject;
import io.herald.model.json.Json;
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

  static List<Problem> findings(List<JsonObject> workloads) {
    return Problem.summarize(
        workloads.stream().flatMap(MisplacedAnnotationsCheck::finding).toList());
  }

  private static Stream<Problem> finding(JsonObject workload) {
    JsonObject metadata = Json.child(workload, "metadata");
    JsonObject ofPods = Json.child(workload, "spec", "template", "metadata", "annotations");
    return ServiceAnnotation.allKeys().stream()
        .filter(key -> Json.has(metadata, "annotations", key) || Json.has(ofPods, key))
        .limit(1)
        .map(
            key ->
                Problem.warning(
                    ProblemCode.UNKNOWN_ANNOTATION,
                    "workload %s/%s"
                        .formatted(Json.text(metadata, "namespace"), Json.text(metadata, "name")),
                    "the annotation %s has no effect on a workload or its pods".formatted(key),
                    "move it to metadata.annotations of the Service"));
  }
}
