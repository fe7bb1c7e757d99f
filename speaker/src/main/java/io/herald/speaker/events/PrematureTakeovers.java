package io.herald.speaker.events;

import io.herald.actors.replication.ClusterState;
import io.herald.announcer.AnnouncerListener;
import io.herald.health.liveness.TakeoverTiming;
import io.herald.model.net.IpAddress;
import io.herald.model.nodes.Outage;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.LinkSelection;
import io.herald.model.problem.Fix;
import io.herald.model.problem.Problem;
import io.herald.model.problem.ProblemCode;
import io.herald.model.sessions.MoveEffects;
import io.herald.model.sessions.TakeoverHarm;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Detects takeovers that did more harm than good: this node took over an address, which reset its
 * open connections, and the previous owner was back within {@link #WINDOW}. Each case is counted,
 * published as an event and listed as a problem, so that the operator can remove the takeover delay
 * that has caused it. By default such a takeover waits, and nothing is reported. Thread-safe.
 */
public final class PrematureTakeovers implements AnnouncerListener {

  /**
   * A takeover counts as premature if the previous owner returns within this time, because its TCP
   * connections would have survived such a short outage.
   */
  static final Duration WINDOW = Duration.ofSeconds(10);

  /**
   * How long a premature takeover stays in the list of problems. If a nightly backup pauses a node
   * and causes one, the operator should still see it in the morning.
   */
  private static final Duration LISTED_FOR = Duration.ofDays(1);

  private record Report(Problem problem, long at) {}

  private record Takeover(IpAddress address, long at) {}

  private final ClusterState cluster;
  private final boolean takesOverEarly;
  private final String self;
  private final Consumer<String> warn;
  private final LongSupplier nanoTime;
  private final Map<String, Takeover> byFormerOwner = new HashMap<>();
  private final Map<String, Report> recent = new HashMap<>();
  private long count;

  /**
   * Creates a detector that has seen no takeover yet.
   *
   * @param timing decides whether a takeover can cut connections before a failure is proven
   * @param warn publishes a Kubernetes event with the given message
   */
  public PrematureTakeovers(
      String self,
      ClusterState cluster,
      TakeoverTiming timing,
      Consumer<String> warn,
      LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.cluster = cluster;
    takesOverEarly = timing.proof().isZero() && timing.delay().compareTo(Outage.DEFAULT_PROOF) < 0;
    this.self = self;
    this.warn = warn;
  }

  @Override
  public void tookOver(IpAddress address) {
    cluster
        .plan()
        .assignment(address)
        .filter(planned -> takesOverEarly && endsSessions(planned))
        .flatMap(Assignment::lastOwner)
        .ifPresent(owner -> record(owner, new Takeover(address, nanoTime.getAsLong())));
  }

  private boolean endsSessions(Assignment planned) {
    Candidate standby = planned.candidate(self).orElse(new Candidate(self, LinkSelection.ALL));
    return planned
        .lastOwner()
        .map(
            owner ->
                MoveEffects.ofTakeover(
                    planned, owner, standby, cluster.speakers(), cluster.nodes()))
        .filter(TakeoverHarm::endsSessions)
        .isPresent();
  }

  private synchronized void record(String owner, Takeover takeover) {
    byFormerOwner.put(owner, takeover);
  }

  @Override
  public synchronized void nodeReturned(String node) {
    long now = nanoTime.getAsLong();
    Takeover last = byFormerOwner.remove(node);
    if (last != null && now - last.at() < WINDOW.toNanos()) {
      count++;
      Problem problem =
          Problem.warning(
              ProblemCode.PREMATURE_TAKEOVER,
              node,
              "%s was back %d ms after another node took over %s, which reset the open connections"
                  .formatted(node, Duration.ofNanos(now - last.at()).toMillis(), last.address()),
              Fix.edit(
                  "remove the setting HERALD_LIVENESS_TAKEOVER_DELAY, so that takeovers wait where they would cut connections"));
      recent.put(node, new Report(problem, now));
      warn.accept(problem.line());
    }
  }

  public synchronized List<Problem> problems() {
    recent.values().removeIf(report -> nanoTime.getAsLong() - report.at() > LISTED_FOR.toNanos());
    return recent.values().stream().map(Report::problem).toList();
  }

  public synchronized long count() {
    return count;
  }
}
