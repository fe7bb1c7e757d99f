package io.herald.commands.client;

import io.herald.kubernetes.access.Tree;
import io.herald.model.problem.Problem;
import io.herald.speaker.status.SpeakerPod;
import io.herald.speaker.status.Speakers;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Explains missing speaker pods from the events of their DaemonSet. Pure. */
final class RefusedPods {

  private static final String REFUSED = "FailedCreate";

  /**
   * The DaemonSet controller tries again after 17 minutes at most, and each attempt is an event.
   */
  private static final Duration MAX_AGE = Duration.ofMinutes(30);

  private RefusedPods() {}

  /** Older controllers do not write the status while they cannot create a pod. */
  static boolean mayLackPods(Tree daemonSet, Speakers speakers) {
    Tree status = daemonSet.at("status");
    return status.number("desiredNumberScheduled") > speakers.all().size()
        || status.number("observedGeneration") < daemonSet.at("metadata").number("generation");
  }

  /** Quotes the last refusal, unless it is old or a pod has been created since. */
  static Optional<Problem> finding(
      Tree daemonSet, List<Tree> events, Speakers speakers, Instant now) {
    Tree metadata = daemonSet.at("metadata");
    List<Tree> own =
        events.stream()
            .filter(event -> event.at("involvedObject").text("uid").equals(metadata.text("uid")))
            .toList();
    List<Instant> limits = new ArrayList<>(List.of(now.minus(MAX_AGE)));
    speakers.all().forEach(view -> limits.add(view.pod().history().created()));
    withReason(own, "SuccessfulCreate").map(RefusedPods::time).forEach(limits::add);
    return withReason(own, REFUSED)
        .max(Comparator.comparing(RefusedPods::time))
        .filter(event -> !time(event).isBefore(Collections.max(limits)))
        .map(
            event ->
                problem(metadata.text("namespace"), metadata.text("name"), event.text("message")));
  }

  private static Stream<Tree> withReason(List<Tree> events, String reason) {
    return events.stream().filter(event -> event.text("reason").equals(reason));
  }

  /** The two APIs for events use different fields. */
  private static Instant time(Tree event) {
    return Collections.max(
        List.of(
            SpeakerPod.time(event, "lastTimestamp"),
            SpeakerPod.time(event, "eventTime"),
            SpeakerPod.time(event.at("series"), "lastObservedTime")));
  }

  private static Problem problem(String namespace, String name, String message) {
    return Problem.error(
        "PodsRefused",
        "DaemonSet " + namespace + "/" + name,
        "it cannot create the speakers' pods (FailedCreate): "
            + message.replace("(combined from similar events): ", ""),
        "%s. Then run kubectl -n %s rollout restart daemonset/%s"
            .formatted(remedy(namespace, message), namespace, name));
  }

  private static String remedy(String namespace, String message) {
    if (message.contains("violates PodSecurity")) {
      return "run kubectl label --overwrite namespace %s pod-security.kubernetes.io/enforce=privileged"
          .formatted(namespace);
    }
    if (message.matches(
        "(?s).*(quota|resources\\.(requests|limits)|usage per (Container|Pod)).*")) {
      return "change the LimitRange or the ResourceQuota in namespace %s, or set resources in the DaemonSet to values that it allows"
          .formatted(namespace);
    }
    return "remove the cause that the message names. If it is an admission policy or a webhook, exempt the namespace %s from it, because speakers need the host's network"
        .formatted(namespace);
  }
}
