package io.herald.datapath.pods;

import io.herald.datapath.kernel.Conntrack;
import io.herald.datapath.pods.ledger.ProbeReply;
import io.herald.model.net.Flow;
import io.herald.model.net.IpAddress;
import io.herald.model.net.TcpConnection;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * Sends TCP SYNs to pods, and reads their replies from conntrack. It never blocks, and never
 * completes a connection. Not thread-safe.
 *
 * @param <K> the caller's name for a probed pod
 */
final class SynProbes<K> {

  /** How long a pod has to answer a SYN before that counts as missed. */
  static final Duration TIMEOUT = Duration.ofMillis(400);

  private record Pending<K>(K key, TcpConnection connection, long sentAt) {}

  private final SynSender sender;
  private final BiConsumer<K, ProbeReply> results;
  private final List<Pending<K>> pending = new ArrayList<>();

  SynProbes(SynSender sender, BiConsumer<K, ProbeReply> results) {
    this.sender = sender;
    this.results = results;
  }

  /** Sends a probe. If the kernel does not send it, it is reported as unanswered at once. */
  void send(K key, IpAddress pod, int port) {
    sender
        .send(pod, port)
        .ifPresentOrElse(
            connection -> pending.add(new Pending<>(key, connection, System.nanoTime())),
            () -> results.accept(key, ProbeReply.NONE));
  }

  /**
   * Reports the probes that have been answered or have timed out, and deletes their conntrack
   * entries. A probe without an entry was refused, because the kernel deletes the entry then. If
   * conntrack cannot be read, the pending probes are forgotten.
   */
  void collect() throws IOException {
    long now = System.nanoTime();
    List<Pending<K>> probes = List.copyOf(pending);
    pending.clear();
    Map<TcpConnection, Flow> flows =
        Conntrack.find(probes.stream().map(Pending::connection).toList());
    List<TcpConnection> finished = new ArrayList<>();
    for (Pending<K> probe : probes) {
      Flow flow = flows.get(probe.connection());
      ProbeReply reply =
          flow == null
              ? ProbeReply.REFUSED
              : flow.answered() ? ProbeReply.ACCEPTED : ProbeReply.NONE;
      if (reply == ProbeReply.NONE && now - probe.sentAt() < TIMEOUT.toNanos()) {
        pending.add(probe);
      } else {
        results.accept(probe.key(), reply);
        finished.add(probe.connection());
      }
    }
    Conntrack.delete(finished);
  }
}
