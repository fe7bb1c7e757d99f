package io.herald.speaker.simulation;

import io.herald.health.deadnodes.KernelProber;
import io.herald.health.liveness.KubeletResult;
import io.herald.health.neighbor.LanHostProbes;
import io.herald.health.neighbor.NeighborPath;
import io.herald.health.neighbor.NodeIdentity;
import io.herald.health.probe.KubeletProbes;
import io.herald.health.probe.PendingProbe;
import io.herald.health.probe.TcpProbe;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.report.SpeakerReport;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The probes of one speaker for other kernels, for kubelets and for the LAN's router. */
final class SimulatedProbes implements KubeletProbes, LanHostProbes, KernelProber.Kernel {
  private static final IpAddress ROUTER = IpAddress.parse("192.168.1.1");
  private static final Duration ROUND_TRIP = Duration.ofMillis(1);

  // These are the timeouts of KubeletClient.
  private static final Duration CONNECT_TIMEOUT = Duration.ofMillis(400);
  private static final Duration TLS_TIMEOUT = Duration.ofSeconds(1);

  private final Speaker speaker;
  private final Machine machine;
  private final World world;

  SimulatedProbes(Speaker speaker) {
    this.speaker = speaker;
    machine = speaker.machine;
    world = machine.world;
  }

  <T> CompletionStage<T> resultAfter(Duration delay, T result) {
    CompletableFuture<T> stage = new CompletableFuture<>();
    after(delay, () -> stage.complete(result));
    return stage;
  }

  @Override
  public void after(Duration delay, Runnable action) {
    speaker.later(delay.toNanos(), action);
  }

  @Override
  public long nanoTime() {
    return world.now;
  }

  // ---- TCP

  private TcpProbe.Result speakerPortOf(Machine peer) {
    if (!world.connected(machine, peer)) {
      return TcpProbe.Result.NONE;
    }
    return peer.running ? TcpProbe.Result.ACCEPTED : TcpProbe.Result.REFUSED;
  }

  @Override
  public CompletionStage<TcpProbe.Result> connect(List<InetSocketAddress> ports, Duration timeout) {
    TcpProbe.Result result = speakerPortOf(world.machine(ports.get(0)));
    return resultAfter(result == TcpProbe.Result.NONE ? timeout : ROUND_TRIP, result);
  }

  PendingProbe startProbe(IpAddress host) {
    TcpProbe.Result result = speakerPortOf(world.machineAt(host.toString()));
    return () -> result;
  }

  // ---- kubelets

  @Override
  public CompletionStage<Boolean> listens(SpeakerReport node) {
    Machine peer = world.machine(node.node());
    boolean reached = world.connected(machine, peer);
    return resultAfter(
        reached ? ROUND_TRIP : CONNECT_TIMEOUT,
        reached && peer.hasBooted() && world.bug != Bug.KUBELETS_ARE_NOT_ASKED);
  }

  @Override
  public CompletionStage<KubeletResult> probe(SpeakerReport node) {
    return probeKubelet(node.memberId().host());
  }

  CompletionStage<KubeletResult> probeKubelet(String host) {
    Machine peer = world.machineAt(host);
    if (!world.connected(machine, peer)) {
      return resultAfter(TLS_TIMEOUT, KubeletResult.UNREACHABLE);
    }
    if (!peer.running && !peer.hasBooted()) {
      return resultAfter(ROUND_TRIP, KubeletResult.STOPPED);
    }
    CompletableFuture<KubeletResult> result = new CompletableFuture<>();
    awaitHandshake(peer, world.now + TLS_TIMEOUT.toNanos(), result);
    return result;
  }

  /** Completes the handshake as soon as the kubelet runs, which may be after a short hang. */
  private void awaitHandshake(
      Machine peer, long deadline, CompletableFuture<KubeletResult> result) {
    if (peer.runsProcesses() && !world.kubernetes.node(peer).kubeletHangs) {
      after(ROUND_TRIP, () -> result.complete(KubeletResult.ANSWERS));
    } else if (world.now >= deadline) {
      result.complete(KubeletResult.HANGS);
    } else {
      after(TLS_TIMEOUT.dividedBy(10), () -> awaitHandshake(peer, deadline, result));
    }
  }

  // ---- ARP

  @Override
  public List<Link> links() {
    return machine.links(machine.carrier);
  }

  @Override
  public List<NeighborPath> referencePaths(NodeIdentity silent, IpAddress self) {
    return links().stream()
        .filter(Link::carrier)
        .flatMap(link -> silent.pathTo(ROUTER, link).stream())
        .toList();
  }

  @Override
  public CompletionStage<Result> check(List<NeighborPath> paths, Duration timeout) {
    CompletableFuture<Result> result = new CompletableFuture<>();
    ask(paths, timeout.dividedBy(3), 3, result);
    return result;
  }

  private void ask(
      List<NeighborPath> paths, Duration wait, int attempts, CompletableFuture<Result> result) {
    if (paths.isEmpty() || attempts == 0) {
      result.complete(Result.SILENT);
    } else if (paths.stream().anyMatch(path -> answers(path.target(0)))) {
      after(ROUND_TRIP, () -> result.complete(Result.ANSWERED));
    } else {
      after(wait, () -> ask(paths, wait, attempts - 1, result));
    }
  }

  private boolean answers(IpAddress host) {
    return host.equals(ROUTER)
        ? world.reachesClients(machine)
        : world.machines.stream()
            .anyMatch(peer -> peer.lanAddress.equals(host) && world.share(machine, peer));
  }
}
