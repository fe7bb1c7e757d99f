package io.herald.cluster.trouble;

import io.herald.kubernetes.client.Selection;
import io.herald.lab.ClusterApi;
import io.herald.lab.network.LabException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Runs steps on a cluster, and checks the cluster after each one. The caller owns the cluster. Not
 * thread-safe.
 */
final class Trial implements AutoCloseable {
  private static final Duration BETWEEN_LOOKS = Duration.ofSeconds(5);

  private final Bound bound;
  private final ClusterApi api;
  private final Ledger ledger = new Ledger();
  private final Troublemaker troublemaker;
  private final Look look;
  private final AutoCloseable watch;

  /**
   * The outcome of a step.
   *
   * @param recovery the time from the end of the last fault until the check from which the cluster
   *     stayed healthy
   * @param broken violations that must never occur, and problems that remained at the time limit
   * @param last the last problems before the cluster was healthy
   * @param impossible the actions that could not be performed
   */
  record Outcome(
      Duration recovery, List<String> broken, List<String> last, List<String> impossible) {}

  /**
   * Creates the first Services.
   *
   * @param limit how soon after the last fault the cluster must be healthy
   */
  Trial(TroubledCluster cluster, Duration limit, String earlierImage) {
    bound = new Bound(limit, cluster.catchingUp());
    api = ClusterApi.open(Optional.of(cluster.kubeconfig()));
    var owners = new Owners(cluster, ledger);
    troublemaker = new Troublemaker(cluster, owners, earlierImage);
    look = new Look(cluster, api, ledger);
    watch =
        api.watch(
            Look.SERVICES,
            Selection.ALL,
            (change, service) -> {
              if (!change.equals("DELETED")) {
                ledger.see(Look.name(service), Look.addresses(service));
              }
            });
    owners.begin();
  }

  /** Waits until the cluster is healthy for the first time. */
  Outcome begin() {
    return recover(Duration.ofMinutes(4), Duration.ZERO, List.of());
  }

  /** Returns the current problems, which may be transient. */
  List<String> wrongs() {
    return look.wrongs();
  }

  Outcome play(Step step) {
    var impossible = new ArrayList<String>();
    var check = failoverCheck(step, impossible);
    try (var onePod = connectToOnePod(step, impossible)) {
      carryOut(step, check, impossible);
      var outcome = recover(bound.after(step, System.nanoTime()), step.calm(), impossible);
      return onePod == null || !outcome.broken().isEmpty()
          ? outcome
          : new Outcome(outcome.recovery(), onePod.broken(), outcome.last(), impossible);
    }
  }

  private @Nullable OnePodConnections connectToOnePod(Step step, List<String> impossible) {
    try {
      return look.cluster().hasOnePod() ? new OnePodConnections(look, step) : null;
    } catch (LabException e) {
      impossible.add("the connections to the application with one pod: " + e.getMessage());
      return null;
    }
  }

  private void carryOut(Step step, Runnable check, List<String> impossible) {
    try (var held = StepConnections.open(look, step)) {
      Runnable meanwhile =
          step.leavesNoConnectionHanging() ? () -> complain(held.hanging(step)) : check;
      impossible.addAll(troublemaker.carryOut(step, meanwhile));
      complain(held.broken(step));
    }
  }

  private void complain(List<String> violations) {
    violations.forEach(violation -> ledger.complain("during the step,", violation));
  }

  /** Returns the check to run while the step's fault lasts. */
  private Runnable failoverCheck(Step step, List<String> impossible) {
    if (step.failedNode().isPresent()) {
      try {
        var node = look.cluster().nodes().get(step.failedNode().getAsInt());
        var failover = Failover.before(look, node);
        return () -> failover.await(bound.failover(System.nanoTime()));
      } catch (LabException e) {
        impossible.add("the check of the failover: " + e.getMessage());
      }
    }
    return () -> {};
  }

  private Outcome recover(Duration waitTimeout, Duration calm, List<String> impossible) {
    long since = System.nanoTime();
    List<String> last = List.of();
    Duration wellSince = null;
    while (true) {
      // Checking a busy cluster takes time.
      var passed = Duration.ofNanos(System.nanoTime() - since);
      var wrongs = look.wrongs();
      var broken = new ArrayList<>(ledger.takeBroken());
      broken.addAll(look.lostNodeAddresses());
      broken.addAll(look.passDifferences());
      boolean late = passed.compareTo(waitTimeout) > 0;
      if (late) {
        broken.addAll(wrongs);
      }
      if (!broken.isEmpty()) {
        return new Outcome(passed, broken, last, impossible);
      }
      if (!wrongs.isEmpty()) {
        last = wrongs;
        wellSince = null;
        continue;
      }
      wellSince = wellSince == null ? passed : wellSince;
      if (passed.compareTo(calm) >= 0) {
        return new Outcome(wellSince, broken, last, impossible);
      }
      LockSupport.parkNanos(BETWEEN_LOOKS.toNanos());
    }
  }

  @Override
  public void close() throws Exception {
    watch.close();
    api.close();
  }
}
