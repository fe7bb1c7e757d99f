package io.herald.health.deadnodes;

import io.herald.health.probe.PendingProbe;
import io.herald.health.probe.TcpProbe;
import io.herald.model.net.IpAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * One round of probes of nodes without a speaker. Nothing blocks: the results stay in the kernel
 * until the next round, so a busy speaker cannot miss one. Not thread-safe.
 */
final class SpeakerlessProbeRound {
  /**
   * A node that accepts the connection has a speaker that is about to join. Each connection costs
   * that speaker CPU time, so it is left out of this many rounds.
   */
  private static final int SKIPPED_ROUNDS = 12;

  private final Function<IpAddress, PendingProbe> prober;
  private final Map<String, PendingProbe> pending = new HashMap<>();
  private final Map<String, Integer> roundsToSkip = new HashMap<>();

  SpeakerlessProbeRound(Function<IpAddress, PendingProbe> prober) {
    this.prober = prober;
  }

  /** Probes the mesh port, which such a node refuses. A kubelet would log probes of its port. */
  static SpeakerlessProbeRound toPort(int port) {
    return new SpeakerlessProbeRound(
        address -> TcpProbe.start(new InetSocketAddress(address.toInetAddress(), port)));
  }

  void start(Map<String, IpAddress> nodes) {
    nodes.forEach(
        (name, address) -> {
          if (!roundsToSkip.containsKey(name)) {
            pending.put(name, prober.apply(address));
          }
        });
    roundsToSkip.replaceAll((name, rounds) -> rounds - 1);
    roundsToSkip.values().removeIf(rounds -> rounds == 0);
  }

  /** Ends the round, and reports for each node whether it responded. */
  void finish(BiConsumer<String, Boolean> results) {
    pending.forEach(
        (name, probe) -> {
          TcpProbe.Result result = probe.result();
          if (result == TcpProbe.Result.ACCEPTED) {
            roundsToSkip.put(name, SKIPPED_ROUNDS);
          }
          results.accept(name, result != TcpProbe.Result.NONE);
        });
    close();
  }

  void close() {
    pending.values().forEach(PendingProbe::close);
    pending.clear();
  }
}
