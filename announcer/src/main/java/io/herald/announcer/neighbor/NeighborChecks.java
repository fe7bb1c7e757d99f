package io.herald.announcer.neighbor;

import io.herald.health.neighbor.LanHostProbes.Result;
import io.herald.health.neighbor.NeighborPath;
import io.herald.health.neighbor.NeighborReply;
import io.herald.packets.frame.EthernetFrame;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;

/**
 * Checks on request whether another host, such as a node that may be dead, still answers ARP or
 * NDP. A check sends up to three probes on each path, which is a pair of a local interface and an
 * interface of that host, and succeeds at the first reply on any path.
 *
 * <p>{@link #start} and {@link #pump} must be called on the same thread. Replies may arrive on any
 * thread.
 */
public final class NeighborChecks {

  private static final int MAX_PROBES = 3;

  /**
   * The largest number of interface pairs that one check probes by ARP. Probes for more would not
   * fit into the five ARP packets a second that {@link ProbeBudget} allows. NDP probes have no such
   * limit.
   */
  private static final int MAX_ARP_PATHS = 3;

  /**
   * The time before the start of a check in which unanswered probes to the same host, such as those
   * of a stand-in, count towards the check's three probes. That saves ARP packets.
   */
  private static final long LOOK_BACK = Duration.ofMillis(300).toNanos();

  private record Check(
      List<NeighborPath> paths, long start, long end, CompletableFuture<Result> result) {}

  private record Wanted(NeighborPath path, int attempt) {}

  private final ProbeBudget budget;
  private final BiConsumer<String, EthernetFrame> send;
  private final List<Check> running = new CopyOnWriteArrayList<>();

  /**
   * Creates an instance with no running checks. The function {@code send} sends a frame on the
   * interface with the given name.
   */
  public NeighborChecks(ProbeBudget budget, BiConsumer<String, EthernetFrame> send) {
    this.budget = budget;
    this.send = send;
  }

  /**
   * Starts to check whether a host answers ARP or NDP on any of these paths. The future {@code
   * result} is completed at the first reply, or else after the timeout. Without any path, the host
   * counts as silent at once.
   */
  public void start(
      List<NeighborPath> paths, Duration timeout, CompletableFuture<Result> result, long now) {
    List<NeighborPath> used =
        new ArrayList<>(paths.stream().filter(NeighborPath::isArp).limit(MAX_ARP_PATHS).toList());
    paths.stream().filter(path -> !path.isArp()).forEach(used::add);
    if (used.isEmpty()) {
      result.complete(Result.SILENT);
    } else {
      running.add(new Check(used, now, now + timeout.toNanos(), result));
    }
  }

  public void onReply(NeighborReply reply) {
    for (Check check : running) {
      if (check.paths().stream().anyMatch(path -> path.isAnsweredBy(reply))) {
        check.result().complete(Result.ANSWERED);
      }
    }
  }

  /**
   * Sends the probes that are due, and ends the checks that have timed out. Returns the time at
   * which to call this method again, or {@link Long#MAX_VALUE} if no check is running.
   */
  public long pump(long now) {
    running.stream().filter(check -> now - check.end() >= 0).forEach(check -> end(check, now));
    running.removeIf(check -> check.result().isDone());
    List<Wanted> wanted = new ArrayList<>();
    long next = Long.MAX_VALUE;
    for (Check check : running) {
      next = Math.min(next, check.end());
      // Send no more probes shortly before the check times out, because their replies might arrive
      // too late.
      if (check.end() - now >= ProbeBudget.REPLY_TIMEOUT / 2) {
        for (NeighborPath path : check.paths()) {
          long sent =
              budget.unanswered(path, now).stream()
                  .filter(at -> check.start() - at < LOOK_BACK)
                  .count();
          if (sent < MAX_PROBES) {
            wanted.add(new Wanted(path, (int) sent));
          }
        }
      }
    }
    // Sort by attempt, so that under the rate limit every path gets its first probe before any gets
    // a second.
    wanted.sort(Comparator.comparingInt(Wanted::attempt));
    for (Wanted probe : wanted) {
      next = Math.min(next, sendIfDue(probe, now));
    }
    return next;
  }

  private long sendIfDue(Wanted probe, long now) {
    NeighborPath path = probe.path();
    long due = budget.nextAt(path, false, now);
    for (long at : budget.unanswered(path, now)) {
      due = Math.max(due, at + ProbeBudget.REPLY_TIMEOUT);
    }
    if (due - now > 0) {
      return due;
    }
    budget.probed(path, now);
    send.accept(path.local().name(), NeighborFrames.request(path, probe.attempt()));
    return now + ProbeBudget.REPLY_TIMEOUT;
  }

  private void end(Check check, long now) {
    boolean probed =
        check.paths().stream()
            .filter(NeighborPath::sharesSubnet)
            .noneMatch(path -> budget.unanswered(path, now).isEmpty());
    check.result().complete(probed ? Result.SILENT : Result.NOT_PROBED);
  }

  /** Ends all running checks with the result {@code NOT_PROBED}. */
  public void close() {
    running.forEach(check -> check.result().complete(Result.NOT_PROBED));
  }
}
