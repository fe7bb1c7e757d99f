package io.herald.health.deadnodes;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.actor.typed.receptionist.Receptionist;
import io.herald.actors.nodes.NodeFeed;
import io.herald.actors.protocol.DeadNodeCommand;
import io.herald.actors.protocol.DeadNodeCommand.Examine;
import io.herald.actors.protocol.DeadNodeCommand.Examined;
import io.herald.actors.protocol.DeadNodeCommand.TakeBack;
import io.herald.actors.protocol.DeadNodeCommand.Withdrawn;
import io.herald.actors.replication.ClusterState;
import io.herald.actors.replication.SingleValue;
import io.herald.health.NodeEvidence;
import io.herald.health.deadnodes.verdict.Facts;
import io.herald.health.deadnodes.verdict.SharedVerdicts;
import io.herald.health.deadnodes.verdict.SilentNode;
import io.herald.health.deadnodes.verdict.VerdictAction;
import io.herald.health.deadnodes.verdict.VerdictAction.AnnounceReturn;
import io.herald.health.deadnodes.verdict.VerdictAction.AskVoters;
import io.herald.health.deadnodes.verdict.VerdictAction.LogVerdict;
import io.herald.health.deadnodes.verdict.VerdictAction.OnPods;
import io.herald.health.deadnodes.verdict.VerdictAction.Probe;
import io.herald.health.deadnodes.verdict.VerdictAction.ProbeForVote;
import io.herald.health.deadnodes.verdict.VerdictAction.ProbeLan;
import io.herald.health.deadnodes.verdict.VerdictAction.RecordAlive;
import io.herald.health.deadnodes.verdict.VerdictAction.StartTimer;
import io.herald.health.deadnodes.verdict.VerdictEvent;
import io.herald.health.deadnodes.verdict.VerdictEvent.HandledElsewhere;
import io.herald.health.deadnodes.verdict.VerdictEvent.LanProbed;
import io.herald.health.deadnodes.verdict.VerdictEvent.NodesChanged;
import io.herald.health.deadnodes.verdict.VerdictEvent.Probed;
import io.herald.health.deadnodes.verdict.VerdictEvent.TimerFired;
import io.herald.health.deadnodes.verdict.VerdictEvent.VoteCast;
import io.herald.health.deadnodes.verdict.Verdicts;
import io.herald.health.deadnodes.verdict.Voters;
import io.herald.health.neighbor.LanHostProbes;
import io.herald.health.probe.KubeletClient;
import io.herald.health.probe.TcpProbe;
import io.herald.model.api.PodWithdrawal;
import io.herald.model.nodes.NodeList;
import io.herald.model.nodes.NodeView;
import io.herald.model.report.TakeoverHarm;
import io.herald.model.snapshot.ServiceKey;
import io.herald.runtime.threads.Threads;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The actor that takes part in the speakers' votes on whether a silent node is dead, and marks a
 * dead node's pods not ready. Each speaker runs one.
 *
 * <p>{@link Verdicts} makes the decisions. This actor turns messages into its events, and carries
 * out the resulting actions: timers, probes, messages to other speakers, and calls to the API
 * server.
 */
public final class DeadNodes {
  private static final Logger log = LoggerFactory.getLogger(DeadNodes.class);
  private static final int THREADS = 8;

  /**
   * The time within which a running kubelet corrects the status of its pods. This matters when a
   * node that was declared dead returns, and this speaker fails to mark all its pods ready again.
   * This speaker leaves that to the kubelet for this long, and then asks the node's own speaker to
   * do it.
   */
  private static final Duration KUBELET_SYNC = Duration.ofSeconds(15);

