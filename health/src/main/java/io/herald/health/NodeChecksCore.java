package io.herald.health;

import io.herald.actors.inbox.Inbox;
import io.herald.health.NodeChecks.Command;
import io.herald.health.NodeChecks.Listener;
import io.herald.health.NodeChecks.NodesChanged;
import io.herald.health.NodeChecks.Outcome;
import io.herald.health.NodeChecks.PlanChanged;
import io.herald.health.NodeChecks.ReportsChanged;
import io.herald.health.NodeChecks.TestService;
import io.herald.health.forwarding.ClientWatch;
import io.herald.health.forwarding.ForwardingCheck;
import io.herald.health.forwarding.ProbeWire;
import io.herald.health.forwarding.ServiceTester;
import io.herald.health.forwarding.Topology;
import io.herald.health.liveness.ForwardingResult;
import io.herald.health.probe.KubeProxyHealth.Answers;
import io.herald.health.probe.ServiceClient;
import io.herald.health.probe.SocketTranslation;
import io.herald.model.net.IpFamily;
import io.herald.model.noderules.ClientAnswer;
import io.herald.model.nodes.NodeView;
import io.herald.model.plan.Plan;
import io.herald.model.plan.ProbeTarget;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.NodeFailure;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The logic of the {@link NodeChecks} actor, which also runs in the simulation. Not thread-safe.
 */
public final class NodeChecksCore {
  private static final Logger log = LoggerFactory.getLogger(NodeChecks.class);
  private static final Duration KUBE_PROXY_INTERVAL = Duration.ofSeconds(3);

  /** What the checks ask of their own node. No method blocks. */
  public interface OwnNode {
    /** Asks this node's service proxies whether they are healthy. */
    CompletionStage<Answers> checkProxies();

    /** Returns the handshakes that clients have recently completed through this node. */
    List<ClientAnswer> clientAnswers();

    /** Returns the ports at which clients get no answer through this node. */
    List<ProbeTarget> failingPorts();

    /** Returns the watch over this node's clients, which is the same at every call. */
    default ClientWatch clients() {
      return ClientWatch.NONE;
    }

    /** Returns the IP families whose forwarding is turned off in this node's kernel. */
    default Set<IpFamily> familiesWithoutForwarding() {
      return Set.of();
    }

    /** See {@link ServiceClient#anyAccepts}. */
    CompletionStage<Boolean> anyAccepts(List<ProbeTarget> services);

    /** See {@link SocketTranslation#test}. */
    CompletionStage<Optional<Boolean>> testTranslation(ProbeTarget service);

    Duration uptime();
  }

  private record KubeProxyChecked(Answers answers) implements Command {}

  private record Connected(boolean accepted) implements Command {}

  private record TranslationTested(Optional<Boolean> translated) implements Command {}

  private enum Timer implements Command {
    TICK,
    TEST_TICK,
    CHECK_KUBE_PROXY
  }

  private final Inbox<Command> inbox;
  private final OwnNode node;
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

  /**
   * Creates the core for the speaker on the node {@code name}, and starts its timers.
   *
   * @param proofTime how long a failure must last before a move may cut connections
   * @param random chooses the ports and sequence numbers of the probes
   * @param health receives the results for the probed nodes whose speakers are down
   */
  public NodeChecksCore(
      Inbox<Command> inbox,
      String name,
      OwnNode node,
      ProbeWire wire,
      Duration proofTime,
      Random random,
      NodeEvidence.Receiver health,
      Listener listener) {
    this.inbox = inbox;
    this.node = node;
    this.health = health;
    this.listener = listener;
    topology = new Topology(name, new TreeMap<>(), NodeView.EMPTY, Plan.EMPTY);
    check =
        new ForwardingCheck(
            topology,
            wire::send,
            wire::cancel,
            node::clientAnswers,
            proofTime,
            random.nextInt(),
            inbox.nanoTime());
    tester = new ServiceTester(wire::send, wire::cancel, random.nextInt());
    wire.onReply(replies::add);
    tickEvery(ForwardingCheck.NORMAL_TICK);
    inbox.startPeriodicTimer(Timer.CHECK_KUBE_PROXY, Duration.ZERO, KUBE_PROXY_INTERVAL);
  }

