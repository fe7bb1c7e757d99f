package io.herald.health.deadnodes;

import io.herald.health.deadnodes.verdict.SilentNode;
import io.herald.health.liveness.KubeletResult;
import io.herald.health.neighbor.LanHostProbes;
import io.herald.health.neighbor.LanHostProbes.Result;
import io.herald.health.neighbor.NeighborPath;
import io.herald.health.neighbor.NodeIdentity;
import io.herald.health.probe.TcpProbe;
import io.herald.model.net.IpAddress;
import io.herald.model.report.SpeakerReport;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Probes whether a silent node's kernel is alive. The kernel is alive if it accepts or refuses a
 * TCP connection to the speaker's or the kubelet's port. It is also alive if one of the node's own
 * MAC addresses answers ARP or NDP, which a firewall does not block. TCP is tried first, because
 * switches limit the rate of ARP replies that the node may send.
 */
public class KernelProber {
  /**
   * The timeout of the quick probe that precedes a vote. It can be short because, if only the
   * speaker has crashed, the node's kernel refuses the connection at once.
   */
  private static final Duration QUICK_TIMEOUT = Duration.ofMillis(50);

  private static final Duration TIMEOUT = Duration.ofMillis(250);

  /**
   * How long a node is not probed again after it has answered an ARP or NDP probe, for each speaker
   * in the cluster. The node counts as alive during that pause. Multiplying by the number of
   * speakers means that the node sends about one reply in this time, whatever the cluster's size.
   */
  private static final Duration COOLDOWN_PER_NODE = Duration.ofMillis(500);

  /** The TCP connections and the clock of a prober. No method blocks. */
  public interface Kernel {
    /** Connects to several ports at once, until one accepts or refuses or the timeout expires. */
    CompletionStage<TcpProbe.Result> connect(List<InetSocketAddress> ports, Duration timeout);

    void after(Duration delay, Runnable action);

    long nanoTime();
  }

  private final InetSocketAddress local;
  private final Kernel kernel;
  private final LanHostProbes lan;
  private final Function<String, CompletionStage<KubeletResult>> kubelets;
  private final Supplier<Collection<SpeakerReport>> reports;
  private final Map<String, Long> cooldownUntil = new ConcurrentHashMap<>();

  /**
   * Creates a prober.
   *
   * @param local this node's address, with the port on which the speakers communicate
   */
  public KernelProber(
      InetSocketAddress local,
      Kernel kernel,
      LanHostProbes lan,
      Function<String, CompletionStage<KubeletResult>> kubelets,
      Supplier<Collection<SpeakerReport>> reports) {
    this.reports = reports;
    this.local = local;
    this.kernel = kernel;
    this.lan = lan;
    this.kubelets = kubelets;
  }

  /**
   * Returns whether the node's kernel answers TCP or, failing that, ARP or NDP. Each of the two
   * probes waits for {@link #QUICK_TIMEOUT}.
   */
  CompletionStage<Boolean> respondsQuickly(SilentNode node) {
    return connect(node, QUICK_TIMEOUT)
        .thenCompose(
            alive ->
                alive
                    ? CompletableFuture.completedStage(true)
                    : probeLan(node, QUICK_TIMEOUT).thenApply(Result.ANSWERED::equals));
  }

  /**
   * Probes the node's kernel for a vote, for up to {@link #TIMEOUT}. The probe starts with TCP, and
   * adds ARP or NDP if there is no answer after {@link #QUICK_TIMEOUT}.
   */
  CompletionStage<Result> probe(SilentNode node) {
    CompletionStage<Boolean> byTcp = connect(node, TIMEOUT);
    CompletableFuture<Boolean> quickly = byTcp.toCompletableFuture().copy();
    kernel.after(QUICK_TIMEOUT, () -> quickly.complete(false));
    CompletionStage<Result> byLan =
        quickly.thenCompose(
            alive ->
                alive
                    ? CompletableFuture.completedStage(Result.ANSWERED)
                    : probeLan(node, TIMEOUT.minus(QUICK_TIMEOUT)));
    return any(byTcp, byLan.thenApply(Result.ANSWERED::equals))
        .thenCompose(alive -> alive ? CompletableFuture.completedStage(Result.ANSWERED) : byLan);
  }

  /** Returns whether the node's kubelet responds to a TLS handshake. */
  CompletionStage<Boolean> kubeletResponds(SilentNode node) {
    return kubelets.apply(node.host()).thenApply(KubeletResult.ANSWERS::equals);
  }

  /**
   * Returns whether another host, preferably the router, answers ARP or NDP on the network that
   * leads to the silent node. An answer shows that this node is not the one that is cut off.
   */
  CompletionStage<Boolean> otherHostResponds(SilentNode node) {
    List<NeighborPath> paths =
        lan.referencePaths(
            NodeIdentity.of(node.host(), node.links(), reports.get()),
            IpAddress.of(local.getAddress()));
    return lan.check(paths, TIMEOUT).thenApply(Result.ANSWERED::equals);
  }

  private CompletionStage<Boolean> connect(SilentNode node, Duration timeout) {
    String host = node.host();
    List<InetSocketAddress> ports =
        List.of(
            new InetSocketAddress(host, local.getPort()),
            new InetSocketAddress(host, TcpProbe.KUBELET_PORT));
    return kernel
        .connect(ports, timeout)
        .handle(
            (result, failure) -> {
              if (failure != null) {
                // Report the node as alive if no local socket can be opened. A probe that was never
                // sent
                // must not help to declare a node dead.
                return true;
              }
              if (result != TcpProbe.Result.NONE) {
                cooldownUntil.remove(node.node());
              }
              return result != TcpProbe.Result.NONE;
            });
  }

  /**
   * Probes the node's own interfaces by ARP or NDP. A node that has answered such a probe recently
   * counts as answering, and is not probed again.
   */
  private CompletionStage<Result> probeLan(SilentNode node, Duration timeout) {
    long now = kernel.nanoTime();
    cooldownUntil.values().removeIf(end -> now - end >= 0);
    if (cooldownUntil.containsKey(node.node())) {
      return CompletableFuture.completedStage(Result.ANSWERED);
    }
    Collection<SpeakerReport> all = reports.get();
    return lan.check(NodeIdentity.of(node.host(), node.links(), all).paths(lan.links()), timeout)
        .thenApply(
            result -> {
              if (result == Result.ANSWERED) {
                cooldownUntil.put(
                    node.node(), now + COOLDOWN_PER_NODE.multipliedBy(all.size()).toNanos());
              }
              return result;
            });
  }

  /** Completes with true at the first answer, or with false when all probes have timed out. */
  private static CompletionStage<Boolean> any(
      CompletionStage<Boolean> one, CompletionStage<Boolean> other) {
    CompletableFuture<Boolean> found = new CompletableFuture<>();
    Consumer<Boolean> record =
        yes -> {
          if (yes) {
            found.complete(true);
          }
        };
    one.thenAccept(record)
        .runAfterBoth(other.thenAccept(record), () -> {})
        .whenComplete((all, failure) -> found.complete(false));
    return found;
  }
}
