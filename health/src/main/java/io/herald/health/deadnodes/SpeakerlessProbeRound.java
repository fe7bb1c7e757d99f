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
 * Sends TCP probes to the nodes that run no speaker, one round at a time. No method blocks: the
 * results stay in the kernel until the round is finished, so a busy speaker cannot miss one. Not
 * thread-safe.
 */
public final class SpeakerlessProbeRound {
  /**
   * The number of rounds for which a node is not probed after it has accepted a connection on the
   * speakers' port. Such a node has a speaker that is about to join, and each connection would cost
   * that speaker CPU time.
   */
  private static final int SKIPPED_ROUNDS = 12;

  private final Function<IpAddress, PendingProbe> prober;
  private final Map<String, PendingProbe> pending = new HashMap<>();
  private final Map<String, Integer> roundsToSkip = new HashMap<>();

  public SpeakerlessProbeRound(Function<IpAddress, PendingProbe> prober) {
    this.prober = prober;
  }

  /**
   * Creates an instance that probes {@code port}, the port on which speakers communicate. A live
   * node without a speaker refuses the connection, which counts as an answer. The kubelet's port is
   * not used, because the kubelet would log each probe.
   */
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

  /**
   * Ends the current round of probes, and passes each probed node's name to {@code results}, with
   * whether the node accepted or refused the connection.
   */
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
