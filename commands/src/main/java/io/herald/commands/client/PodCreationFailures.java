package io.herald.commands.client;

import io.herald.kubernetes.access.Tree;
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
  static boolean mayLackPods(Tree daemonSet, Speakers speakers) {
    Tree status = daemonSet.at("status");
    return status.number("desiredNumberScheduled") > speakers.all().size()
        || status.number("observedGeneration") < daemonSet.at("metadata").number("generation");
  }

  /**
   * Returns an error that quotes the DaemonSet's latest FailedCreate event. Returns empty if there
   * is none, if it is older than {@link #MAX_AGE}, or if a pod has been created since.
   */
  static Optional<Problem> finding(
      Tree daemonSet, List<Tree> events, Speakers speakers, Instant now) {
    Tree metadata = daemonSet.at("metadata");
    List<Tree> own =
        events.stream()
            .filter(event -> event.at("involvedObject").text("uid").equals(metadata.text("uid")))
            .toList();
    List<Instant> limits = new ArrayList<>(List.of(now.minus(MAX_AGE)));
    speakers.all().forEach(view -> limits.add(view.pod().history().created()));
    withReason(own, "SuccessfulCreate").map(PodCreationFailures::time).forEach(limits::add);
    return withReason(own, REFUSED)
        .max(Comparator.comparing(PodCreationFailures::time))
        .filter(event -> !time(event).isBefore(Collections.max(limits)))
        .map(
            event ->
                problem(metadata.text("namespace"), metadata.text("name"), event.text("message")));
  }

  private static Stream<Tree> withReason(List<Tree> events, String reason) {
    return events.stream().filter(event -> event.text("reason").equals(reason));
  }

  /**
   * Returns when an event last occurred. It takes the latest of three fields, because the core API
   * and events.k8s.io record that time differently.
   */
  private static Instant time(Tree event) {
    return Collections.max(
        List.of(
            SpeakerPod.time(event, "lastTimestamp"),
            SpeakerPod.time(event, "eventTime"),
            SpeakerPod.time(event.at("series"), "lastObservedTime")));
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
