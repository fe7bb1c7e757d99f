package io.herald.announcer;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import io.herald.actors.nodes.NodeFeed;
import io.herald.actors.nodes.NodeView;
import io.herald.actors.plan.FailedPath;
import io.herald.actors.plan.Plan;
import io.herald.actors.plan.ProbeTarget;
import io.herald.actors.plan.SpeakerReport;
import io.herald.actors.snapshot.NodeFailure;
import io.herald.actors.watchdog.Threads;
import io.herald.announcer.forwarding.ForwardingCheck;
import io.herald.announcer.forwarding.OwnVerdict;
import io.herald.announcer.forwarding.Topology;
import io.herald.announcer.hello.TcpProbe;
import io.herald.announcer.liveness.Forwarding;
import io.herald.announcer.wire.ProbeWire;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The actor, one per speaker, that runs the forwarding check. */
public final class NodeChecks {

  private static final Logger log = LoggerFactory.getLogger(NodeChecks.class);
  private static final Duration SAMPLE = Duration.ofMillis(500);

  /** Messages to this actor. */
  public sealed interface Command {}

  public record PlanChanged(Plan plan) implements Command {}

  public record ReportsChanged(Map<String, SpeakerReport> reports) implements Command {}

  private record NodesChanged(NodeView nodes) implements Command {}

  private record Sampled(
      OwnVerdict.Subject subject, Set<ProbeWire.Handshake> sample, boolean connects)
      implements Command {}

  private enum Tick implements Command {
    INSTANCE
  }

  /**
   * The part of this speaker's report that comes from the check.
   *
   * @param failure the verdict on this node
   * @param failedPaths the findings about other nodes
   */
  public record Findings(Optional<NodeFailure> failure, List<FailedPath> failedPaths) {
    public static final Findings NONE = new Findings(Optional.empty(), List.of());
  }

  private final ActorContext<Command> context;
  private final TimerScheduler<Command> timers;
  private final ProbeWire wire;
  private final ActorRef<Announcers.Command> announcers;
  private final Consumer<Findings> report;
  private final ForwardingCheck check;
  private final OwnVerdict verdict = new OwnVerdict();
  private final Set<OwnVerdict.Subject> sampling = new HashSet<>();

  /** Replies wait for the next tick, which saves waking this actor for each of them. */
  private final Queue<ProbeWire.Reply> replies = new ConcurrentLinkedQueue<>();

  private Topology topology;
  private boolean topologyChanged;
  private boolean fast;
  private Findings findings = Findings.NONE;
  private Map<String, Forwarding> results = Map.of();

  private NodeChecks(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      String node,
      ProbeWire wire,
      ActorRef<Announcers.Command> announcers,
      Consumer<Findings> report) {
    this.context = context;
    this.timers = timers;
    this.wire = wire;
    this.announcers = announcers;
    this.report = report;
    topology = new Topology(node, new TreeMap<>(), NodeView.EMPTY, Plan.EMPTY);
    check =
        new ForwardingCheck(
            topology,
            wire::send,
            wire::cancel,
            ThreadLocalRandom.current().nextInt(),
            System.nanoTime());
    wire.onReply(replies::add);
    NodeFeed.of(context.getSystem())
        .subscribe(context.messageAdapter(NodeView.class, NodesChanged::new));
    tickEvery(ForwardingCheck.TIMEOUT);
  }

  /** {@code report} is called on the actor's thread whenever the findings change. */
  public static Behavior<Command> create(
      String node,
      ProbeWire wire,
      ActorRef<Announcers.Command> announcers,
      Consumer<Findings> report) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers ->
                    new NodeChecks(context, timers, node, wire, announcers, report).receive()));
  }

  private Behavior<Command> receive() {
    return Behaviors.receive(Command.class)
        .onMessage(
            PlanChanged.class, event -> update(topology.reports(), topology.nodes(), event.plan()))
        .onMessage(
            ReportsChanged.class,
            event -> update(new TreeMap<>(event.reports()), topology.nodes(), topology.plan()))
        .onMessage(
            NodesChanged.class, event -> update(topology.reports(), event.nodes(), topology.plan()))
        .onMessage(Sampled.class, this::onSampled)
        .onMessageEquals(Tick.INSTANCE, this::onTick)
        .build();
  }

  /** The paths are computed at the next tick, so that a burst of changes costs no more than one. */
  private Behavior<Command> update(
      SortedMap<String, SpeakerReport> reports, NodeView nodes, Plan plan) {
    topology = new Topology(topology.self(), reports, nodes, plan);
    topologyChanged = true;
    return conclude();
  }

  /** Periodic timers share their wake-ups with other actors, which single timers do not. */
  private void tickEvery(Duration interval) {
    timers.startTimerWithFixedDelay(Tick.INSTANCE, interval);
  }

  private Behavior<Command> onTick() {
    long now = System.nanoTime();
    if (topologyChanged) {
      topologyChanged = false;
      check.update(topology, now);
    }
    for (ProbeWire.Reply reply = replies.poll(); reply != null; reply = replies.poll()) {
      check.replied(reply, now);
    }
    if (check.tick(now) != fast) {
      fast = !fast;
      tickEvery(fast ? ForwardingCheck.FAST_INTERVAL : ForwardingCheck.TIMEOUT);
    }
    Map<String, Forwarding> next = check.results(now);
    if (!next.equals(results)) {
      results = next;
      announcers.tell(new Announcers.ForwardingChanged(next));
    }
    return conclude();
  }

  private Behavior<Command> onSampled(Sampled sampled) {
    sampling.remove(sampled.subject());
    boolean worksLocally = sampled.connects() && othersForward(sampled.subject());
    verdict.sampled(topology, sampled.subject(), sampled.sample(), worksLocally, System.nanoTime());
    publish();
    return Behaviors.same();
  }

  private Behavior<Command> conclude() {
    verdict.update(topology, this::othersForward);
    for (OwnVerdict.Subject subject : verdict.suspected()) {
      if (sampling.add(subject)) {
        sample(subject);
      }
    }
    publish();
    return Behaviors.same();
  }

  private boolean othersForward(OwnVerdict.Subject subject) {
    return check.othersForward(subject.link(), subject.family(), System.nanoTime());
  }

  private void sample(OwnVerdict.Subject subject) {
    Optional<ProbeTarget> own = topology.ownTarget(subject.family());
    CompletionStage<Boolean> connects =
        CompletableFuture.supplyAsync(
            () -> own.filter(NodeChecks::connects).isPresent(),
            task -> Threads.start("herald-self-test", task));
    context.pipeToSelf(
        wire.sampleHandshakes(subject.link(), SAMPLE)
            .thenCombine(connects, (sample, connected) -> new Sampled(subject, sample, connected)),
        (sampled, failure) -> failure == null ? sampled : new Sampled(subject, Set.of(), false));
  }

  private static boolean connects(ProbeTarget target) {
    InetAddress any = new InetSocketAddress(0).getAddress();
    InetSocketAddress service =
        new InetSocketAddress(target.address().toInetAddress(), target.port());
    try {
      return TcpProbe.connect(any, List.of(service), SAMPLE) == TcpProbe.Result.ACCEPTED;
    } catch (IOException e) {
      return false;
    }
  }

  private void publish() {
    Findings next = new Findings(verdict.failure(), check.failedPaths());
    if (!next.equals(findings)) {
      findings = next;
      log.atInfo()
          .addKeyValue("failure", next.failure().map(NodeFailure::describe).orElse("none"))
          .addKeyValue("failedPaths", next.failedPaths())
          .log("forwarding check changed");
      report.accept(next);
    }
  }
}
