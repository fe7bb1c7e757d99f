package io.herald.announcer.neighbor;

import io.herald.health.neighbor.LanProbes.Result;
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
 * Runs one-time checks of whether a host answers on any of the given paths. {@link #start} and
 * {@link #pump} must be called on one thread; replies may arrive on any.
 */
public final class NeighborChecks {

  private static final int MAX_PROBES = 3;

  /** More ARP paths than this would not fit into the budget. */
  private static final int MAX_ARP_PATHS = 3;

  /** Unanswered probes that were sent this long before a check count as its own. */
  private static final long LOOK_BACK = Duration.ofMillis(300).toNanos();

  private record Check(
      List<NeighborPath> paths, long start, long end, CompletableFuture<Result> result) {}

  private record Wanted(NeighborPath path, int attempt) {}

  private final ProbeBudget budget;
  private final BiConsumer<String, EthernetFrame> send;
  private final List<Check> running = new CopyOnWriteArrayList<>();

  /** {@code send} sends a frame on the interface with the given name. */
  public NeighborChecks(ProbeBudget budget, BiConsumer<String, EthernetFrame> send) {
    this.budget = budget;
    this.send = send;
  }

  /** Starts a check, which completes {@code result} at the first answer or after the timeout. */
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

  /** Sends the probes that are due. Returns when to call again, or {@link Long#MAX_VALUE}. */
  public long pump(long now) {
    running.stream().filter(check -> now - check.end() >= 0).forEach(check -> end(check, now));
    running.removeIf(check -> check.result().isDone());
    List<Wanted> wanted = new ArrayList<>();
    long next = Long.MAX_VALUE;
    for (Check check : running) {
      next = Math.min(next, check.end());
      // The last probe needs time for its reply.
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
    // Every path gets its first probe before any gets a second.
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

  /** Ends every check without a result. */
  public void close() {
    running.forEach(check -> check.result().complete(Result.NOT_PROBED));
  }
}
