package io.herald.health;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.herald.actors.inbox.ActorInbox;
import io.herald.actors.nodes.NodeFeed;
import io.herald.health.forwarding.ClientWatch;
import io.herald.health.forwarding.ForwardingCheck;
import io.herald.health.forwarding.ProbeWire;
import io.herald.health.probe.KernelForwarding;
import io.herald.health.probe.KubeProxyHealth.Answers;
import io.herald.health.probe.ServiceClient;
import io.herald.health.probe.SocketTranslation;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.noderules.ClientAnswer;
import io.herald.model.nodes.NodeView;
import io.herald.model.plan.Plan;
import io.herald.model.plan.ProbeTarget;
import io.herald.model.problem.Problem;
import io.herald.model.report.CheckReport;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.NodeFailure;
import io.herald.model.snapshot.TestedService;
import io.herald.model.state.ServiceTestAnswer;
import io.herald.model.state.StateDocument.PodProbe;
import io.herald.runtime.Boot;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;

/**
 * The actor that runs the {@link ForwardingCheck} and polls the health port of this node's
 * kube-proxy every few seconds. Each speaker runs one. The logic is in {@link NodeChecksCore}.
 */
public final class NodeChecks {

  /** A message to the {@link NodeChecks} actor. */
  public interface Command {}

  /** Delivers the allocator's new plan, which lists the Services to probe. */
  public record PlanChanged(Plan plan) implements Command {}

  /** Delivers the latest report that each speaker has published about itself, by node name. */
  public record ReportsChanged(Map<String, SpeakerReport> reports) implements Command {}

  /** Asks for a test of one address of a Service through its owner. */
  public record TestService(
      TestedService service, IpAddress address, ActorRef<ServiceTestAnswer> replyTo)
      implements Command {}

  /** Delivers the failure detector's new view of the other nodes. */
  public record NodesChanged(NodeView nodes) implements Command {}

  /**
   * The results of the forwarding check that this speaker publishes in its report to the other
   * speakers.
   *
   * @param failure present if this speaker's own node fails the check
   * @param report the remaining results, such as the nodes through which probes get no answer
   */
  public record Outcome(Optional<NodeFailure> failure, CheckReport report) {
    public static final Outcome NONE = new Outcome(Optional.empty(), CheckReport.NONE);
  }

  /** Receives the results of the forwarding check on the actor's thread, and must not block. */
  public interface Listener {
    /** Receives the results for this speaker's report whenever they change. */
    void outcomeChanged(Outcome outcome);

    /**
     * Receives, at each tick, whether the forwarding probes through each other node reach only that
     * node's own pods or remote pods too.
     */
    void podsProbed(List<PodProbe> probes);

    /** Receives the current {@link ForwardingCheck#problems} at each tick. */
    void problemsFound(List<Problem> problems);
  }

  private record RealNode(
      Supplier<CompletionStage<Answers>> proxies,
      Supplier<List<ClientAnswer>> answers,
      Supplier<List<ProbeTarget>> ports,
      ClientWatch clients)
      implements NodeChecksCore.OwnNode {
    @Override
    public CompletionStage<Answers> checkProxies() {
      return proxies.get();
    }

    @Override
    public List<ClientAnswer> clientAnswers() {
      return answers.get();
    }

    @Override
    public List<ProbeTarget> failingPorts() {
      return ports.get();
    }

    @Override
    public CompletionStage<Boolean> anyAccepts(List<ProbeTarget> services) {
      return ServiceClient.anyAccepts(services);
    }

    @Override
    public CompletionStage<Optional<Boolean>> testTranslation(ProbeTarget service) {
      return SocketTranslation.test(service);
    }

    @Override
    public Set<IpFamily> familiesWithoutForwarding() {
      return KernelForwarding.disabledFamilies();
    }

    @Override
    public Duration uptime() {
      return Boot.uptime();
    }
  }

  private NodeChecks() {}

  /**
   * Creates the actor that runs the forwarding check for the speaker on {@code node}.
   *
   * @param kubeProxyHealth asks this node's service proxies whether they are healthy, without
   *     blocking
   * @param clientAnswers supplies the handshakes that clients have recently completed through this
   *     node
   * @param failingPorts supplies the ports at which clients get no answer through this node
   * @param proofTime how long a failure must last before a move may cut connections
   * @param health receives the results for the probed nodes whose speakers are down
   */
  public static Behavior<Command> create(
      String node,
      ProbeWire wire,
      Supplier<CompletionStage<Answers>> kubeProxyHealth,
      Supplier<List<ClientAnswer>> clientAnswers,
      Supplier<List<ProbeTarget>> failingPorts,
      ClientWatch clients,
      Duration proofTime,
      NodeEvidence.Receiver health,
      Listener listener) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> {
                  var core =
                      new NodeChecksCore(
                          new ActorInbox<>(context.getSelf(), timers),
                          node,
                          new RealNode(kubeProxyHealth, clientAnswers, failingPorts, clients),
                          wire,
                          proofTime,
                          ThreadLocalRandom.current(),
                          health,
                          listener);
                  NodeFeed.of(context.getSystem())
                      .subscribe(context.messageAdapter(NodeView.class, NodesChanged::new));
                  return Behaviors.receiveMessage(
                      message -> {
                        core.handle(message);
                        return Behaviors.same();
                      });
                }));
  }
}
