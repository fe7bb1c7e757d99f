package io.herald.speaker.startup;

import io.herald.bootstrap.BootstrapSettings;
import io.herald.bootstrap.merge.ClusterView;
import io.herald.kubernetes.pods.PodList.Pod;
import io.herald.kubernetes.pods.PodUpdate;
import io.herald.kubernetes.pods.ServiceAccountClient;
import io.herald.kubernetes.pods.SpeakerPods;
import io.herald.model.json.Records;
import io.herald.model.problem.Fix;
import io.herald.model.problem.Problem;
import io.herald.model.problem.ProblemCode;
import io.herald.runtime.threads.Threads;
import io.herald.speaker.http.StateRegistry;
import io.herald.speaker.settings.Settings;
import io.herald.speaker.startup.TrialRecord.Parts;
import io.herald.view.SharedProblems;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps an updated speaker's pod unready until the speaker has worked for a trial period, 40 s by
 * default, so that a bad rolling update stops at the first node that it harms. The speaker
 * announces addresses as usual in the meantime. It works if it meets the other readiness
 * conditions, and has none of the {@link TrialFaults} that its revision causes. Once the earlier
 * pods of a revision are ready without a restart, its later speakers skip the trial period.
 *
 * <p>The DaemonSet's {@code minReadySeconds} is not used for this, because it would also delay a
 * first installation and every later node of an update. If the pods cannot be listed, there is no
 * trial, because readiness must not depend on the API server.
 */
public final class UpdateTrial {
  private static final Logger log = LoggerFactory.getLogger(UpdateTrial.class);

  private static final String NAME = "update";
  private static final int ROUND_MILLIS = 250;
  private static final int ROUNDS_BETWEEN_LISTS = 20;
  private static final int MAX_EXTENSIONS = 5;

  /** How often a speaker that has passed its trial brings its {@link TrialRecord} up to date. */
  private static final Duration RECORD_INTERVAL = Duration.ofSeconds(10);

  /**
   * How long a fault of an updated speaker may last before the update is reported as stopped. BGP
   * sessions need this time to come up.
   */
  private static final Duration FAULT_GRACE = Duration.ofSeconds(45);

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
  private Optional<Duration> faultySince = Optional.empty();

  UpdateTrial(Duration length) {
    this.length = length;
  }

