package io.herald.commands.client;

import com.google.gson.JsonObject;
import io.herald.model.json.Json;
import io.herald.model.problem.Fix;
import io.herald.model.problem.Problem;
import io.herald.model.problem.ProblemCode;
import io.herald.view.SpeakerPod;
import io.herald.view.Speakers;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds out from the events of the speakers' DaemonSet why the API server refuses to create its
 * pods. It does no I/O.
 */
public final class PodCreationFailures {

  private static final String REFUSED = "FailedCreate";

  /**
   * The age after which a FailedCreate event is ignored. The DaemonSet controller retries at least
   * every 17 minutes, so a failure that persists has a more recent event.
   */
  private static final Duration MAX_AGE = Duration.ofMinutes(30);

  private PodCreationFailures() {}

  /**
   * Returns whether the DaemonSet may have fewer pods than it should. An outdated {@code
   * observedGeneration} counts too, because older DaemonSet controllers do not update the status
   * while they cannot create a pod.
   */
  static boolean mayLackPods(JsonObject daemonSet, Speakers speakers) {
    JsonObject status = Json.child(daemonSet, "status");
    return Json.number(status, "desiredNumberScheduled") > speakers.all().size()
        || Json.number(status, "observedGeneration")
            < Json.number(daemonSet, "metadata", "generation");
  }

  /**
   * Returns an error that quotes the DaemonSet's latest FailedCreate event. Returns empty if there
   * is none, if it is older than {@link #MAX_AGE}, or if a pod has been created since.
   */
  static Optional<Problem> finding(
      JsonObject daemonSet, List<JsonObject> events, Speakers speakers, Instant now) {
    JsonObject metadata = Json.child(daemonSet, "metadata");
    List<JsonObject> own =
        events.stream()
            .filter(
                event ->
                    Json.text(event, "involvedObject", "uid").equals(Json.text(metadata, "uid")))
            .toList();
    List<Instant> limits = new ArrayList<>(List.of(now.minus(MAX_AGE)));
    speakers.all().forEach(view -> limits.add(view.pod().history().created()));
    withReason(own, "SuccessfulCreate").map(PodCreationFailures::time).forEach(limits::add);
    return withReason(own, REFUSED)
        .max(Comparator.comparing(PodCreationFailures::time))
        .filter(event -> !time(event).isBefore(Collections.max(limits)))
        .map(
            event ->
                problem(
                    Json.text(metadata, "namespace"),
                    Json.text(metadata, "name"),
                    Json.text(event, "message")));
  }

  private static Stream<JsonObject> withReason(List<JsonObject> events, String reason) {
    return events.stream().filter(event -> Json.text(event, "reason").equals(reason));
  }

  /**
   * Returns when an event last occurred. It takes the latest of three fields, because the core API
   * and events.k8s.io record that time differently.
   */
  private static Instant time(JsonObject event) {
    return Collections.max(
        List.of(
            SpeakerPod.time(event, "lastTimestamp"),
            SpeakerPod.time(event, "eventTime"),
            SpeakerPod.time(Json.child(event, "series"), "lastObservedTime")));
  }

  private static Problem problem(String namespace, String name, String message) {
    return Problem.error(
        ProblemCode.PODS_REFUSED,
        "DaemonSet " + namespace + "/" + name,
        "it cannot create the speakers' pods (FailedCreate): "
            + message.replace("(combined from similar events): ", ""),
        remedy(namespace, message).then(". Then ").then(Fix.restart(namespace, name)));
  }

  /** Returns what to do about the API server's reason for refusing a speaker's pod. */
  public static Fix remedy(String namespace, String message) {
    if (message.contains("violates PodSecurity")) {
      return Fix.text(
          "run kubectl label --overwrite namespace %s pod-security.kubernetes.io/enforce=privileged"
              .formatted(namespace));
    }
    if (message.matches(
        "(?s).*(quota|resources\\.(requests|limits)|usage per (Container|Pod)).*")) {
      return Fix.edit(
          "change the LimitRange or the ResourceQuota in namespace %s, or set resources in the DaemonSet to values that it allows"
              .formatted(namespace));
    }
    return Fix.text(
        "remove the cause that the message names. If it is an admission policy or a webhook, exempt the namespace %s from it, because speakers need the host's network"
            .formatted(namespace));
  }
}
