package io.herald.commands.install;

import com.google.gson.JsonObject;
import io.herald.commands.access.AccessException;
import io.herald.commands.client.DownNodes;
import io.herald.commands.client.HeraldClient;
import io.herald.commands.client.UpdateWithDownNodes;
import io.herald.commands.doctor.StoppedUpdateCheck;
import io.herald.kubernetes.pods.PodList;
import io.herald.model.json.Json;
import io.herald.model.problem.Problem;
import io.herald.model.problem.ProblemCode;
import io.herald.view.Speakers;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Waits for one rollout of the speakers or of FRR, prints its progress, and notices when it has
 * stopped. It can also continue a rollout that waits for a node that is down.
 */
final class RolloutWatch {

  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
  private static final Duration NO_PROGRESS = Duration.ofMinutes(5);

  /** How long an upgrade waits for an image. Its node has no speaker during that time. */
  private static final Duration NO_IMAGE = Duration.ofMinutes(1);

  /**
   * The interval at which the speakers and the events are asked why a pod is missing or unready.
   */
  private static final Duration DIAGNOSIS_INTERVAL = Duration.ofSeconds(15);

  private final HeraldClient client;
  private final Workload workload;
  private final Consumer<String> print;
  private final boolean upgrade;
  private final boolean skipDownNodes;
  private Optional<PodList.Pod> candidate = Optional.empty();
  private String progress = "";
  private boolean imageReported;
  private Instant progressed = Instant.now();
  private Instant hadImages = progressed;
  private Instant hadPods = progressed;
  private Instant diagnosed = progressed;

  /**
   * @param upgrade whether working pods are being replaced, so that giving up early helps
   * @param skipDownNodes whether to replace the running nodes' pods while another node is down
   */
  RolloutWatch(
      HeraldClient client,
      Workload workload,
      Consumer<String> print,
      boolean upgrade,
      boolean skipDownNodes) {
    this.client = client;
    this.workload = workload;
    this.print = print;
    this.upgrade = upgrade;
    this.skipDownNodes = skipDownNodes;
  }

  /**
   * Returns the final state once all pods are ready, except those of skipped nodes.
   *
   * @param concurrent another rollout whose failure ends the wait too
   * @throws InstallException if either rollout has stopped
   */
  RolloutState await(Optional<RolloutWatch> concurrent) throws IOException {
    String hint = "";
    progressed = Instant.now();
    while (!hasPassed(progressed, NO_PROGRESS)) {
      try {
        UpdateWithDownNodes update = read();
        RolloutState state = stateOf(update);
        if (state.isComplete() || update.isCompleteOnRunningNodes()) {
          for (String node : update.absentNodes()) {
            print.accept(
                "node " + node + " is down, and gets this " + workload.pod + " when it returns");
          }
          return state;
        }
        replace(update.next());
        if (concurrent.isPresent()) {
          concurrent.get().examine(stateOf(concurrent.get().read()));
        }
        examine(state);
        hint = "see kubectl -n " + client.namespace() + " get events, and kubectl herald doctor";
      } catch (AccessException e) {
        // The wait goes on, because the API server may be restarting, or its address may be moving.
        hint = String.valueOf(e.getMessage());
      }
      pause();
    }
    throw new InstallException("no progress for " + NO_PROGRESS.toMinutes() + " minutes; " + hint);
  }

  private static RolloutState stateOf(UpdateWithDownNodes update) {
    return new RolloutState(
        update.daemonSet(),
        update.pods().stream()
            .filter(pod -> !update.down().contains(Json.text(pod, "spec", "nodeName")))
            .toList());
  }

