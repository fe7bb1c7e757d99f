package io.herald.commands.migration;

import com.google.gson.JsonObject;
import io.herald.commands.client.UpdateWithDownNodes;
import io.herald.model.json.Json;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The state of one test pod, as the API server reports it. */
record TestPod(JsonObject pod) {

  /** The reasons for which a container waits while nothing is wrong. */
  private static final Set<String> STARTING = Set.of("", "ContainerCreating", "PodInitializing");

  String name() {
    return Json.text(pod, "metadata", "name");
  }

  String node() {
    return UpdateWithDownNodes.nodeOf(pod);
  }

  String address() {
    return Json.text(pod, "status", "hostIP");
  }

  boolean isRunning() {
    return Json.objects(pod, "status", "containerStatuses").stream()
        .anyMatch(status -> Json.has(status, "state", "running"));
  }

  /** Returns why a container cannot be pulled or has failed, if that is so. */
  Optional<String> failure() {
    return Stream.of("initContainerStatuses", "containerStatuses")
        .flatMap(kind -> Json.objects(pod, "status", kind).stream())
        .flatMap(
            status ->
                failure(status)
                    .map(why -> "the image " + Json.text(status, "image") + " " + why)
                    .stream())
        .findFirst();
  }

  private static Optional<String> failure(JsonObject status) {
    Optional<String> exited =
        Stream.of("state", "lastState")
            .map(state -> Json.child(status, state, "terminated"))
            .filter(ended -> Json.number(ended, "exitCode") != 0)
            .map(
                ended ->
                    "fails: "
                        + Json.text(ended, "message")
                            .strip()
                            .lines()
                            .findFirst()
                            .orElse(Json.text(ended, "reason")))
            .findFirst();
    String waiting = Json.text(status, "state", "waiting", "reason");
    return exited.or(
        () ->
            STARTING.contains(waiting)
                ? Optional.empty()
                : Optional.of("does not start: " + waiting));
  }
}
