package io.herald.cluster.spread;

import io.herald.cluster.RealCluster;
import io.herald.cluster.spread.Results.Value;
import io.herald.lab.probe.Client;
import io.herald.lab.probe.Client.RunningProbe;
import io.herald.lab.probe.ProbeResult;
import io.herald.lab.probe.ProbeSpec;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A steady stream of HTTP requests to each target, each on a new connection. */
final class NewConnections implements AutoCloseable {
  private static final int INTERVAL_MILLIS = 50;

  /** Less than the time after which TCP retransmits a SYN, which would hide its loss. */
  private static final int TIMEOUT_MILLIS = 950;

  private final Map<Target, RunningProbe> probes = new HashMap<>();

  NewConnections(RealCluster cluster, List<Target> targets) {
    this(cluster.client(), targets);
  }

  NewConnections(Client client, List<Target> targets) {
    for (var target : targets) {
      probes.put(
          target,
          client.start(
              ProbeSpec.tcp(target.address(), Target.WEB_PORT)
                  .every(INTERVAL_MILLIS)
                  .timeout(TIMEOUT_MILLIS)));
    }
  }

  Map<Target, ProbeResult> stop() {
    return Threads.forEach(probes.keySet(), target -> probes.get(target).stop());
  }

  /** The seconds from a fault to the start of the last request that failed. */
  static Value outage(ProbeResult result, long fault, int maxSeconds) {
    double seconds = result.lost() == 0 ? 0 : Math.max(0, (result.lastLost() - fault) / 1e9);
    return Value.of(seconds <= maxSeconds, "%.2f", seconds);
  }

  @Override
  public void close() {
    stop();
  }
}
