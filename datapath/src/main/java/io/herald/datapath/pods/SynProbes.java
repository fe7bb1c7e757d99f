package io.herald.datapath.pods;

import io.herald.datapath.pods.ledger.ProbeReply;
import io.herald.model.net.Flow;
import io.herald.model.net.IpAddress;
import io.herald.model.net.TcpConnection;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * Sends TCP SYNs to pods, and reads their replies from conntrack. It never blocks, and never
 * completes a connection. Not thread-safe.
 *
 * @param <K> the caller's name for a probed pod
 */
final class SynProbes<K> {

  /** How long a pod has to answer a SYN before that counts as missed. */
  static final Duration TIMEOUT = Duration.ofMillis(400);

  private record Pending<K>(K key, TcpConnection syn, Optional<TcpConnection> ack, long sentAt) {
    Stream<TcpConnection> connections() {
      return Stream.concat(Stream.of(syn), ack.stream());
    }
  }

  private final PodKernel kernel;
  private final BiConsumer<K, ProbeReply> results;
  private final List<Pending<K>> pending = new ArrayList<>();

  SynProbes(PodKernel kernel, BiConsumer<K, ProbeReply> results) {
    this.kernel = kernel;
    this.results = results;
  }

  /** Sends a probe. If the kernel does not send it, it is reported as unanswered at once. */
  void send(K key, IpAddress pod, int port) {
    send(key, pod, port, false);
  }

  /**
   * Sends a probe that also has a bare ACK. A kernel drops the SYN while the server's accept queue
   * is full, but still resets the ACK, which is reported as a refusal. No ACK is sent if conntrack
   * would not track it, because the missing entry would look like that reset.
   */
  void sendWithAck(K key, IpAddress pod, int port) {
    send(key, pod, port, kernel.tracksWithoutSyn());
  }

  private void send(K key, IpAddress pod, int port, boolean withAck) {
    kernel
        .send(pod, port, false)
        .ifPresentOrElse(
            syn -> {
              Optional<TcpConnection> ack =
                  withAck ? kernel.send(pod, port, true) : Optional.empty();
              pending.add(new Pending<>(key, syn, ack, kernel.now()));
            },
            () -> results.accept(key, ProbeReply.NONE));
  }

  /**
   * Reports the probes that have been answered or have timed out, and deletes their conntrack
   * entries. A probe without an entry was refused, because the kernel deletes the entry then. If
   * conntrack cannot be read, the pending probes are forgotten.
   */
  void collect() throws IOException {
    long now = kernel.now();
    List<Pending<K>> probes = List.copyOf(pending);
    pending.clear();
    Map<TcpConnection, Flow> flows =
        kernel.find(probes.stream().flatMap(Pending::connections).toList());
    List<TcpConnection> finished = new ArrayList<>();
    for (Pending<K> probe : probes) {
      ProbeReply reply = reply(probe, flows);
      if (reply == ProbeReply.NONE && now - probe.sentAt() < TIMEOUT.toNanos()) {
        pending.add(probe);
      } else {
        results.accept(probe.key(), reply);
        probe.connections().forEach(finished::add);
      }
    }
    kernel.delete(finished);
  }

  private static ProbeReply reply(Pending<?> probe, Map<TcpConnection, Flow> flows) {
    Flow syn = flows.get(probe.syn());
    if (syn != null && syn.answered()) {
      return ProbeReply.ACCEPTED;
    }
    return probe.connections().allMatch(flows::containsKey) ? ProbeReply.NONE : ProbeReply.REFUSED;
  }
}