  /**
   * The inputs and outputs that connect the {@link DeadNodes} actor to the rest of its speaker.
   *
   * @param self the name of this speaker's node
   * @param onDeclaredDead receives the names of the nodes that any speaker has declared dead, at
   *     the start and after each change. It must not block
   * @param health receives the list of the cluster's Nodes, and the probe results of the nodes
   *     without a speaker
   */
  public record Setup(
      String self,
      Verdicts.Role role,
      ClusterState cluster,
      WithdrawnPods withdrawnPods,
      Consumer<Set<String>> onDeclaredDead,
      NodeEvidence.Receiver health) {}

  /** Delivers the list of the cluster's Nodes that the allocator has published. */
  record NodesListed(NodeList list) implements DeadNodeCommand {}

  private record ViewPublished(NodeView view) implements DeadNodeCommand {}

  private record SpeakersListed(Receptionist.Listing listing) implements DeadNodeCommand {}

  private record ProbeEnded(VerdictEvent result) implements DeadNodeCommand {}

  private record TimerDue(String node) implements DeadNodeCommand {}

  private record RoundDue() implements DeadNodeCommand {}

  private record RepeatDue() implements DeadNodeCommand {}

  private record TakeBackDue(String node) implements DeadNodeCommand {}

  private final ActorContext<DeadNodeCommand> context;
  private final TimerScheduler<DeadNodeCommand> timers;
  private final Setup setup;
  private final KernelProber prober;
  private final Verdicts verdicts;
  private final Voter voter;
  private final SpeakerlessRounds rounds;
  private final Optional<PodMarker> marker;
  private final DeadNodePeers otherSpeakers = new DeadNodePeers();
  private final VerdictExchange exchange;

  private NodeView view = NodeView.EMPTY;
  private NodeList list = NodeList.NONE;

  /**
   * Creates the actor with probes that use the real network.
   *
   * @param local this node's address, with the port on which the speakers communicate
   * @param kubernetes marks the pods of dead nodes through the API server; empty if that is turned
   *     off
   */
  public static Behavior<DeadNodeCommand> create(
      Setup setup, InetSocketAddress local, LanHostProbes lan, Optional<PodWithdrawal> kubernetes) {
    var prober =
        new KernelProber(
            local,
            (ports, timeout) -> TcpProbe.connect(local.getAddress(), ports, timeout),
            lan,
            new KubeletClient(local.getAddress())::probe,
            () -> setup.cluster().speakers().values(),
            Threads.pool("herald-dead-nodes", THREADS, Integer.MAX_VALUE));
    Behavior<DeadNodeCommand> behavior =
        create(setup, prober, SpeakerlessProbeRound.toPort(local.getPort()), kubernetes);
    return Behaviors.setup(
        context -> {
          ActorRef<DeadNodeCommand> self = context.getSelf();
          context.watch(
              context.spawn(
                  SingleValue.NODE_LIST.follow(list -> self.tell(new NodesListed(list))),
                  "node-list"));
          return behavior;
        });
  }