  static void pause() throws InterruptedIOException {
    try {
      Thread.sleep(POLL_INTERVAL.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting");
    }
  }

  private UpdateWithDownNodes read() throws AccessException {
    Set<String> down = skipDownNodes ? DownNodes.read(client.cluster()) : Set.of();
    JsonObject daemonSet = client.cluster().get(workload.path(client.namespace()));
    return DownNodes.update(client, daemonSet, workload.selector, down);
  }

  /**
   * Deletes a pod once two polls in a row have chosen it. A single poll can fall between two
   * deletions by Kubernetes.
   */
  private void replace(Optional<PodList.Pod> next) throws AccessException {
    boolean confirmed = next.isPresent() && next.equals(candidate);
    candidate = confirmed ? Optional.empty() : next;
    if (confirmed) {
      client
          .cluster()
          .delete("/api/v1/namespaces/" + client.namespace() + "/pods/" + next.get().name());
      print.accept("  replacing the " + workload.pod + " on " + next.get().node());
    }
  }

  private void examine(RolloutState state) throws IOException {
    Instant now = Instant.now();
    if (!state.progress(workload).equals(progress)) {
      progress = state.progress(workload);
      progressed = now;
      print.accept("  " + progress);
    }
    if (!state.lacksImage()) {
      hadImages = now;
    } else if (!imageReported) {
      imageReported = true;
      print.accept(
          "  a node cannot get the image; check that bin/load reached every node, or that the nodes can pull from the registry");
    } else if (upgrade && hasPassed(hadImages, NO_IMAGE)) {
      throw new InstallException("the update has stopped, because a node cannot get the image");
    }
    Optional<RolloutState.Crash> crash = state.crash();
    if (crash.isPresent()) {
      throw new InstallException(describe(crash.get()));
    }
    if (!state.lacksPods()) {
      hadPods = now;
    }
    if (workload == Workload.SPEAKERS && hasPassed(diagnosed, DIAGNOSIS_INTERVAL)) {
      diagnosed = now;
      diagnose(state);
    }
  }

  /** Throws an exception if {@code doctor} would report refused pods or a stopped update. */
  private void diagnose(RolloutState state) throws IOException {
    Speakers speakers = client.speakersEvenIfForbidden((pod, document) -> {});
    // Every update briefly leaves a node without a pod, so that alone is not a reason to look.
    Optional<Problem> refusal =
        hasPassed(hadPods, DIAGNOSIS_INTERVAL)
            ? client.refusedPods(speakers, note -> {})
            : Optional.empty();
    if (refusal.isPresent()) {
      throw new InstallException(
          refusal.get().subject() + ": " + refusal.get().message() + "; " + refusal.get().fix());
    }
    Optional<Problem> stop =
        Stream.concat(
                speakers.answering().stream().flatMap(view -> view.problems().stream()),
                StoppedUpdateCheck.findings(client.podList(), speakers).stream())
            .filter(problem -> problem.is(ProblemCode.UPDATE_STOPPED) && problem.isError())
            .filter(problem -> state.startingNodes().contains(problem.subject()))
            .findFirst();
    if (upgrade && stop.isPresent()) {
      throw new InstallException(stop.get().subject() + ": " + stop.get().message());
    }
  }

  private String describe(RolloutState.Crash crash) {
    String text =
        "container %s of the new pod %s on %s keeps dying (%s, exit code %d)"
            .formatted(
                crash.container(), crash.pod(), crash.node(), crash.reason(), crash.exitCode());
    if (crash.reason().equals("OOMKilled")) {
      text +=
          "; it needs more memory, so raise its resources.limits.memory in DaemonSet "
              + client.namespace()
              + "/"
              + workload.objectName;
    }
    try {
      String log =
          client
              .cluster()
              .text(
                  "/api/v1/namespaces/%s/pods/%s/log".formatted(client.namespace(), crash.pod()),
                  Map.of("container", crash.container(), "tailLines", "5", "limitBytes", "4000"),
                  Map.of(),
                  Duration.ofSeconds(10));
      return log.isBlank() ? text : text + ". The end of its log:\n" + log.indent(2);
    } catch (AccessException e) {
      return text;
    }
  }

  private static boolean hasPassed(Instant since, Duration duration) {
    return Instant.now().isAfter(since.plus(duration));
  }
}
