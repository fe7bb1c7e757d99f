package io.herald.bootstrap.deadnodes;

import io.herald.actors.net.IpAddress;
import io.herald.announcer.hello.PendingProbe;
import io.herald.announcer.hello.TcpProbe;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * One round of probes of nodes without a speaker. Nothing blocks: the results stay in the kernel
 * until the next round, so a busy speaker cannot miss one. Not thread-safe.
 */
final class Heartbeats {
  private final Function<IpAddress, PendingProbe> prober;
  private final Map<String, PendingProbe> pending = new HashMap<>();

  Heartbeats(Function<IpAddress, PendingProbe> prober) {
    this.prober = prober;
  }

  /** Probes the mesh port, which such a node refuses. A kubelet would log probes of its port. */
  static Heartbeats toPort(int port) {
    return new Heartbeats(
        address -> TcpProbe.start(new InetSocketAddress(address.toInetAddress(), port)));
  }

  void start(Map<String, IpAddress> nodes) {
    nodes.forEach((name, address) -> pending.put(name, prober.apply(address)));
  }

  /** Ends the round, and reports for each node whether it responded. */
  void finish(BiConsumer<String, Boolean> results) {
    pending.forEach((name, probe) -> results.accept(name, probe.result() != TcpProbe.Result.NONE));
    close();
  }

  void close() {
    pending.values().forEach(PendingProbe::close);
    pending.clear();
  }
}
