package io.herald.speaker.simulation;

import io.herald.health.NodeChecks;
import io.herald.health.NodeChecksCore;
import io.herald.health.forwarding.ClientWatch;
import io.herald.health.forwarding.ProbeWire;
import io.herald.health.forwarding.ProxyAnswer;
import io.herald.health.probe.KubeProxyHealth.Answers;
import io.herald.model.net.IpFamily;
import io.herald.model.noderules.ClientAnswer;
import io.herald.model.plan.ProbeTarget;
import io.herald.model.problem.Problem;
import io.herald.model.report.CiliumAgent;
import io.herald.model.state.StateDocument.PodProbe;
import io.herald.speaker.adapters.OwnReport;
import io.herald.speaker.simulation.traffic.Kernel;
import io.herald.speaker.simulation.traffic.SimulatedNodeRules;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** Runs one speaker's real forwarding check against the simulated kernels and kube-proxies. */
final class SimulatedChecks implements NodeChecksCore.OwnNode, ProbeWire, NodeChecks.Listener {
  private static final Duration ROUND_TRIP = Duration.ofMillis(1);

  /** The timeout of {@code ServiceClient}. */
  private static final Duration CONNECT_TIMEOUT = Duration.ofMillis(300);

  final SimulatedInbox<NodeChecks.Command> inbox;

  private final Machine machine;
  private final World world;
  private final SimulatedHealth health;
  private final SimulatedProbes probes;
  private final NodeChecksCore core;
  private Consumer<Reply> replies = reply -> {};

  SimulatedChecks(Speaker speaker, SimulatedHealth health, SimulatedProbes probes) {
    this.health = health;
    this.probes = probes;
    machine = speaker.machine;
    world = machine.world;
    inbox = new SimulatedInbox<>(speaker, this::run);
    Duration proof = world.settings.liveness().takeover().proof();
    core =
        new NodeChecksCore(
            inbox, machine.name, this, this, proof, world.random, health::record, this);
  }

  private void run(NodeChecks.Command message) {
    core.handle(message);
  }

  private Kernel kernel() {
    return world.traffic.kernel(machine);
  }

  // ---- the wire

  @Override
  public void onReply(Consumer<Reply> listener) {
    replies = listener;
  }

  @Override
  public boolean send(Syn probe) {
    for (Machine peer : world.machines) {
      if (peer.mac.equals(probe.via()) && world.share(machine, peer) && !world.losesFrame()) {
        world
            .traffic
            .kernel(peer)
            .probe(probe)
            .filter(reply -> !world.losesFrame())
            .ifPresent(replies);
      }
    }
    return machine.carrier;
  }

  @Override
  public void cancel(Syn probe) {}

  // ---- the node

  @Override
  public CompletionStage<Answers> checkProxies() {
    boolean healthy = world.kubernetes.node(machine).proxy.isHealthy();
    ProxyAnswer answer = healthy ? ProxyAnswer.HEALTHY : ProxyAnswer.NONE;
    return probes.resultAfter(ROUND_TRIP, new Answers(answer, CiliumAgent.UNKNOWN));
  }

  @Override
  public List<ClientAnswer> clientAnswers() {
    return world.traffic.rules(machine).map(SimulatedNodeRules::answers).orElse(List.of());
  }

  @Override
  public List<ProbeTarget> failingPorts() {
    return world.traffic.rules(machine).map(SimulatedNodeRules::failingPorts).orElse(List.of());
  }

  @Override
  public Set<IpFamily> familiesWithoutForwarding() {
    return kernel().familiesWithoutForwarding();
  }

  @Override
  public ClientWatch clients() {
    return kernel().clientWatch();
  }

  @Override
  public CompletionStage<Boolean> anyAccepts(List<ProbeTarget> services) {
    boolean accepts = services.stream().anyMatch(it -> kernel().connects(it.address(), it.port()));
    return probes.resultAfter(accepts ? ROUND_TRIP : CONNECT_TIMEOUT, accepts);
  }

  /** Finds that sockets are not translated, because the nodes run kube-proxy. */
  @Override
  public CompletionStage<Optional<Boolean>> testTranslation(ProbeTarget service) {
    boolean connects = kernel().connects(service.address(), service.port());
    return probes.resultAfter(ROUND_TRIP, connects ? Optional.of(false) : Optional.empty());
  }

  @Override
  public Duration uptime() {
    return machine.uptime();
  }

  // ---- the results

  @Override
  public void outcomeChanged(NodeChecks.Outcome outcome) {
    health.toReport.post(new OwnReport.Checked(outcome));
  }

  @Override
  public void podsProbed(List<PodProbe> probes) {}

  @Override
  public void problemsFound(List<Problem> problems) {}
}
