package io.herald.bootstrap.deadnodes;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.actor.typed.receptionist.Receptionist;
import akka.japi.function.Function;
import io.herald.actors.net.IpAddress;
import io.herald.actors.nodes.HelloStatus;
import io.herald.actors.nodes.NodeFeed;
import io.herald.actors.nodes.NodeList;
import io.herald.actors.nodes.NodeView;
import io.herald.actors.plan.SpeakerReport;
import io.herald.actors.protocol.DeadNodeCommand;
import io.herald.actors.protocol.DeadNodeCommand.Examine;
import io.herald.actors.protocol.DeadNodeCommand.Examined;
import io.herald.actors.protocol.DeadNodeCommand.TakeBack;
import io.herald.actors.protocol.DeadNodeCommand.Withdrawn;
import io.herald.actors.replication.NodeListReplica;
import io.herald.actors.snapshot.NodeFailure;
import io.herald.actors.snapshot.ServiceKey;
import io.herald.actors.watchdog.Threads;
import io.herald.announcer.neighbor.NeighborChecks.Result;
import io.herald.bootstrap.ProcessParts;
import io.herald.bootstrap.SpeakerContext;
import io.herald.bootstrap.allocation.AllocatorWiring;
import io.herald.bootstrap.deadnodes.SilentNode.Stage;
import io.herald.bootstrap.metrics.WithdrawnPods;
import io.herald.bootstrap.metrics.WithdrawnText;
import io.herald.bootstrap.settings.Settings;
import io.herald.bootstrap.state.ClusterState;
import io.herald.kubernetes.endpoints.DeadEndpoints.Outcome;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Withdraws the endpoints of dead nodes: probes a node that has fallen silent, holds a vote among
 * the speakers, and marks its pods not ready. The package documentation has the rules.
 */
public final class DeadNodes {
  private static final Logger LOG = LoggerFactory.getLogger(DeadNodes.class);

  private static final akka.actor.typed.receptionist.ServiceKey<DeadNodeCommand> KEY =
      akka.actor.typed.receptionist.ServiceKey.create(DeadNodeCommand.class, "dead-nodes");

  /** A speaker waits this long for each speaker whose turn comes before its own. */
  private static final Duration TURN = Duration.ofSeconds(2);

  /** A kubelet probe takes a second to time out. */
  private static final Duration KUBELET_VOTE_TIMEOUT = Duration.ofMillis(1600);

  /** Other speakers vote within a quarter of a second, unless they are unreachable too. */
  private static final Duration VOTE_TIMEOUT = Duration.ofMillis(400);

  /** How much longer a vote stays open while the missing votes could decide it. */
  private static final Duration LATE_VOTES = Duration.ofSeconds(1);

  private static final Duration PROBE_INTERVAL = Duration.ofSeconds(1);

  /** How long a silent node is probed while its kernel answers, in case that fails too. */
  private static final Duration MAX_PROBING = Duration.ofMinutes(10);

  private static final Duration RELEASE_POLL = Duration.ofMillis(100);

  /** The interval between rounds while every node has a speaker. */
  private static final Duration IDLE_INTERVAL = Duration.ofSeconds(2);

  private static final int THREADS = 8;

  /** A running kubelet corrects the status of its pods within this time. */
  private static final Duration KUBELET_SYNC = Duration.ofSeconds(15);

  /** The state of the other nodes has changed. */
  private record NodesChanged(NodeView nodes) implements DeadNodeCommand {}

  /** The allocator has published the cluster's Nodes. */
  record NodesListed(NodeList list) implements DeadNodeCommand {}

  /** The continuation of an asynchronous call, which runs on the actor's thread. */
  record Step(Runnable task) implements DeadNodeCommand {}

  private final ActorContext<DeadNodeCommand> context;
  private final TimerScheduler<DeadNodeCommand> timers;
  private final String self;
  private final ClusterState speakers;
  private final OtherSpeakers otherSpeakers = new OtherSpeakers();
  private final NodeProber prober;
  private final Heartbeats heartbeats;
  private final SpeakerlessNodes speakerless = new SpeakerlessNodes();
  private final Optional<PodWithdrawal> kubernetes;
  private final WithdrawnPods withdrawnPods;
  private final Map<String, SilentNode> silentNodes = new HashMap<>();

