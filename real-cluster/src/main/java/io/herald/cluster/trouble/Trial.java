package io.herald.cluster.trouble;

import io.herald.kubernetes.client.Selection;
import io.herald.lab.ClusterApi;
import io.herald.lab.network.LabException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/**
 * Plays steps on a cluster, and looks at it after each. The cluster is the caller's. Not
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
   * What came of a step.
   *
   * @param recovery from the end of the last trouble until the look since which all was well
   * @param broken what should never have been, or still was when the limit was over
   * @param last what was wrong last before all was well
   * @param impossible what could not be done
   */
  record Outcome(
      Duration recovery, List<String> broken, List<String> last, List<String> impossible) {}

  /**
   * Brings the first Services up.
   *
   * @param limit how long after the last trouble all must be well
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

  /** Waits until all is well for the first time. */
  Outcome begin() {
    return recover(Duration.ofMinutes(4), Duration.ZERO, List.of());
  }

  /** What is wrong at this moment, though it may not be for long. */
  List<String> wrongs() {
    return look.wrongs();
  }

  Outcome play(Step step) {
    var impossible = new ArrayList<String>();
    var check = failoverCheck(step, impossible);
    try (var held = SpreadConnections.open(look)) {
      impossible.addAll(troublemaker.carryOut(step, check));
      held.broken(step).forEach(what -> ledger.complain(Owners.SPREAD, what));
    }
    return recover(bound.after(step, System.nanoTime()), step.calm(), impossible);
  }

  /** Returns what is to be checked while the step's trouble lasts. */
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
      // A look at a busy cluster takes its time.
      var passed = Duration.ofNanos(System.nanoTime() - since);
      var wrongs = look.wrongs();
      var broken = new ArrayList<>(ledger.takeBroken());
      broken.addAll(look.lostNodeAddresses());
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
