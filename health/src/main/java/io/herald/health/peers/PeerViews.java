package io.herald.health.peers;

import io.herald.health.heartbeat.HeartbeatService;
import io.herald.health.heartbeat.PeerView;
import io.herald.model.problem.Problem;
import io.herald.model.problem.ProblemCode;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Supplies the status of all heartbeat peers for metrics and {@code /state}. The heartbeat
 * service's thread usually answers within a millisecond. If it does not answer within {@link
 * #QUERY_TIMEOUT_MILLIS}, the previous answer is returned. Thread-safe.
 */
public final class PeerViews implements Supplier<List<PeerView>> {
  private static final long QUERY_TIMEOUT_MILLIS = 100;
  private static final int MIN_LOSS_PERCENT = 3;

  private final HeartbeatService heartbeat;
  private volatile List<PeerView> lastViews = List.of();

  public PeerViews(HeartbeatService heartbeat) {
    this.heartbeat = heartbeat;
  }

  @Override
  public List<PeerView> get() {
    try {
      lastViews =
          heartbeat.peers().toCompletableFuture().get(QUERY_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    } catch (TimeoutException | ExecutionException e) {
      return lastViews;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return lastViews;
  }

  /**
   * Returns a warning for each peer from which at least {@link #MIN_LOSS_PERCENT} percent of the
   * heartbeats are lost.
   *
   * @param names maps a peer's IP address to its node name
   */
  public List<Problem> problems(String node, Function<String, String> names) {
    return get().stream()
        .filter(peer -> peer.lossPercent() >= MIN_LOSS_PERCENT)
        .map(
            peer ->
                Problem.warning(
                    ProblemCode.HEARTBEATS_LOST,
                    node,
                    "%d%% of the heartbeats from %s do not reach this node"
                        .formatted(
                            peer.lossPercent(),
                            names.apply(peer.peer().getAddress().getHostAddress())),
                    "check the cables and switch ports of both nodes, and whatever filters UDP %d between them; until that is repaired, run kubectl herald drain for the node with the bad link"
                        .formatted(peer.peer().getPort())))
        .toList();
  }
}