  private final PodRecovery recovery;

  private NodeView nodes = NodeView.EMPTY;
  private NodeList list = NodeList.NONE;
  private List<Object> loggedCoverage = List.of(0, Set.of());

  private DeadNodes(
      ActorContext<DeadNodeCommand> context,
      TimerScheduler<DeadNodeCommand> timers,
      String self,
      ClusterState speakers,
      NodeProber prober,
      Heartbeats heartbeats,
      Optional<PodWithdrawal> kubernetes,
      WithdrawnPods withdrawnPods) {
    this.context = context;
    this.timers = timers;
    this.self = self;
    this.speakers = speakers;

    this.prober = prober;
    this.heartbeats = heartbeats;
    this.kubernetes = kubernetes;
    this.withdrawnPods = withdrawnPods;
    recovery = new PodRecovery(context, kubernetes, this::scheduleTakeBack);
    NodeFeed.of(context.getSystem())
        .subscribe(context.messageAdapter(NodeView.class, NodesChanged::new));
    var receptionist = context.getSystem().receptionist();
    receptionist.tell(Receptionist.register(KEY, context.getSelf()));
    receptionist.tell(
        Receptionist.subscribe(
            KEY,
            context.messageAdapter(
                Receptionist.Listing.class,
                listing ->
                    new Step(
                        () ->
                            otherSpeakers.update(
                                listing.getServiceInstances(KEY), context.getSelf())))));
  }

