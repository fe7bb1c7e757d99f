package io.herald.health.deadnodes;

import io.herald.actors.inbox.Inbox;
import io.herald.actors.protocol.DeadNodeCommand;
import io.herald.actors.protocol.DeadNodeCommand.Examine;
import io.herald.actors.protocol.DeadNodeCommand.Examined;
import io.herald.actors.protocol.DeadNodeCommand.TakeBack;
import io.herald.actors.protocol.DeadNodeCommand.Withdrawn;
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
import io.herald.model.api.PodWithdrawal;
import io.herald.model.nodes.NodeList;
import io.herald.model.nodes.NodeView;
import io.herald.model.snapshot.ServiceKey;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The logic of the {@link DeadNodes} actor, which also runs in the simulation. Not thread-safe.
 *
 * <p>{@link Verdicts} makes the decisions. This class turns messages into its events, and carries
 * out the resulting actions: timers, probes, messages to other speakers, and calls to the API
 * server.
 */
public final class DeadNodesCore {
  private static final Logger log = LoggerFactory.getLogger(DeadNodes.class);

  /**
   * The time within which a running kubelet corrects the status of its pods. This matters when a
   * node that was declared dead returns, and this speaker fails to mark all its pods ready again.
   * This speaker leaves that to the kubelet for this long, and then asks the node's own speaker to
   * do it.
   */
  private static final Duration KUBELET_SYNC = Duration.ofSeconds(15);

  /** Sends messages to the other speakers that are reachable in the Akka cluster. */
  public interface Peers {
    /** Returns the IP addresses of those speakers. */
    Set<String> hosts();

    void tell(Set<String> hosts, DeadNodeCommand message);

    void tellAll(DeadNodeCommand message);

    /** Sends an {@link Examine}, whose replies arrive as messages to this core. */
    void askToExamine(Set<String> hosts, String node, boolean kubelet);
  }

  /** Delivers the list of the cluster's Nodes that the allocator has published. */
  public record NodesListed(NodeList list) implements DeadNodeCommand {}

  /** Delivers the failure detector's new view of the other nodes. */
  public record ViewPublished(NodeView view) implements DeadNodeCommand {}

  private record ProbeEnded(VerdictEvent result) implements DeadNodeCommand {}

  private record TimerDue(String node) implements DeadNodeCommand {}

  private record RoundDue() implements DeadNodeCommand {}

  private record RepeatDue() implements DeadNodeCommand {}

  /** Includes the time of the node's return, so that each return has a timer of its own. */
  private record TakeBackDue(String node, long returnedAt) implements DeadNodeCommand {}

  private final Inbox<DeadNodeCommand> inbox;
  private final DeadNodes.Setup setup;
  private final KernelProber prober;
  private final Verdicts verdicts;
  private final Voter voter;
  private final SpeakerlessRounds rounds;
  private final Optional<PodMarker> marker;
  private final Peers otherSpeakers;
  private final VerdictExchange exchange;

  private NodeView view = NodeView.EMPTY;
  private NodeList list = NodeList.NONE;

  /**
   * Creates a core that knows of no other node yet.
   *
   * @param kubernetes marks the pods of dead nodes through the API server; empty if that is turned
   *     off
   */
  public DeadNodesCore(
      Inbox<DeadNodeCommand> inbox,
      DeadNodes.Setup setup,
      Peers otherSpeakers,
      KernelProber prober,
      SpeakerlessProbeRound probeRound,
      Optional<PodWithdrawal> kubernetes) {
    this.inbox = inbox;
    this.otherSpeakers = otherSpeakers;
    this.setup = setup;
    this.prober = prober;

    verdicts = new Verdicts(setup.role());
    exchange =
        new VerdictExchange(
            setup.self(),
            verdicts,
            otherSpeakers,
            setup
                .onDeclaredDead()
                .andThen(dead -> setup.health().receive(new NodeEvidence.DeclaredDead(dead))));
    voter = new Voter(setup.self(), prober);
    rounds =
        new SpeakerlessRounds(
            probeRound, found -> setup.health().receive(new NodeEvidence.Speakerless(found)));
    marker =
        kubernetes.map(
            api -> new PodMarker(setup.self(), api, setup.withdrawnPods(), new MarkerParent()));
  }

