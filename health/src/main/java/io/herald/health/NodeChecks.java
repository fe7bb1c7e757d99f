package io.herald.health;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import io.herald.actors.nodes.NodeFeed;
import io.herald.health.forwarding.ForwardingCheck;
import io.herald.health.forwarding.ProbeWire;
import io.herald.health.forwarding.ServiceTester;
import io.herald.health.forwarding.Topology;
import io.herald.health.liveness.ForwardingResult;
import io.herald.health.probe.KubeProxyHealth.Answers;
import io.herald.health.probe.ServiceClient;
import io.herald.health.probe.SocketTranslation;
import io.herald.model.net.IpAddress;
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
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The actor that runs the {@link ForwardingCheck} and polls the health port of this node's
 * kube-proxy once per {@link #KUBE_PROXY_INTERVAL}. Each speaker runs one.
 */
public final class NodeChecks {

  private static final Logger log = LoggerFactory.getLogger(NodeChecks.class);
  private static final Duration KUBE_PROXY_INTERVAL = Duration.ofSeconds(3);

  /** A message to the {@link NodeChecks} actor. */
  public sealed interface Command {}

  /** Delivers the allocator's new plan, which lists the Services to probe. */
  public record PlanChanged(Plan plan) implements Command {}

  /** Delivers the latest report that each speaker has published about itself, by node name. */
  public record ReportsChanged(Map<String, SpeakerReport> reports) implements Command {}

  /** Asks for a test of one address of a Service through its owner. */
  public record TestService(
      TestedService service, IpAddress address, ActorRef<ServiceTestAnswer> replyTo)
      implements Command {}

  private record NodesChanged(NodeView nodes) implements Command {}

  private record KubeProxyChecked(Answers answers) implements Command {}

  private record Connected(boolean accepted) implements Command {}

  private record TranslationTested(Optional<Boolean> translated) implements Command {}

  private enum Timer implements Command {
    TICK,
    TEST_TICK,
    CHECK_KUBE_PROXY
  }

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

  private final ActorContext<Command> context;
  private final TimerScheduler<Command> timers;
  private final Supplier<CompletionStage<Answers>> kubeProxyHealth;
  private final Supplier<List<ProbeTarget>> failingPorts;
  private final NodeEvidence.Receiver health;
  private final Listener listener;
  private final ForwardingCheck check;
  private final ServiceTester tester;

  /**
   * The replies to forwarding probes that the packet capture threads have received. The actor reads
   * the queue at each tick, which saves waking it for every reply.
   */
  private final Queue<ProbeWire.Reply> replies = new ConcurrentLinkedQueue<>();

  private Topology topology;
  private Duration tickInterval = Duration.ZERO;
  private Outcome outcome = Outcome.NONE;
  private Map<String, ForwardingResult> results = Map.of();

  private NodeChecks(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      String node,
      ProbeWire wire,
      Supplier<CompletionStage<Answers>> kubeProxyHealth,
      Supplier<List<ClientAnswer>> clientAnswers,
      Supplier<List<ProbeTarget>> failingPorts,
      Duration proofTime,
      NodeEvidence.Receiver health,
      Listener listener) {
    this.failingPorts = failingPorts;
    this.context = context;
    this.timers = timers;
    this.kubeProxyHealth = kubeProxyHealth;
    this.health = health;
    this.listener = listener;
    topology = new Topology(node, new TreeMap<>(), NodeView.EMPTY, Plan.EMPTY);
    check =
        new ForwardingCheck(
            topology,
            wire::send,
            wire::cancel,
            clientAnswers,
            proofTime,
            ThreadLocalRandom.current().nextInt(),
            System.nanoTime());
    tester = new ServiceTester(wire::send, wire::cancel, ThreadLocalRandom.current().nextInt());
    wire.onReply(replies::add);
    NodeFeed.of(context.getSystem())
        .subscribe(context.messageAdapter(NodeView.class, NodesChanged::new));
    tickEvery(ForwardingCheck.NORMAL_TICK);
    timers.startTimerWithFixedDelay(Timer.CHECK_KUBE_PROXY, Duration.ZERO, KUBE_PROXY_INTERVAL);
  }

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
      Duration proofTime,
      NodeEvidence.Receiver health,
      Listener listener) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers ->
                    new NodeChecks(
                            context,
                            timers,
                            node,
                            wire,
                            kubeProxyHealth,
                            clientAnswers,
                            failingPorts,
                            proofTime,
                            health,
                            listener)
                        .receive()));
  }

  private Behavior<Command> receive() {
    return Behaviors.receive(Command.class)
        .onMessage(
            PlanChanged.class, event -> update(topology.reports(), topology.nodes(), event.plan()))
        .onMessage(
            ReportsChanged.class,
            event -> update(new TreeMap<>(event.reports()), topology.nodes(), topology.plan()))
        .onMessage(NodesChanged.class, this::onNodes)
        .onMessage(Connected.class, this::onConnected)
        .onMessage(KubeProxyChecked.class, this::onKubeProxyChecked)
        .onMessage(TranslationTested.class, this::onTranslationTested)
        .onMessageEquals(Timer.CHECK_KUBE_PROXY, this::checkKubeProxy)
        .onMessage(TestService.class, this::onTestService)
        .onMessageEquals(Timer.TEST_TICK, this::onTestTick)
        .onMessageEquals(Timer.TICK, this::onTick)
        .build();
  }

  /**
   * Ticks at once after a change of the nodes, because a node without a speaker needs faster
   * probes.
   */
  private Behavior<Command> onNodes(NodesChanged changed) {
    update(topology.reports(), changed.nodes(), topology.plan());
    return onTick();
  }

  private Behavior<Command> onConnected(Connected connected) {
    check.connected(connected.accepted(), System.nanoTime());
    return publish();
  }

  private Behavior<Command> update(
      SortedMap<String, SpeakerReport> reports, NodeView nodes, Plan plan) {
    topology = new Topology(topology.self(), reports, nodes, plan);
    check.update(topology, System.nanoTime());
    return publish();
  }

  /**
   * Restarts the tick timer if its interval has to change. The timer is periodic because periodic
   * timers share their wake-ups with those of other actors, which single-shot timers do not.
   */
  private void tickEvery(Duration interval) {
    if (!interval.equals(tickInterval)) {
      tickInterval = interval;
      timers.startTimerWithFixedDelay(Timer.TICK, interval);
    }
  }

  private Behavior<Command> onTestService(TestService test) {
    tester.start(topology, test.service(), test.address(), test.replyTo()::tell);
    if (!timers.isTimerActive(Timer.TEST_TICK)) {
      timers.startTimerWithFixedDelay(Timer.TEST_TICK, ServiceTester.TICK);
    }
    return Behaviors.same();
  }

  private Behavior<Command> onTestTick() {
    readReplies();
    if (!tester.tick()) {
      timers.cancel(Timer.TEST_TICK);
    }
    return Behaviors.same();
  }

  private void readReplies() {
    for (ProbeWire.Reply reply = replies.poll(); reply != null; reply = replies.poll()) {
      check.replied(reply);
      tester.replied(reply);
    }
  }

  private Behavior<Command> onTick() {
    long now = System.nanoTime();
    readReplies();
    check.clientsSampled(failingPorts.get());
    tickEvery(check.tick(now));
    listener.podsProbed(check.podProbes());
    listener.problemsFound(check.problems(now));
    Map<String, ForwardingResult> next = check.results(now);
    if (!next.equals(results)) {
      results = next;
      health.receive(new NodeEvidence.ForwardingChecked(next));
    }
    return publish();
  }

  private Behavior<Command> checkKubeProxy() {
    context.pipeToSelf(
        kubeProxyHealth.get(),
        (answer, failure) -> new KubeProxyChecked(failure == null ? answer : Answers.NONE));
    return Behaviors.same();
  }

  private Behavior<Command> onKubeProxyChecked(KubeProxyChecked checked) {
    check.kubeProxyChecked(checked.answers().kubeProxy(), System.nanoTime());
    check.ciliumChecked(checked.answers().cilium(), Boot::uptime, System.nanoTime());
    return publish();
  }

  private Behavior<Command> onTranslationTested(TranslationTested tested) {
    check.translationTested(tested.translated(), System.nanoTime());
    return Behaviors.same();
  }

  private void testTranslation(ProbeTarget service) {
    context.pipeToSelf(
        SocketTranslation.test(service),
        (translated, failure) ->
            new TranslationTested(failure == null ? translated : Optional.empty()));
  }

  private Behavior<Command> publish() {
    check.startTranslationTest(System.nanoTime()).ifPresent(this::testTranslation);
    List<ProbeTarget> services = check.startConnection(System.nanoTime());
    if (!services.isEmpty()) {
      // Treat a local error, such as a lack of sockets, as a success. It confirms no suspicion.
      context.pipeToSelf(
          ServiceClient.anyAccepts(services),
          (accepted, failure) -> new Connected(failure != null || accepted));
    }
    Outcome next = new Outcome(check.failure(), check.report(System.nanoTime()));
    if (!next.equals(outcome)) {
      outcome = next;
      log.atInfo()
          .addKeyValue("result", next.report().result())
          .addKeyValue("failure", next.failure().map(NodeFailure::describe).orElse("none"))
          .addKeyValue("kubeProxy", next.report().kubeProxy())
          .addKeyValue("dataPlane", next.report().dataPlane())
          .addKeyValue("cilium", next.report().cilium())
          .addKeyValue("servedElsewhere", next.report().servedElsewhere())
          .addKeyValue("silentPaths", next.report().silentPaths())
          .addKeyValue("unanswered", next.report().unanswered())
          .addKeyValue("failingPorts", next.report().failingPorts())
          .log("forwarding check changed");
      listener.outcomeChanged(next);
    }
    return Behaviors.same();
  }
}