  /** Creates the actor. Without {@code kubernetes}, this speaker only votes. */
  static Behavior<DeadNodeCommand> create(
      String self,
      ClusterState speakers,
      NodeProber prober,
      Heartbeats heartbeats,
      Optional<PodWithdrawal> kubernetes,
      WithdrawnPods withdrawnPods) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers ->
                    new DeadNodes(
                            context,
                            timers,
                            self,
                            speakers,
                            prober,
                            heartbeats,
                            kubernetes,
                            withdrawnPods)
                        .receive()));
  }

  /** Creates the actor with real probes and a real API client. */
  public static Behavior<DeadNodeCommand> create(SpeakerContext speaker, ProcessParts parts) {
    Settings settings = speaker.settings();
    Executor executor = Threads.pool("herald-dead-nodes", THREADS, Integer.MAX_VALUE);
    Settings.Kubernetes kubernetes = settings.kubernetes();
    Behavior<DeadNodeCommand> behavior =
        create(
            settings.node().name(),
            parts.clusterState(),
            new NodeProber(
                parts.hello().local(),
                parts.wire(),
                () -> parts.clusterState().speakers().values(),
                executor),
            Heartbeats.toPort(parts.hello().local().getPort()),
            kubernetes.enabled() && kubernetes.withdrawDeadEndpoints()
                ? Optional.of(
                    PodWithdrawal.create(AllocatorWiring.kubernetesSettings(settings), executor))
                : Optional.empty(),
            parts.deadNodes());
    return Behaviors.setup(
        context -> {
          ActorRef<DeadNodeCommand> self = context.getSelf();
          context.watch(
              context.spawn(
                  NodeListReplica.follow(list -> self.tell(new NodesListed(list))), "node-list"));
          return behavior;
        });
  }

  private Behavior<DeadNodeCommand> receive() {
    return Behaviors.receive(DeadNodeCommand.class)
        .onMessage(Step.class, handler(step -> step.task().run()))
        .onMessage(NodesChanged.class, handler(changed -> onNodes(changed.nodes())))
        .onMessage(NodesListed.class, handler(listed -> onList(listed.list())))
        .onMessage(Examine.class, handler(this::onExamine))
        .onMessage(Examined.class, handler(this::onExamined))
        .onMessage(Withdrawn.class, handler(this::onWithdrawn))
        .onMessage(TakeBack.class, handler(marks -> recovery.takeBack(self)))
        .onSignal(PostStop.class, handler(stop -> heartbeats.close()))
        .build();
  }

  private static <M> Function<M, Behavior<DeadNodeCommand>> handler(Consumer<M> handler) {
    return message -> {
      handler.accept(message);
      return Behaviors.same();
    };
  }

  private <T> void then(
      CompletionStage<T> result, BiConsumer<@Nullable T, @Nullable Throwable> next) {
    context.pipeToSelf(result, (value, failure) -> new Step(() -> next.accept(value, failure)));
  }

  /** Returns the probe target: the node's speaker report, or just its address if it has none. */
  private Optional<SpeakerReport> report(String node) {
    return speakerless.target(node).or(() -> Optional.ofNullable(speakers.speakers().get(node)));
  }

  private Voters voters() {
    return Voters.of(
        self,
        speakers.speakers(),
        currentList(),
        nodes,
        silentNodes.keySet(),
        speakerless.reached());
  }

  /** Ignores an outdated list, because an allocator of an earlier release does not update it. */
  private NodeList currentList() {
    return list.term() >= speakers.plan().version().term() ? list : NodeList.NONE;
  }

  // ---- Nodes without a speaker

  private void onList(NodeList next) {
    list = next;
    if (kubernetes.isPresent() && !timers.isTimerActive(heartbeats)) {
      nextRound();
    }
  }

  private void nextRound() {
    long now = System.nanoTime();
    heartbeats.finish((name, answered) -> speakerless.probed(name, answered, now));
    speakerless
        .update(findSpeakerless(), speakers.speakers()::containsKey, voters(), now)
        .forEach(name -> onBack(name, SilentNode.MAY_HAVE_REBOOTED));
    speakerless.silent().forEach(this::onMissed);
    Set<String> answering = speakerless.answering();
    List.copyOf(silentNodes.values()).stream()
        .filter(node -> answering.contains(node.name) && !failsKubeletCheck(nodes, node.name))
        .forEach(node -> onAnswers(node, now));
    logCoverage();
    heartbeats.start(speakerless.due(now));
    timers.startSingleTimer(
        heartbeats,
        new Step(this::nextRound),
        speakerless.isEmpty() ? IDLE_INTERVAL : SpeakerlessNodes.INTERVAL);
  }

  private Map<String, IpAddress> findSpeakerless() {
    Set<String> members = otherSpeakers.hosts();
    List<SpeakerReport> running =
        speakers.speakers().values().stream()
            .filter(
                report ->
                    report.node().equals(self)
                        || nodes.entry(report.node()).hello().isHeard()
                        || members.contains(report.lane().host()))
            .toList();
    return Optional.ofNullable(speakers.speakers().get(self))
        .map(own -> SpeakerlessNodes.find(list, IpAddress.parse(own.lane().host()), running))
        .orElse(Map.of());
  }

  /** A kubelet starts long after its kernel, so an early response rules out a reboot. */
  private void onAnswers(SilentNode node, long now) {
    SpeakerReport target = speakerless.target(node.name).orElseThrow();
    boolean brief =
        node.process == 0 && now - node.missedAt < SpeakerlessNodes.BRIEF_SILENCE.toNanos();
    onBack(node.name, brief ? () -> prober.kubeletResponds(target) : SilentNode.MAY_HAVE_REBOOTED);
  }

  private void logCoverage() {
    int reached = speakerless.reached().size();
    Set<String> neverReached = speakerless.neverReached();
    List<Object> coverage = List.of(reached, neverReached);
    if (speakerless.areAllTried() && !coverage.equals(loggedCoverage)) {
      loggedCoverage = coverage;
      LOG.atInfo()
          .addKeyValue("reached", reached)
          .addKeyValue("neverReached", neverReached)
          .log("probing the nodes without a speaker");
    }
  }

  // ---- Taking turns

  private void onNodes(NodeView next) {
    NodeView before = nodes;
    nodes = next;
    next.nodes()
        .forEach(
            (name, entry) -> {
              if (entry.hello().isMissed()) {
                if (!speakerless.isReached(name) || failsKubeletCheck(next, name)) {
                  onMissed(name);
                }
              } else if (entry.hello().isHeard() && !before.entry(name).hello().isHeard()) {
                onHeard(name, entry.hello());
              }
            });
    // When a node fails the kubelet check, do not wait for the next regular probe.
    silentNodes.values().stream()
        .filter(node -> failsKubeletCheck(next, node.name) && !failsKubeletCheck(before, node.name))
        .filter(node -> node.stage == Stage.WAITING || node.stage == Stage.PROBING)
        .forEach(node -> probeIn(TURN.multipliedBy(turn(node)), node));
  }

  private static boolean failsKubeletCheck(NodeView view, String node) {
    NodeFailure failure = view.failures().get(node);
    return failure != null && failure.check() == NodeFailure.Check.KUBELET;
  }

  private void onMissed(String name) {
    if (kubernetes.isPresent() && !silentNodes.containsKey(name)) {
      long process = speakerless.isReached(name) ? 0 : process(name);
      SilentNode node = new SilentNode(name, process, System.nanoTime());
      silentNodes.put(node.name, node);
      probeIn(TURN.multipliedBy(turn(node)), node);
      // The speakers whose turn was before this one's may have fallen silent just now.
      silentNodes.values().stream()
          .filter(other -> other.stage == Stage.WAITING && turn(other) == 0)
          .forEach(other -> probeIn(Duration.ZERO, other));
    }
  }

  private int turn(SilentNode node) {
    if (speakerless.isReached(node.name)) {
      return voters().turnWithoutSpeaker(node.name);
    }
    return report(node.name).map(report -> voters().turn(report.lane().host())).orElse(0);
  }

  private long process(String node) {
    return Optional.ofNullable(speakers.speakers().get(node))
        .map(SpeakerReport::process)
        .orElse(0L);
  }

  private void probeIn(Duration delay, SilentNode node) {
    timers.startSingleTimer(node, new Step(() -> probe(node)), delay);
  }

  private void onHeard(String name, HelloStatus hello) {
    SilentNode node = silentNodes.get(name);
    boolean same =
        node != null
            && hello != HelloStatus.RESTARTED
            && node.process != 0
            && node.process == process(name);
    onBack(name, () -> CompletableFuture.completedStage(same));
  }

  private void onBack(String name, Supplier<CompletionStage<Boolean>> sameBoot) {
    SilentNode node = silentNodes.remove(name);
    withdrawnPods.returned(name);
    if (node != null) {
      timers.cancel(node);
      node.sameBoot = sameBoot;
      if (node.stage == Stage.VOTING) {
        node.end(Optional.empty());
      } else if (node.stage == Stage.CLOSED) {
        otherSpeakers.tellAll(new Examined(node.name, self, true));
      }
      if (node.stage != Stage.WITHDRAWING) {
        recovery.release(node);
      }
    }
  }

  // ---- Probing and voting

  private void probe(SilentNode node) {
    Optional<SpeakerReport> report = report(node.name);
    if (recovery.isInProgress(node.name)) {
      probeIn(RELEASE_POLL, node);
    } else if (report.isPresent() && System.nanoTime() - node.missedAt < MAX_PROBING.toNanos()) {
      node.stage = Stage.PROBING;
      node.kubeletFailed = failsKubeletCheck(nodes, node.name);
      if (!mayJudge(node)) {
        node.unanswered(System.nanoTime());
        conclude(node, Verdict.UNSURE);
      } else if (node.kubeletFailed) {
        probed(node, false);
      } else {
        then(prober.respondsQuickly(report.get()), (alive, e) -> probed(node, e != null || alive));
      }
    }
  }

  /** Requires a majority and a current address, since an outdated one may have been reassigned. */
  private boolean mayJudge(SilentNode node) {
    return speakerless.hearsMajority(voters(), System.nanoTime())
        && (speakers.speakers().containsKey(node.name)
            || currentList().nodes().containsKey(node.name));
  }

  private void probed(SilentNode node, boolean alive) {
    Optional<SpeakerReport> report = report(node.name);
    if (node.stage == Stage.PROBING && report.isPresent() && silentNodes.containsValue(node)) {
      if (alive) {
        // Only its speaker is down, but the node may still fail before the speaker returns.
        probeAgain(node);
      } else {
        ask(node, report.get());
      }
    }
  }

  private void probeAgain(SilentNode node) {
    node.responded();
    node.stage = Stage.PROBING;
    probeIn(PROBE_INTERVAL, node);
  }

  private void ask(SilentNode node, SpeakerReport report) {
    Voters voters = voters();
    Set<String> witnesses = voters.witnesses(report.lane().host());
    node.ask(voters.seats(), witnesses.size(), System.nanoTime());
    if (!node.canReachMajority()) {
      // In a partition, every speaker would ask every witness about every node on the other side.
      decide(node, Verdict.UNSURE);
      return;
    }
    if (node.isLikelyDead()) {
      node.pods = kubernetes.map(api -> api.open(node.name));
    }
    otherSpeakers.tell(witnesses, new Examine(node.name, node.kubeletFailed, context.getSelf()));
    then(
        node.kubeletFailed ? CompletableFuture.completedFuture(Result.SILENT) : prober.of(report),
        (result, e) ->
            vote(node.name, e == null ? result : Result.ANSWERED).ifPresent(this::onExamined));
    if (Verdict.decidesAlone(node.seats, node.asked)) {
      then(
          prober.otherHostResponds(report),
          (heard, e) -> {
            node.othersHeard = e == null && heard;
            decideEarly(node);
          });
    }
    timers.startSingleTimer(
        node,
        new Step(() -> onVoteTimeout(node)),
        node.kubeletFailed ? KUBELET_VOTE_TIMEOUT : VOTE_TIMEOUT);
  }

  /** Extends the vote, because a new one would keep discarding the votes of busy speakers. */
  private void onVoteTimeout(SilentNode node) {
    if (node.verdict() == Verdict.DEAD || node.hasAllVotes()) {
      decide(node, node.verdict());
    } else {
      node.overdue = true;
      timers.startSingleTimer(node, new Step(() -> decide(node, node.verdict())), LATE_VOTES);
    }
  }

  private void onExamine(Examine examine) {
    report(examine.node())
        .ifPresent(
            report ->
                examine(report, examine.kubelet())
                    .thenAccept(
                        result -> vote(examine.node(), result).ifPresent(examine.replyTo()::tell)));
  }

  private CompletionStage<Result> examine(SpeakerReport report, boolean kubelet) {
    if (!kubelet) {
      return prober.of(report);
    }
    boolean heard =
        nodes.watched().contains(report.node()) && nodes.entry(report.node()).hello().isHeard();
    return heard
        ? CompletableFuture.completedFuture(Result.ANSWERED)
        : prober
            .kubeletResponds(report)
            .thenApply(alive -> alive ? Result.ANSWERED : Result.SILENT);
  }

  /** A speaker abstains if its ARP rate limit left no room for a probe, as when a rack fails. */
  private Optional<Examined> vote(String node, Result result) {
    return result == Result.NOT_PROBED
        ? Optional.empty()
        : Optional.of(new Examined(node, self, result == Result.ANSWERED));
  }

  private void onExamined(Examined examined) {
    SilentNode node = silentNodes.get(examined.node());
    if (examined.alive()) {
      withdrawnPods.returned(examined.node());
    }
    if (node != null && node.stage == Stage.VOTING) {
      if (examined.alive()) {
        decide(node, Verdict.ALIVE);
      } else {
        node.silentTo.add(examined.witness());
        decideEarly(node);
      }
    }
  }

  private void decideEarly(SilentNode node) {
    if ((node.hasAllVotes() || node.overdue) && node.verdict() == Verdict.DEAD) {
      decide(node, Verdict.DEAD);
    }
  }

  private void decide(SilentNode node, Verdict verdict) {
    if (node.stage == Stage.VOTING && silentNodes.containsValue(node)) {
      conclude(node, verdict == Verdict.DEAD && !mayJudge(node) ? Verdict.UNSURE : verdict);
    }
  }

  private void conclude(SilentNode node, Verdict verdict) {
    if (node.isNewFinding(verdict.name())) {
      LOG.atInfo()
          .addKeyValue("node", node.name)
          .addKeyValue("verdict", verdict)
          .addKeyValue("silentTo", node.silentTo)
          .log("voted on a silent node");
    }
    node.lastVerdict = Optional.of(verdict);
    if (verdict == Verdict.DEAD) {
      withdrawPods(node);
      return;
    }
    node.end(Optional.empty());
    if (verdict == Verdict.ALIVE) {
      probeAgain(node);
    } else {
      Optional<Duration> pause = node.pause(PROBE_INTERVAL, System.nanoTime());
      node.stage = pause.isPresent() ? Stage.PROBING : Stage.CLOSED;
      pause.ifPresent(delay -> probeIn(delay, node));
    }
  }

  // ---- Marking pods not ready

  private void withdrawPods(SilentNode node) {
    timers.cancel(node);
    node.stage = Stage.WITHDRAWING;
    node.written = true;
    node.pods = node.pods.or(() -> kubernetes.map(api -> api.open(node.name)));
    Set<String> silent =
        silentNodes.values().stream()
            .filter(this::mayBeDead)
            .map(other -> other.name)
            .collect(Collectors.toSet());
    Set<ServiceKey> announced =
        speakers.plan().assignments().values().stream()
            .flatMap(assignment -> assignment.services().stream())
            .collect(Collectors.toSet());
    then(
        node.pods.orElseThrow().withdraw(silent, announced, List.copyOf(node.withdrawn)),
        (outcome, e) ->
            onWithdrawalOutcome(
                node, e == null ? outcome : new Outcome(List.of(), 0, String.valueOf(e), true)));
  }

  /** Returns whether there is no evidence that a silent node still serves traffic. */
  private boolean mayBeDead(SilentNode node) {
    NodeView.Entry entry = nodes.entry(node.name);
    boolean kernelAnswers =
        !speakerless.isReached(node.name)
            && (entry.kernelAnswered() || entry.hello() == HelloStatus.NO_PROCESS);
    return node.isSilent()
        || failsKubeletCheck(nodes, node.name)
        || (!kernelAnswers && node.stage != Stage.PROBING);
  }

  private void onWithdrawalOutcome(SilentNode node, Outcome outcome) {
    node.withdrawn.addAll(outcome.withdrawn());
    withdrawnPods.count(outcome.withdrawn().size());
    boolean missing = silentNodes.containsValue(node);
    if (missing && node.isWorthRetrying(outcome, System.nanoTime())) {
      if (node.isNewFinding(outcome.problem())) {
        LOG.atWarn()
            .addKeyValue("node", node.name)
            .addKeyValue("reason", outcome.problem())
            .log("a dead node's pods are not withdrawn yet; trying again");
      }
      node.end(Optional.empty());
      node.stage = Stage.PROBING;
      probeIn(PROBE_INTERVAL, node);
      return;
    }
    node.stage = Stage.CLOSED;
    Withdrawn result =
        new Withdrawn(
            node.name,
            Instant.now(),
            self,
            node.withdrawn.size(),
            outcome.skippedPods(),
            outcome.problem());
    LOG.atWarn().addKeyValue("node", node.name).log("{}", WithdrawnText.of(result));
    node.end(WithdrawnText.event(result));
    if (missing) {
      withdrawnPods.withdrawn(result);
      otherSpeakers.tellAll(result);
    } else {
      // Its speaker returned while the pods were being marked.
      recovery.release(node);
    }
  }

  private void onWithdrawn(Withdrawn result) {
    withdrawnPods.withdrawn(result);
    SilentNode node = silentNodes.get(result.node());
    if (node != null && node.stage != Stage.WITHDRAWING) {
      timers.cancel(node);
      node.end(Optional.empty());
      node.stage = Stage.CLOSED;
    }
  }

  /** The node's kubelet normally marks its pods ready again, but it may not be running. */
  private void scheduleTakeBack(String node) {
    context.scheduleOnce(
        KUBELET_SYNC,
        context.getSelf(),
        new Step(
            () ->
                report(node)
                    .filter(report -> !silentNodes.containsKey(node))
                    .ifPresent(
                        report ->
                            otherSpeakers.tell(Set.of(report.lane().host()), TakeBack.MARKS))));
  }
}
