package io.herald.datapath.pods.ledger;

import io.herald.model.net.IpAddress;
import io.herald.model.noderules.NodeRulesAddress;
import io.herald.model.snapshot.PodState;
import io.herald.model.spread.Ports;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Decides which unanswered conntrack entries a speaker deletes after it has started.
 *
 * <p>A node that has rebooted receives the retransmissions of old connections before its speaker
 * runs. kube-proxy does not translate them yet, or sends them to a pod that the reboot has ended.
 * Each retransmission then renews that entry, so the connection hangs. {@link DeadPodResets} does
 * not find it, because the new speaker has never seen that pod. Not thread-safe; times are those of
 * {@link System#nanoTime}.
 */
public final class StartupEntries {

  /** The shortest time between two searches, each of which reads the whole conntrack table. */
  static final Duration INTERVAL = Duration.ofSeconds(2);

  private OptionalLong startedAt = OptionalLong.empty();
  private long searchedAt;
  private List<NodeRulesAddress> searched = List.of();

  /**
   * Returns a test for the entries to delete now, or empty if no search is due. It selects those
   * that lead from a listed Service port to none of its pods. A search is due for the first table,
   * and for each different one until the kubelet must have reported which pods are gone.
   */
  public Optional<Predicate<Destination>> due(List<NodeRulesAddress> table, long now) {
    if (startedAt.isPresent()
        && (now - startedAt.getAsLong() > DeadPodResets.KUBELET_DELAY.toNanos()
            || now - searchedAt < INTERVAL.toNanos())) {
      return Optional.empty();
    }
    if (table.isEmpty() || table.equals(searched)) {
      return Optional.empty();
    }
    startedAt = OptionalLong.of(startedAt.orElse(now));
    searchedAt = now;
    searched = table;
    Map<HeldPorts.Port, Function<IpAddress, PodState>> states = new HashMap<>();
    for (NodeRulesAddress entry : table) {
      Function<IpAddress, PodState> ofAddress = entry.podStates();
      entry.ports().stream()
          .filter(port -> port.port().protocol().equals(Ports.TCP))
          .forEach(
              port ->
                  states.put(new HeldPorts.Port(entry.address(), port.port().port()), ofAddress));
    }
    return Optional.of(
        flow ->
            states
                    .getOrDefault(
                        new HeldPorts.Port(flow.address(), flow.port()), unused -> PodState.PRESENT)
                    .apply(flow.pod())
                == PodState.GONE);
  }
}