  /** Handles one message. */
  public void handle(Command message) {
    if (message == Timer.TICK) {
      onTick();
    } else if (message instanceof PlanChanged event) {
      update(topology.reports(), topology.nodes(), event.plan());
    } else if (message instanceof ReportsChanged event) {
      update(new TreeMap<>(event.reports()), topology.nodes(), topology.plan());
    } else if (message instanceof NodesChanged changed) {
      onNodes(changed);
    } else if (message instanceof Connected connected) {
      onConnected(connected);
    } else if (message instanceof KubeProxyChecked checked) {
      onKubeProxyChecked(checked);
    } else if (message instanceof TranslationTested tested) {
      onTranslationTested(tested);
    } else if (message == Timer.CHECK_KUBE_PROXY) {
      checkKubeProxy();
    } else if (message instanceof TestService test) {
      onTestService(test);
    } else if (message == Timer.TEST_TICK) {
      onTestTick();
    }
  }

  /**
   * Ticks at once after a change of the nodes, because a node without a speaker needs faster
   * probes.
   */
  private void onNodes(NodesChanged changed) {
    update(topology.reports(), changed.nodes(), topology.plan());
    onTick();
  }

  private void onConnected(Connected connected) {
    check.connected(connected.accepted(), inbox.nanoTime());
    publish();
  }

  private void update(SortedMap<String, SpeakerReport> reports, NodeView nodes, Plan plan) {
    topology = new Topology(topology.self(), reports, nodes, plan);
    check.update(topology, inbox.nanoTime());
    publish();
  }

  /**
   * Restarts the tick timer if its interval has to change. The timer is periodic because periodic
   * timers share their wake-ups with those of other actors, which single-shot timers do not.
   */
  private void tickEvery(Duration interval) {
    if (!interval.equals(tickInterval)) {
      tickInterval = interval;
      inbox.startPeriodicTimer(Timer.TICK, interval, interval);
    }
  }

  private void onTestService(TestService test) {
    tester.start(topology, test.service(), test.address(), test.replyTo()::tell);
    if (!inbox.isTimerActive(Timer.TEST_TICK)) {
      inbox.startPeriodicTimer(Timer.TEST_TICK, ServiceTester.TICK, ServiceTester.TICK);
    }
  }

  private void onTestTick() {
    readReplies();
    if (!tester.tick()) {
      inbox.cancelTimer(Timer.TEST_TICK);
    }
  }

  private void readReplies() {
    for (ProbeWire.Reply reply = replies.poll(); reply != null; reply = replies.poll()) {
      check.replied(reply);
      tester.replied(reply);
    }
  }

  private void onTick() {
    long now = inbox.nanoTime();
    readReplies();
    check.clientsSampled(node.failingPorts());
    check.watchClients(node.clients(), node.familiesWithoutForwarding(), now);
    tickEvery(check.tick(now));
    listener.podsProbed(check.podProbes());
    listener.problemsFound(check.problems(now));
    Map<String, ForwardingResult> next = check.results(now);
    if (!next.equals(results)) {
      results = next;
      health.receive(new NodeEvidence.ForwardingChecked(next));
    }
    publish();
  }

  private void checkKubeProxy() {
    pipe(
        node.checkProxies(),
        (answer, failure) -> new KubeProxyChecked(failure == null ? answer : Answers.NONE));
  }

  private void onKubeProxyChecked(KubeProxyChecked checked) {
    check.kubeProxyChecked(checked.answers().kubeProxy(), inbox.nanoTime());
    check.ciliumChecked(checked.answers().cilium(), node::uptime, inbox.nanoTime());
    publish();
  }

  private void onTranslationTested(TranslationTested tested) {
    check.translationTested(tested.translated(), inbox.nanoTime());
  }

  private <T> void pipe(CompletionStage<T> stage, BiFunction<T, Throwable, Command> toMessage) {
    stage.whenComplete((result, failure) -> inbox.post(toMessage.apply(result, failure)));
  }

  private void testTranslation(ProbeTarget service) {
    pipe(
        node.testTranslation(service),
        (translated, failure) ->
            new TranslationTested(failure == null ? translated : Optional.empty()));
  }

  private void publish() {
    check.startTranslationTest(inbox.nanoTime()).ifPresent(this::testTranslation);
    List<ProbeTarget> services = check.startConnection(inbox.nanoTime());
    if (!services.isEmpty()) {
      // Treat a local error, such as a lack of sockets, as a success. It confirms no suspicion.
      pipe(
          node.anyAccepts(services),
          (accepted, failure) -> new Connected(failure != null || accepted));
    }
    Outcome next = new Outcome(check.failure(), check.report(inbox.nanoTime()));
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
  }
}