  /** Handles one message. */
  public void handle(DeadNodeCommand message) {
    if (message instanceof ViewPublished published) {
      onView(published);
    } else if (message instanceof NodesListed listed) {
      onNodesListed(listed);
    } else if (message instanceof RoundDue) {
      startRound();
    } else if (message instanceof TimerDue due) {
      apply(new TimerFired(due.node()));
    } else if (message instanceof ProbeEnded probe) {
      apply(probe.result());
    } else if (message instanceof Examine request) {
      voter.answer(request, facts());
    } else if (message instanceof Examined vote) {
      onExamined(vote);
    } else if (message instanceof Withdrawn result) {
      onWithdrawn(result);
    } else if (message instanceof PodMarker.Completion completion) {
      onCompletion(completion);
    } else if (message instanceof DeadNodeCommand.DeclaredDead declared) {
      onDeclaredDead(declared);
    } else if (message instanceof RepeatDue) {
      repeatVerdicts();
    } else if (message instanceof TakeBackDue due) {
      onTakeBackDue(due);
    } else if (message instanceof TakeBack) {
      marker.ifPresent(PodMarker::takeBack);
    }
  }

  /** Closes the sockets of the probes that are under way. */
  void close() {
    rounds.close();
  }

  private void onView(ViewPublished published) {
    NodeView before = view;
    view = published.view();
    apply(new NodesChanged(before));
  }

  private void onNodesListed(NodesListed listed) {
    list = listed.list();
    setup.withdrawnPods().update(facts());
    setup.health().receive(new NodeEvidence.Listed(list));
    if (setup.role() == Verdicts.Role.INITIATOR && !inbox.isTimerActive(new RoundDue())) {
      startRound();
    }
  }

  private void startRound() {
    Facts facts = facts();
    Voters voters = verdicts.voters(facts);
    Duration round = rounds.advance(facts, list, otherSpeakers.hosts(), voters, inbox.nanoTime());
    inbox.startSingleTimer(new RoundDue(), round);
  }

  private void onExamined(Examined vote) {
    apply(new VoteCast(vote.node(), vote.voter(), vote.alive()));
  }

  private void onWithdrawn(Withdrawn result) {
    apply(new HandledElsewhere(result.node()));
    setup.withdrawnPods().withdrawn(result);
  }

  private void onCompletion(PodMarker.Completion completion) {
    marker.orElseThrow().complete(completion, inbox.nanoTime()).ifPresent(this::apply);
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
    verdicts.handle(event, facts, inbox.nanoTime()).forEach(this::perform);
    if (!verdicts.declaredDead().equals(before)) {
      exchange.send(facts);
    }
    publishDeclaredDead();
  }

  private void onDeclaredDead(DeadNodeCommand.DeclaredDead message) {
    exchange.receive(message, inbox.nanoTime());
    publishDeclaredDead();
  }

  private void repeatVerdicts() {
    exchange.repeat(facts());
    publishDeclaredDead();
  }

  private void publishDeclaredDead() {
    exchange.publish(view, inbox.nanoTime());
    if (exchange.hasVerdicts() && !inbox.isTimerActive(new RepeatDue())) {
      inbox.startSingleTimer(new RepeatDue(), SharedVerdicts.REPEAT_INTERVAL);
    }
  }

  private void perform(VerdictAction action) {
    if (action instanceof StartTimer timer) {
      inbox.startSingleTimer(new TimerDue(timer.node()), timer.delay());
    } else if (action instanceof Probe probe) {
      probe(probe.target());
    } else if (action instanceof AskVoters ask) {
      otherSpeakers.askToExamine(ask.hosts(), ask.node(), ask.kubelet());
    } else if (action instanceof ProbeForVote probe) {
      voter.vote(probe.target(), inbox::post);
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
    prober
        .respondsQuickly(target)
        .whenComplete(
            (alive, failure) ->
                inbox.post(new ProbeEnded(new Probed(target.node(), failure != null || alive))));
  }

  private void probeLan(SilentNode target) {
    prober
        .otherHostResponds(target)
        .whenComplete(
            (heard, failure) ->
                inbox.post(new ProbeEnded(new LanProbed(target.node(), failure == null && heard))));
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
      inbox.post(completion);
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
    public Instant now() {
      return inbox.now();
    }

    @Override
    public void tellOthers(Withdrawn result) {
      otherSpeakers.tellAll(result);
    }

    @Override
    public void scheduleTakeBack(String node) {
      inbox.startSingleTimer(new TakeBackDue(node, inbox.nanoTime()), KUBELET_SYNC);
    }
  }
}
