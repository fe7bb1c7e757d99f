package io.herald.speaker.startup;

import io.herald.bootstrap.settings.Settings;
import io.herald.kubernetes.pods.PodUpdate;
import io.herald.kubernetes.pods.ServiceAccountClient;
import io.herald.kubernetes.pods.SpeakerPods;
import io.herald.model.problem.Problem;
import io.herald.model.threads.Threads;
import io.herald.speaker.http.StateRegistry;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps an updated speaker's pod unready until the speaker has worked for a trial period, 40 s by
 * default, so that a bad rolling update stops at the first node. The speaker announces addresses as
 * usual in the meantime.
 *
 * <p>The DaemonSet's {@code minReadySeconds} is not used for this, because it would also delay a
 * first installation and the last node of an update, where no other speaker is left to protect. If
 * the pods cannot be listed, there is no trial, because readiness must not depend on the API
 * server.
 */
public final class UpdateTrial {
  private static final Logger log = LoggerFactory.getLogger(UpdateTrial.class);

  private static final String NAME = "update";
  private static final int SECONDS_BETWEEN_LISTS = 5;
  private static final int MAX_EXTENSIONS = 5;

  /**
   * The lowest memory limit with which an updated speaker can become ready. With less, it might
   * pass the trial period while idle, and be killed as soon as it has work to do.
   */
  private static final double MIN_MEMORY_BYTES = 128 * 1024 * 1024;

  private static final Pattern QUANTITY = Pattern.compile("([1-9]\\d*)(m||k|Ki|M|Mi)");
  private static final Map<String, Double> UNITS =
      Map.of("m", 1e-3, "", 1.0, "k", 1e3, "Ki", 1024.0, "M", 1e6, "Mi", 1024.0 * 1024);

  private final Duration length;
  private long restarts;
  private Optional<Duration> workingSince = Optional.empty();

  UpdateTrial(Duration length) {
    this.length = length;
  }

  /**
   * Starts the trial period on a new thread, which ends as soon as it finds that no rolling update
   * is in progress. There is no trial if its length is set to 0, or if the speakers are found
   * through a fixed list.
   */
  public static void start(Settings settings, StateRegistry state) {
    Duration length = settings.cluster().updateTrial();
    if (length.isZero() || settings.discovery().method() == Settings.Discovery.Method.LIST) {
      return;
    }
    Threads.start(
        "herald-update-trial",
        () -> {
          try {
            var account = ServiceAccountClient.ofPod(System.getenv());
            var pods =
                new SpeakerPods(
                    account, settings.node().namespace(), settings.discovery().podLabelSelector());
            new UpdateTrial(length).run(pods, settings.node().name(), state);
          } catch (IOException e) {
            log.debug("there is no update trial outside a pod", e);
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
        });
  }

  private void run(SpeakerPods pods, String node, StateRegistry state) throws InterruptedException {
    Optional<PodUpdate> update = Optional.empty();
    try {
      for (long second = 0; ; second++) {
        if (second % SECONDS_BETWEEN_LISTS == 0) {
          try {
            update = pods.update(node);
            if (update.isEmpty()) {
              return;
            }
          } catch (IOException e) {
            log.debug("cannot tell whether an update is in progress", e);
          }
        }
        if (update.isPresent()
            && !publish(update.get(), node, state, Duration.ofNanos(System.nanoTime()))) {
          return;
        }
        TimeUnit.SECONDS.sleep(1);
      }
    } finally {
      state.readiness(NAME, () -> "");
      state.problems(NAME, List::of);
    }
  }

  /**
   * Updates the readiness condition and the problems of the trial, and returns whether the pod has
   * to stay unready. The trial period starts again when a container of the pod restarts or another
   * readiness condition fails. Each of the first five restarts also adds the configured length to
   * the period, so that a pod that keeps crashing does not pass by luck.
   */
  boolean publish(PodUpdate update, String node, StateRegistry state, Duration now) {
    boolean works = Set.of(NAME).containsAll(state.notReady().keySet());
    if (!works || update.restarts() != restarts) {
      workingSince = Optional.empty();
      restarts = update.restarts();
    } else if (workingSince.isEmpty()) {
      workingSince = Optional.of(now);
    }
    Duration required = length.multipliedBy(1 + Math.min(restarts, MAX_EXTENSIONS));
    boolean passed =
        workingSince.filter(since -> now.minus(since).compareTo(required) >= 0).isPresent();
    Optional<Problem> problem = memoryProblem(update.memoryLimit(), node);
    String waiting =
        "the update continues when this speaker has worked for %d s"
            .formatted(required.toSeconds());
    String reason = problem.map(Problem::line).orElse(passed ? "" : waiting);
    state.readiness(NAME, () -> reason);
    state.problems(NAME, () -> problem.stream().toList());
    return !reason.isEmpty();
  }

  private static Optional<Problem> memoryProblem(String limit, String node) {
    Matcher quantity = QUANTITY.matcher(limit);
    if (!quantity.matches()
        || Double.parseDouble(quantity.group(1)) * UNITS.getOrDefault(quantity.group(2), 1.0)
            >= MIN_MEMORY_BYTES) {
      return Optional.empty();
    }
    return Optional.of(
        Problem.error(
            "InvalidSetting",
            node,
            "the update stops at this node, because its speaker has resources.limits.memory %s and needs about 200Mi"
                .formatted(limit),
            "raise the limit to 320Mi in the speakers' DaemonSet, or with the Helm value speaker.resources.limits.memory"));
  }
}