  /**
   * Starts a thread that keeps this speaker's pod unready for a trial period during a rolling
   * update. The thread then keeps the speaker's {@link TrialRecord} up to date. There is no trial
   * if its length is set to 0, or if the speakers are found through a fixed list.
   */
  public static void start(
      Settings settings,
      StateRegistry state,
      ClusterView cluster,
      TrialChecks checks,
      TrialReplica replica) {
    Duration length = settings.updateTrial();
    if (length.isZero()
        || settings.discovery().method() == BootstrapSettings.Discovery.Method.LIST) {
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
            BooleanSupplier joined = () -> cluster.own().identity().isPresent();
            Optional<Pod> own =
                new UpdateTrial(length)
                    .run(pods, settings.node().name(), state, checks, replica, joined);
            if (own.isPresent()) {
              keepRecord(own.get(), checks, replica);
            }
          } catch (IOException e) {
            log.debug("there is no update trial outside a pod", e);
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
        });
  }

  private static void keepRecord(Pod pod, TrialChecks checks, TrialReplica replica)
      throws InterruptedException {
    while (true) {
      replica
          .own(pod)
          .ifPresent(own -> replica.write(own.with(Parts.of(checks.own())).thatPassed()));
      TimeUnit.MILLISECONDS.sleep(RECORD_INTERVAL.toMillis());
    }
  }

  /** Returns this speaker's pod when its trial has ended, or empty if it has no pod. */
  private Optional<Pod> run(
      SpeakerPods pods,
      String node,
      StateRegistry state,
      TrialChecks checks,
      TrialReplica replica,
      BooleanSupplier joined)
      throws InterruptedException {
    Optional<PodUpdate> update = Optional.empty();
    boolean listed = false;
    boolean checked = false;
    try {
      for (long round = 0; ; round++) {
        // Without earlier speakers, one list is enough. That spares the API server at every start.
        if (round % ROUNDS_BETWEEN_LISTS == 0 && update.filter(PodUpdate::isLast).isEmpty()) {
          checked = false;
          try {
            update = pods.list().update(node);
            listed = true;
            if (update.isEmpty()) {
              return Optional.empty();
            }
          } catch (IOException e) {
            listed = false;
            log.debug("cannot tell whether an update is in progress", e);
          }
        }
        if (update.isPresent()) {
          Optional<TrialRecord> own = replica.own(update.get().own());
          // The speaker counts as serving if it meets all other readiness conditions and has joined
          // a cluster, because some conditions are registered only then. It never does in the first
          // iteration, so that the pod is marked unready before any check can block.
          boolean serves =
              round > 0
                  && own.isPresent()
                  && joined.getAsBoolean()
                  && Set.of(NAME).containsAll(state.notReady().keySet());
          if (serves && !checked) {
            checks.refresh(update.get(), listed);
            checked = true;
          }
          TrialFaults faults = TrialFaults.NONE;
          if (serves) {
            faults = checks.faults(update.get(), own.orElseThrow().baseline());
            replica.write(own.orElseThrow().with(Parts.of(checks.own())));
          }
          if (!publish(update.get(), serves, faults, state, Duration.ofNanos(System.nanoTime()))) {
            return update.map(PodUpdate::own);
          }
        }
        TimeUnit.MILLISECONDS.sleep(ROUND_MILLIS);
      }
    } finally {
      state.readiness(NAME, () -> "");
      state.problems(NAME, List::of);
    }
  }

  /**
   * Returns whether an updated speaker's pod has to stay unready because it has not yet worked for
   * the trial period, and publishes the reason in {@code state}. The trial period starts again when
   * a container of the pod restarts or the speaker stops working. Each of the first five restarts
   * also adds the configured length to the period, so that a pod that keeps crashing does not pass
   * by luck.
   *
   * <p>A speaker skips the period if its revision already works on other nodes ({@link
   * PodUpdate#isProven}), or if no earlier speaker is left to protect. It still waits for its
   * {@link TrialFaults#awaited} parts, until they work or the period ends.
   *
   * @param serves whether the speaker meets the other readiness conditions
   */
  boolean publish(
      PodUpdate update, boolean serves, TrialFaults faults, StateRegistry state, Duration now) {
    boolean faulty = !faults.ofRevision().isEmpty();
    if (!serves || faulty || update.own().restarts() != restarts) {
      workingSince = Optional.empty();
      restarts = update.own().restarts();
    } else if (workingSince.isEmpty()) {
      workingSince = Optional.of(now);
    }
    faultySince = faulty ? faultySince.or(() -> Optional.of(now)) : Optional.empty();
    Duration required =
        (update.isProven() || update.isLast()) && faults.awaited().isEmpty()
            ? Duration.ZERO
            : length.multipliedBy(1 + Math.min(restarts, MAX_EXTENSIONS));

    String node = update.own().node();
    String cause =
        "these parts worked for the earlier speakers, but not for its new one: "
            + String.join(", ", Records.texts(faults.ofRevision()));
    Optional<Problem> problem =
        memoryProblem(update.own().memoryLimit(), node)
            .filter(unused -> !update.isLast())
            .or(
                () ->
                    Optional.of(
                            update.isLast()
                                ? stoppedAtLast(node, cause)
                                : SharedProblems.updateStopped(node, cause))
                        .filter(unused -> hasLasted(faultySince, FAULT_GRACE, now)));
    String waiting =
        faulty
            ? cause
            : required.isZero()
                ? "the speaker is starting"
                : "the update continues when this speaker has worked for %d s"
                    .formatted(required.toSeconds());
    String reason =
        problem.map(Problem::line).orElse(hasLasted(workingSince, required, now) ? "" : waiting);
    state.readiness(NAME, () -> reason);
    state.problems(NAME, () -> problem.stream().toList());
    return !reason.isEmpty();
  }

  private static boolean hasLasted(Optional<Duration> since, Duration time, Duration now) {
    return since.filter(start -> now.minus(start).compareTo(time) >= 0).isPresent();
  }

  /** {@code kubectl herald undo} copies an earlier speaker, and none is left at the last node. */
  private static Problem stoppedAtLast(String node, String cause) {
    return Problem.error(
        ProblemCode.UPDATE_STOPPED,
        node,
        "the update has stopped at this node, because " + cause,
        "correct the cause, or restore the previous version and settings (docs/upgrade.md)");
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
            ProblemCode.INVALID_SETTING,
            node,
            "the update stops at this node, because its speaker has resources.limits.memory %s and needs about 200Mi"
                .formatted(limit),
            Fix.RAISE_MEMORY_LIMIT));
  }
}
