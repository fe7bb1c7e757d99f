package io.herald.speaker.events;

import io.herald.model.noderules.SilentPod;
import io.herald.model.state.NodeProblems;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Publishes a Kubernetes event when this node stops sending new connections to a ready pod, because
 * that pod does not answer them. At most one event is published per {@link #MIN_INTERVAL}, because
 * a tenant's pods could otherwise cause a flood of events. Not thread-safe.
 */
public final class SilentPodEvents implements Consumer<List<SilentPod>> {

  static final Duration MIN_INTERVAL = Duration.ofMinutes(1);

  private final String node;
  private final Consumer<String> publish;
  private final LongSupplier clock;
  private List<SilentPod> previous = List.of();
  private long publishedAt;

  /** Creates an instance that passes the message of each event to {@code publish}. */
  public SilentPodEvents(String node, Consumer<String> publish, LongSupplier clock) {
    this.node = node;
    this.publish = publish;
    this.clock = clock;
    publishedAt = clock.getAsLong() - MIN_INTERVAL.toNanos();
  }

  @Override
  public void accept(List<SilentPod> pods) {
    if (!previous.containsAll(pods) && clock.getAsLong() - publishedAt >= MIN_INTERVAL.toNanos()) {
      publishedAt = clock.getAsLong();
      NodeProblems.ofSilentPods(node, pods).forEach(problem -> publish.accept(problem.line()));
    }
    previous = pods;
  }
}
