package io.herald.speaker.simulation.week;

import io.herald.model.plan.Plan;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Runs the allocator on the oldest speaker. A new allocator inherits only the plan. */
final class Election {
  private final Cluster cluster;
  private final List<Host> byAge = new ArrayList<>();
  private Optional<Allocator> allocator = Optional.empty();
  private Plan published = Plan.EMPTY;
  private long term;

  Election(Cluster cluster) {
    this.cluster = cluster;
  }

  Optional<Allocator> allocator() {
    return allocator;
  }

  /** Returns the node of the allocator, which must be running. */
  Host leader() {
    return byAge.get(0);
  }

  /** Sends a plan to the speakers. Those that join the cluster later get it too. */
  void publish(Plan plan) {
    published = plan;
    byAge.forEach(host -> host.receive(plan));
  }

  Plan published() {
    return published;
  }

  void started(Host host) {
    byAge.add(host);
    if (byAge.size() == 1) {
      // The speaker starts a new cluster, which has only this speaker's plan and no reports from
      // earlier speakers.
      cluster.hosts.forEach(any -> any.presence = Host.Presence.UNKNOWN);
      published = host.plan;
      elect(true);
    }
  }

  void stopped(Host host) {
    boolean oldest = byAge.indexOf(host) == 0;
    byAge.remove(host);
    if (oldest) {
      allocator = Optional.empty();
      elect(false);
    }
  }

  private void elect(boolean founder) {
    long election = ++term;
    cluster.after(
        cluster.gossipLag * Cluster.MS + cluster.millis(100, 3000),
        () -> {
          if (term == election && !byAge.isEmpty()) {
            cluster.note(byAge.get(0).name, "starts the allocator");
            allocator = Optional.of(new Allocator(cluster, term, newestPlan(), founder));
            allocator.get().start();
          }
        });
  }

  private Plan newestPlan() {
    return byAge.stream()
        .map(host -> host.plan)
        .reduce((one, other) -> other.version().isAfter(one.version()) ? other : one)
        .orElseThrow();
  }
}