  static Behavior<DeadNodeCommand> create(
      Setup setup,
      KernelProber prober,
      SpeakerlessProbeRound probeRound,
      Optional<PodWithdrawal> kubernetes) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers ->
                    new DeadNodes(context, timers, setup, prober, probeRound, kubernetes)
                        .receive()));
  }

  private DeadNodes(
      ActorContext<DeadNodeCommand> context,
      TimerScheduler<DeadNodeCommand> timers,
      Setup setup,
      KernelProber prober,
      SpeakerlessProbeRound probeRound,
      Optional<PodWithdrawal> kubernetes) {
    this.context = context;
    this.timers = timers;
    this.setup = setup;
    this.prober = prober;

    verdicts = new Verdicts(setup.role());
    exchange = new VerdictExchange(setup.self(), verdicts, otherSpeakers, setup.onDeclaredDead());
    voter = new Voter(setup.self(), prober);
    rounds =
        new SpeakerlessRounds(
            probeRound, found -> setup.health().receive(new NodeEvidence.Speakerless(found)));
    marker =
        kubernetes.map(
            api -> new PodMarker(setup.self(), api, setup.withdrawnPods(), new MarkerParent()));
    NodeFeed.of(context.getSystem())
        .subscribe(context.messageAdapter(NodeView.class, ViewPublished::new));
    otherSpeakers.join(
        context, context.messageAdapter(Receptionist.Listing.class, SpeakersListed::new));
  }

  private Behavior<DeadNodeCommand> receive() {
    return Behaviors.receive(DeadNodeCommand.class)
        .onMessage(ViewPublished.class, handler(this::onView))
        .onMessage(NodesListed.class, handler(this::onNodesListed))
        .onMessage(SpeakersListed.class, handler(this::onSpeakersListed))
        .onMessage(RoundDue.class, handler(due -> startRound()))
        .onMessage(TimerDue.class, handler(due -> apply(new TimerFired(due.node()))))
        .onMessage(ProbeEnded.class, handler(probe -> apply(probe.result())))
        .onMessage(Examine.class, handler(request -> voter.answer(request, facts())))
        .onMessage(Examined.class, handler(this::onExamined))
        .onMessage(Withdrawn.class, handler(this::onWithdrawn))
        .onMessage(PodMarker.Completion.class, handler(this::onCompletion))
        .onMessage(DeadNodeCommand.DeclaredDead.class, handler(this::onDeclaredDead))
        .onMessage(RepeatDue.class, handler(due -> repeatVerdicts()))
        .onMessage(TakeBackDue.class, handler(this::onTakeBackDue))
        .onMessage(TakeBack.class, handler(marks -> marker.ifPresent(PodMarker::takeBack)))
        .onSignal(PostStop.class, handler(stop -> rounds.close()))
        .build();
  }

  private static <M> akka.japi.function.Function<M, Behavior<DeadNodeCommand>> handler(
      Consumer<M> handler) {
    return message -> {
      handler.accept(message);
      return Behaviors.same();
    };
  }

  private void onView(ViewPublished published) {
    NodeView before = view;
    NodeView next = published.view();
    ClusterState cluster = setup.cluster();
    // The vote waits as long as a takeover of the node's addresses does. With policy Local, marking
    // its pods would move an address and cut its connections, however briefly the node was silent.
    view =
        next.awaitingUnproven(
            node -> TakeoverHarm.cutsAnyOf(node, cluster.plan(), cluster.speakers(), next::mayRun));
    apply(new NodesChanged(before));
  }

  private void onNodesListed(NodesListed listed) {
    list = listed.list();
    setup.withdrawnPods().update(facts());
    setup.health().receive(new NodeEvidence.Listed(list));
    if (setup.role() == Verdicts.Role.INITIATOR && !timers.isTimerActive(new RoundDue())) {
      startRound();
    }
  }

  private void onSpeakersListed(SpeakersListed listed) {
    otherSpeakers.update(listed.listing(), context.getSelf());
  }

  private void startRound() {
    Facts facts = facts();
    Voters voters = verdicts.voters(facts);
    Duration round = rounds.advance(facts, list, otherSpeakers.hosts(), voters, System.nanoTime());
    timers.startSingleTimer(new RoundDue(), round);
  }

  private void onExamined(Examined vote) {
    apply(new VoteCast(vote.node(), vote.voter(), vote.alive()));
  }

  private void onWithdrawn(Withdrawn result) {
    apply(new HandledElsewhere(result.node()));
    setup.withdrawnPods().withdrawn(result);
  }

  private void onCompletion(PodMarker.Completion completion) {
    marker.orElseThrow().complete(completion, System.nanoTime()).ifPresent(this::apply);
  }

  /**
   * Asks the speaker of a node that has returned to mark the node's pods ready again, unless the
   * node has gone silent again. The node's kubelet normally does that, but it may not be running.
   */
  private void onTakeBackDue(TakeBackDue due) {
    if (!verdicts.isSuspected(due.node())) {
      facts()
          .target(due.node())
          .ifPresent(target -> otherSpeakers.tell(Set.of(target.host()), TakeBack.MARKS));
    }
  }

  private void apply(VerdictEvent event) {
    Set<String> before = verdicts.declaredDead();
    Facts facts = facts();
    setup.withdrawnPods().update(facts);
    verdicts.handle(event, facts, System.nanoTime()).forEach(this::perform);
    if (!verdicts.declaredDead().equals(before)) {
      exchange.send(facts);
    }
    publishDeclaredDead();
  }

  private void onDeclaredDead(DeadNodeCommand.DeclaredDead message) {
    exchange.receive(message, System.nanoTime());
    publishDeclaredDead();
  }

  private void repeatVerdicts() {
    exchange.repeat(facts());
    publishDeclaredDead();
  }

  private void publishDeclaredDead() {
    exchange.publish(view, System.nanoTime());
    if (exchange.hasVerdicts() && !timers.isTimerActive(new RepeatDue())) {
      timers.startSingleTimer(new RepeatDue(), SharedVerdicts.REPEAT_INTERVAL);
    }
  }

  private void perform(VerdictAction action) {
    if (action instanceof StartTimer timer) {
      timers.startSingleTimer(new TimerDue(timer.node()), timer.delay());
    } else if (action instanceof Probe probe) {
      probe(probe.target());
    } else if (action instanceof AskVoters ask) {
      otherSpeakers.tell(ask.hosts(), new Examine(ask.node(), ask.kubelet(), context.getSelf()));
    } else if (action instanceof ProbeForVote probe) {
      voter.vote(probe.target(), context.getSelf());
    } else if (action instanceof ProbeLan probe) {
      probeLan(probe.target());
    } else if (action instanceof LogVerdict vote) {
      log.atInfo()
          .addKeyValue("node", vote.node())
          .addKeyValue("verdict", vote.verdict())
          .addKeyValue("silentTo", vote.silentTo())
          .log("voted on a silent node");
    } else if (action instanceof AnnounceReturn back) {
      otherSpeakers.tellAll(new Examined(back.node(), setup.self(), true));
    } else if (action instanceof RecordAlive alive) {
      setup.withdrawnPods().returned(alive.node());
    } else if (action instanceof OnPods onPods) {
      marker.ifPresent(pods -> pods.perform(onPods));
    }
  }

  private void probe(SilentNode target) {
    context.pipeToSelf(
        prober.respondsQuickly(target),
        (alive, failure) -> new ProbeEnded(new Probed(target.node(), failure != null || alive)));
  }

  private void probeLan(SilentNode target) {
    context.pipeToSelf(
        prober.otherHostResponds(target),
        (heard, failure) -> new ProbeEnded(new LanProbed(target.node(), failure == null && heard)));
  }

  private Facts facts() {
    // Ignore the list of Nodes if it was written by an older allocator than the plan. The new
    // allocator has not updated the list yet, so it may be outdated.
    boolean current = list.term() >= setup.cluster().plan().version().term();
    return new Facts(
        setup.self(), setup.cluster().speakers(), current ? list : NodeList.NONE, view);
  }

  private final class MarkerParent implements PodMarker.Parent {
    @Override
    public void post(PodMarker.Completion completion) {
      context.getSelf().tell(completion);
    }

    @Override
    public Set<ServiceKey> announcedServices() {
      return setup.cluster().plan().assignments().values().stream()
          .flatMap(assignment -> assignment.services().stream())
          .collect(Collectors.toSet());
    }

    @Override
    public CompletionStage<Boolean> kubeletResponds(String node) {
      return facts()
          .target(node)
          .map(prober::kubeletResponds)
          .orElse(CompletableFuture.completedStage(false));
    }

    @Override
    public void tellOthers(Withdrawn result) {
      otherSpeakers.tellAll(result);
    }

    @Override
    public void scheduleTakeBack(String node) {
      context.scheduleOnce(KUBELET_SYNC, context.getSelf(), new TakeBackDue(node));
    }
  }
}
