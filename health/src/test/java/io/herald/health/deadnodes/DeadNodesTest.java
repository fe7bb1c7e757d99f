package io.herald.health.deadnodes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.receptionist.Receptionist;
import akka.actor.typed.receptionist.ServiceKey;
import io.herald.actors.nodes.NodeFeed;
import io.herald.actors.protocol.DeadNodeCommand;
import io.herald.actors.protocol.DeadNodeCommand.Examine;
import io.herald.actors.protocol.DeadNodeCommand.Examined;
import io.herald.actors.protocol.DeadNodeCommand.Withdrawn;
import io.herald.actors.replication.ClusterState;
import io.herald.health.NodeEvidence;
import io.herald.health.deadnodes.verdict.SilentNode;
import io.herald.health.deadnodes.verdict.Verdicts;
import io.herald.health.neighbor.LanHostProbes;
import io.herald.health.neighbor.LanHostProbes.Result;
import io.herald.health.probe.PendingProbe;
import io.herald.health.probe.TcpProbe;
import io.herald.model.api.Event;
import io.herald.model.api.PodWithdrawal;
import io.herald.model.api.PodWithdrawal.Outcome;
import io.herald.model.meta.ObjectRef;
import io.herald.model.net.IpAddress;
import io.herald.model.nodes.HeartbeatStatus;
import io.herald.model.nodes.NodeList;
import io.herald.model.nodes.NodeStatus;
import io.herald.model.nodes.NodeView;
import io.herald.model.nodes.SpeakerlessNode;
import io.herald.model.plan.MemberId;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.NodeFailure;
import io.herald.model.testing.Takeovers;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("actors")
@Tag("slow")
class DeadNodesTest {

  private static final ObjectRef POD = new ObjectRef("v1", "Pod", "default", "web-1", "uid-1");
  private static final Outcome ONE_POD = new Outcome(List.of(POD), 0, "", false);
  private static final Duration SHORT = Duration.ofMillis(700);

  private final ActorTestKit kit = ActorTestKit.create();
  private final ClusterState speakers = new ClusterState();
  private final WithdrawnPods withdrawnPods = new WithdrawnPods();
  private final Kubernetes kubernetes = new Kubernetes();
  private final Set<IpAddress> poweredOff = ConcurrentHashMap.newKeySet();
  private final Set<IpAddress> answered = ConcurrentHashMap.newKeySet();
  private volatile boolean kubeletAnswers;
  private final Set<String> probed = ConcurrentHashMap.newKeySet();
  private volatile boolean alive;
  private volatile Result unanswered = Result.SILENT;
  private volatile boolean othersHeard = true;
  private final List<Set<String>> declaredDead = new CopyOnWriteArrayList<>();
  private Verdicts.Role role = Verdicts.Role.INITIATOR;
  private Optional<PodWithdrawal> api = Optional.of(kubernetes);

  /** Records the calls that it receives. */
  private static final class Kubernetes implements PodWithdrawal, PodWithdrawal.Session {
    volatile boolean cancelled;
    final List<Set<String>> withdrawn = Collections.synchronizedList(new ArrayList<>());
    final List<Event> events = Collections.synchronizedList(new ArrayList<>());
    volatile Supplier<Outcome> outcome = () -> ONE_POD;
    volatile Optional<CompletableFuture<Outcome>> pending = Optional.empty();
    volatile int takenBack;
    final AtomicInteger lists = new AtomicInteger();
    final List<List<ObjectRef>> released = new CopyOnWriteArrayList<>();

    @Override
    public Session open(String node) {
      lists.incrementAndGet();
      return this;
    }

    @Override
    public CompletionStage<Outcome> withdraw(
        Set<String> silent,
        Set<io.herald.model.snapshot.ServiceKey> announced,
        Collection<ObjectRef> before) {
      withdrawn.add(silent);
      return pending.orElseGet(() -> CompletableFuture.completedFuture(outcome.get()));
    }

    @Override
    public void cancel() {
      cancelled = true;
    }

    @Override
    public void end(Optional<Event> event) {
      event.ifPresent(events::add);
    }

    @Override
    public CompletionStage<Integer> takeBack(String node) {
      takenBack++;
      return CompletableFuture.completedFuture(1);
    }

    @Override
    public CompletionStage<Integer> release(String node, List<ObjectRef> pods) {
      released.add(pods);
      return CompletableFuture.completedFuture(pods.size());
    }
  }

  private final class Signs extends KernelProber {
    Signs() {
      super(
          new InetSocketAddress("127.0.0.1", 1),
          new RealKernel((ports, timeout) -> TcpProbe.Result.NONE, Runnable::run),
          LanHostProbes.NONE,
          host -> new CompletableFuture<>(),
          List::of);
    }

    @Override
    CompletionStage<Boolean> respondsQuickly(SilentNode node) {
      return CompletableFuture.completedFuture(alive);
    }

    @Override
    CompletionStage<Result> probe(SilentNode node) {
      probed.add(node.node());
      return CompletableFuture.completedFuture(alive ? Result.ANSWERED : unanswered);
    }

    @Override
    CompletionStage<Boolean> kubeletResponds(SilentNode node) {
      return CompletableFuture.completedFuture(kubeletAnswers);
    }

    @Override
    CompletionStage<Boolean> otherHostResponds(SilentNode node) {
      return CompletableFuture.completedFuture(othersHeard);
    }
  }

  @AfterEach
  void stop() {
    kit.shutdownTestKit();
  }

  /** Starts the actor for a cluster with these nodes, the first of which is the local node. */
  private ActorRef<DeadNodeCommand> start(String... nodes) {
    Map<String, SpeakerReport> reports = new HashMap<>();
    for (int i = 0; i < nodes.length; i++) {
      MemberId memberId = new MemberId("192.168.1." + (i + 1) + ":7946#1");
      reports.put(nodes[i], new SpeakerReport(nodes[i], memberId, List.of(), false, 1));
    }
    speakers.updateSpeakers(reports);
    return kit.spawn(
        DeadNodes.create(
            new DeadNodes.Setup(
                nodes[0], role, speakers, withdrawnPods, declaredDead::add, this::record),
            new Signs(),
            new SpeakerlessProbeRound(this::heartbeat),
            api));
  }

  /** This method and the next one replace a failure detector whose proof takes no time. */
  private synchronized void record(NodeEvidence evidence) {
    if (evidence instanceof NodeEvidence.Speakerless found) {
      NodeFeed feed = NodeFeed.of(kit.system());
      feed.publish(Takeovers.withProvenOutages(feed.current().withSpeakerless(found.states())));
    }
  }

  private synchronized void publish(NodeView view) {
    NodeFeed feed = NodeFeed.of(kit.system());
    feed.publish(Takeovers.withProvenOutages(view.withSpeakerless(feed.current().speakerless())));
  }

  private void heartbeat(HeartbeatStatus status) {
    publish(status, Map.of());
  }

  private void publish(HeartbeatStatus status, Map<String, NodeFailure> failures) {
    NodeView.Entry entry =
        new NodeView.Entry(NodeStatus.NODE_DOWN, 0, status, false, false, "192.168.1.2");
    publish(new NodeView(Map.of("dead", entry), Set.of("dead"), failures));
  }

  private void silent(String... nodes) {
    Map<String, NodeView.Entry> entries = new HashMap<>();
    for (String node : nodes) {
      entries.put(
          node,
          new NodeView.Entry(NodeStatus.NODE_DOWN, 0, HeartbeatStatus.SILENT, false, false, ""));
    }
    publish(new NodeView(entries, entries.keySet(), Map.of()));
  }

  /** The Nodes have the addresses that {@link #start} gives to speakers, in the same order. */
  private static DeadNodesCore.NodesListed listed(String... nodes) {
    Map<String, NodeList.Entry> entries = new HashMap<>();
    for (int i = 0; i < nodes.length; i++) {
      entries.put(nodes[i], new NodeList.Entry(List.of(address(i + 1)), false));
    }
    return new DeadNodesCore.NodesListed(new NodeList(1, entries));
  }

  private static IpAddress address(int number) {
    return IpAddress.parse("192.168.1." + number);
  }

  private PendingProbe heartbeat(IpAddress address) {
    if (poweredOff.contains(address)) {
      return () -> TcpProbe.Result.NONE;
    }
    answered.add(address);
    return () -> TcpProbe.Result.REFUSED;
  }

  /** Starts one speaker, with three nodes that have no speaker and have answered its probes. */
  private ActorRef<DeadNodeCommand> startWithWorkers() {
    ActorRef<DeadNodeCommand> deadNodes = start("self");
    deadNodes.tell(listed("self", "dead", "third", "fourth"));
    await().until(() -> answered.size() + poweredOff.size() == 3);
    return deadNodes;
  }

  /** Repeats the votes until the node is dead, because only votes within a round count. */
  private void vote(ActorRef<DeadNodeCommand> deadNodes, String node, String... voters) {
    await()
        .until(
            () -> {
              for (String voter : voters) {
                deadNodes.tell(new Examined(node, voter, false));
              }
              return !withdrawnPods.dead().isEmpty();
            });
  }

  private void expectNothingWritten(Duration time) {
    await().during(time).until(kubernetes.withdrawn::isEmpty);
  }

  private void awaitWithdrawal() {
    await().until(() -> !withdrawnPods.dead().isEmpty());
  }

  @Test
  void twoNodes_otherOneDead_itsPodsAreWithdrawn_andAllSpeakersAreNotified() {
    TestProbe<DeadNodeCommand> other = kit.createTestProbe();
    var key = ServiceKey.create(DeadNodeCommand.class, "dead-nodes");
    kit.system().receptionist().tell(Receptionist.register(key, other.ref()));
    // The receptionist's listing must reach the actor before the heartbeat status. It has been sent
    // once the actor runs and the receptionist has answered a later request.
    start("self", "dead").tell(DeadNodeCommand.TakeBack.MARKS);
    await().until(() -> kubernetes.takenBack == 1);
    TestProbe<Receptionist.Listing> listings = kit.createTestProbe();
    kit.system().receptionist().tell(Receptionist.find(key, listings.ref()));
    listings.receiveMessage();
    heartbeat(HeartbeatStatus.SILENT);
    Withdrawn told = other.expectMessageClass(Withdrawn.class);
    assertThat(told.node()).isEqualTo("dead");
    assertThat(told.pods()).isEqualTo(1);
    assertThat(kubernetes.withdrawn).containsExactly(Set.of("dead"));
    assertThat(withdrawnPods.pods()).isEqualTo(1);
    assertThat(kubernetes.events)
        .singleElement()
        .satisfies(
            event -> {
              assertThat(event.reason()).isEqualTo("EndpointsWithdrawn");
              assertThat(event.regarding().name()).isEqualTo("dead");
              assertThat(event.message()).contains("1 pod was declared not ready");
            });
  }

  @Test
  void twoNodes_noOtherHostHeardOnTheLan_nothingIsWritten() {
    othersHeard = false;
    start("self", "dead");
    heartbeat(HeartbeatStatus.SILENT);
    expectNothingWritten(SHORT);
  }

  @Test
  void crashedSpeaker_nodeAnswers_isLeftAlone_untilTheNodeDiesAsWell() {
    alive = true;
    start("self", "dead");
    heartbeat(HeartbeatStatus.SILENT);
    expectNothingWritten(SHORT);
    alive = false;
    awaitWithdrawal();
  }

  @Test
  void kernelAnswers_podsAreWithdrawnOnlyWhenTheKubeletCheckFails() {
    alive = true;
    start("self", "dead");
    publish(
        HeartbeatStatus.NO_PROCESS, Map.of("dead", NodeFailure.of(NodeFailure.Check.FORWARDING)));
    expectNothingWritten(SHORT);

    publish(HeartbeatStatus.NO_PROCESS, Map.of("dead", NodeFailure.of(NodeFailure.Check.KUBELET)));

    awaitWithdrawal();
  }

  @Test
  void voteOnTheKubelet_ignoresTheKernel_butNotASpeakerThatIsHeard() {
    alive = true;
    TestProbe<DeadNodeCommand> asker = kit.createTestProbe();
    ActorRef<DeadNodeCommand> deadNodes = start("self", "dead", "asker");

    deadNodes.tell(new Examine("dead", true, asker.ref()));
    asker.expectMessage(new Examined("dead", "self", false));

    heartbeat(HeartbeatStatus.HEARD);
    deadNodes.tell(new Examine("dead", true, asker.ref()));
    asker.expectMessage(new Examined("dead", "self", true));
  }

  @Test
  void threeNodes_requiresAnotherVoter() {
    ActorRef<DeadNodeCommand> deadNodes = start("self", "dead", "third");
    heartbeat(HeartbeatStatus.SILENT);
    expectNothingWritten(SHORT);
    vote(deadNodes, "dead", "third");
  }

  @Test
  void voterThatCouldNotProbe_abstains() {
    unanswered = Result.NOT_PROBED;
    TestProbe<DeadNodeCommand> asker = kit.createTestProbe();
    start("self", "dead", "asker").tell(new Examine("dead", false, asker.ref()));
    await().until(() -> probed.contains("dead"));
    asker.expectNoMessage(SHORT);
  }

  @Test
  void initiatorThatCouldNotProbe_leavesTheVerdictToAMajorityOfVoters() {
    unanswered = Result.NOT_PROBED;
    ActorRef<DeadNodeCommand> deadNodes = start("self", "dead", "c", "d", "e");
    silent("dead");
    vote(deadNodes, "dead", "c", "d", "e");
  }

  @Test
  void halfOfTheNodesAreSilent_noVoteIsHeld() {
    start("self", "dead", "c", "d");
    silent("dead", "c");
    expectNothingWritten(SHORT);
    assertThat(probed).isEmpty();
  }

  @Test
  void deletedNode_isNotCounted() {
    ActorRef<DeadNodeCommand> deadNodes = start("self", "dead", "third", "deleted");
    deadNodes.tell(listed("self", "dead", "third"));
    silent("dead", "deleted");
    vote(deadNodes, "dead", "third");
  }

  @Test
  void undecidedVotes_listThePodsOnlyOnce_andAgainAfterTheVerdict() {
    ActorRef<DeadNodeCommand> deadNodes = start("self", "dead", "third");
    heartbeat(HeartbeatStatus.SILENT);
    await().until(() -> kubernetes.lists.get() > 0);
    expectNothingWritten(Duration.ofSeconds(3));
    assertThat(kubernetes.lists).hasValue(1);

    vote(deadNodes, "dead", "third");
    assertThat(kubernetes.lists).hasValue(2);
  }

  @Test
  void partitionedSpeaker_listsNothing() {
    start("self", "dead", "third");
    silent("dead", "third");
    expectNothingWritten(SHORT);
    assertThat(kubernetes.lists).hasValue(0);
  }

  @Test
  void silentNodeHandledByAnotherSpeaker_doesNotCountAsServing() {
    ActorRef<DeadNodeCommand> deadNodes = start("self", "dead", "c", "d", "e", "other", "g");
    silent("dead", "other");
    vote(deadNodes, "dead", "c", "d", "e");
    assertThat(kubernetes.withdrawn).containsExactly(Set.of("dead", "other"));
  }

  @ParameterizedTest
  @CsvSource({"HEARD, 1", "RESTARTED, 0"})
  void nodeIsBack_marksAreRevertedAtOnce_onlyIfItsProcessIsTheSame(HeartbeatStatus back, int pods) {
    start("self", "dead");
    heartbeat(HeartbeatStatus.SILENT);
    awaitWithdrawal();

    heartbeat(back);

    await().until(() -> !kubernetes.released.isEmpty());
    assertThat(kubernetes.released).containsExactly(Collections.nCopies(pods, POD));
  }

  @Test
  void nodeIsBackWhilePodsAreMarked_markingIsCancelledAndReverted() {
    CompletableFuture<Outcome> written = new CompletableFuture<>();
    kubernetes.pending = Optional.of(written);
    start("self", "dead");
    heartbeat(HeartbeatStatus.SILENT);
    await().until(() -> !kubernetes.withdrawn.isEmpty());

    heartbeat(HeartbeatStatus.HEARD);
    await().until(() -> kubernetes.cancelled);
    written.complete(ONE_POD);

    await().until(() -> !kubernetes.released.isEmpty());
    assertThat(kubernetes.released).containsExactly(List.of(POD));
  }

  @ParameterizedTest
  @CsvSource({"true, 1", "false, 0"})
  void nodeWithoutSpeaker_isWithdrawn_andRestoredIfItsKubeletAnswers(boolean kubelet, int pods) {
    kubeletAnswers = kubelet;
    startWithWorkers();
    poweredOff.add(address(2));
    awaitWithdrawal();
    assertThat(kubernetes.withdrawn).containsExactly(Set.of("dead"));

    poweredOff.clear();

    await().until(() -> !kubernetes.released.isEmpty());
    assertThat(kubernetes.released).containsExactly(Collections.nCopies(pods, POD));
    assertThat(withdrawnPods.dead()).isEmpty();
  }

  @Test
  void nodeWithoutSpeaker_behindANewFirewall_isLeftAlone() {
    alive = true;
    startWithWorkers();
    poweredOff.add(address(2));
    expectNothingWritten(Duration.ofSeconds(2));
  }

  @Test
  void nodeWithoutSpeaker_thatNeverAnswered_isNeitherJudgedNorVotedOn() {
    poweredOff.add(address(2));
    ActorRef<DeadNodeCommand> deadNodes = startWithWorkers();
    expectNothingWritten(Duration.ofSeconds(2));

    TestProbe<DeadNodeCommand> asker = kit.createTestProbe();
    deadNodes.tell(new Examine("dead", false, asker.ref()));
    deadNodes.tell(new Examine("third", false, asker.ref()));
    asker.expectMessage(new Examined("third", "self", false));
  }

  @Test
  void speakerThatLosesMostNodes_judgesNone() {
    startWithWorkers();
    poweredOff.addAll(Set.of(address(2), address(3), address(4)));
    expectNothingWritten(Duration.ofSeconds(2));
    assertThat(kubernetes.lists).hasValue(0);
  }

  @Test
  void allocatorOfAnEarlierRelease_outdatedNodeList_isNotUsedForVerdicts() {
    startWithWorkers();
    speakers.updatePlan(new Plan(new PlanVersion(2, 1), new TreeMap<>(), List.of()));
    poweredOff.add(address(2));
    expectNothingWritten(Duration.ofSeconds(2));
  }

  @Test
  void deadNodeWithoutSpeakerIsDeleted_isForgotten() {
    ActorRef<DeadNodeCommand> deadNodes = startWithWorkers();
    poweredOff.add(address(4));
    awaitWithdrawal();
    deadNodes.tell(listed("self", "dead", "third"));
    await().until(() -> withdrawnPods.dead().isEmpty());
  }

  @Test
  void serverThatFails_isRetried() {
    kubernetes.outcome =
        () -> kubernetes.withdrawn.size() < 2 ? new Outcome(List.of(), 0, "503", true) : ONE_POD;
    start("self", "dead");
    heartbeat(HeartbeatStatus.SILENT);
    awaitWithdrawal();
    assertThat(kubernetes.withdrawn).hasSize(2);
    assertThat(kubernetes.events).hasSize(1);
  }

  @Test
  void withoutThePolicy_reportsIt_once() {
    kubernetes.outcome = () -> new Outcome(List.of(), 0, "the policy is not in force", false);
    start("self", "dead");
    heartbeat(HeartbeatStatus.SILENT);
    awaitWithdrawal();
    assertThat(kubernetes.events)
        .singleElement()
        .satisfies(
            event -> {
              assertThat(event.reason()).isEqualTo("EndpointsNotWithdrawn");
              assertThat(event.message()).contains("the policy is not in force");
            });
  }

  @Test
  void anotherSpeakerHasWithdrawnThePods_isNotRepeated() {
    // The second predecessor of the silent node waits for the first predecessor.
    ActorRef<DeadNodeCommand> deadNodes = start("self", "second", "dead");
    heartbeat(HeartbeatStatus.SILENT);
    deadNodes.tell(new Withdrawn("dead", Instant.now(), "second", 3, 0, ""));
    deadNodes.tell(new Examined("dead", "second", false));
    expectNothingWritten(Duration.ofSeconds(3));
    assertThat(withdrawnPods.dead()).hasSize(1);
    heartbeat(HeartbeatStatus.HEARD);
    await().until(() -> withdrawnPods.dead().isEmpty());
  }

  /** Returns the nodes that are listed as dead once the actor has handled all earlier messages. */
  private List<String> listedAsDead(ActorRef<DeadNodeCommand> deadNodes) {
    int before = kubernetes.takenBack;
    deadNodes.tell(DeadNodeCommand.TakeBack.MARKS);
    await().until(() -> kubernetes.takenBack > before);
    return withdrawnPods.dead().stream().map(Withdrawn::node).toList();
  }

  @ParameterizedTest
  @CsvSource({"self", "dead"})
  void withdrawalArrivesAfterTheNodeIsBack_theNodeIsNotListed(String node) {
    ActorRef<DeadNodeCommand> deadNodes = start("self", "dead", "third");
    listedAsDead(deadNodes);
    heartbeat(HeartbeatStatus.HEARD);

    deadNodes.tell(new Examined(node, "third", true));
    deadNodes.tell(new Withdrawn(node, Instant.now(), "third", 1, 0, ""));

    assertThat(listedAsDead(deadNodes)).isEmpty();
  }

  @Test
  void deadNodeIsDeleted_isNoLongerListed() {
    ActorRef<DeadNodeCommand> deadNodes = start("self", "dead");
    heartbeat(HeartbeatStatus.SILENT);
    awaitWithdrawal();

    deadNodes.tell(listed("self"));

    assertThat(listedAsDead(deadNodes)).isEmpty();
  }

  @Test
  void examine_repliesWithItsFinding() {
    TestProbe<DeadNodeCommand> asker = kit.createTestProbe();
    ActorRef<DeadNodeCommand> deadNodes = start("self", "dead", "asker");
    deadNodes.tell(new Examine("dead", false, asker.ref()));
    asker.expectMessage(new Examined("dead", "self", false));
  }

  @Test
  void takeBack_triesToRevertTheMarksOfLocalPods() {
    start("self", "other").tell(DeadNodeCommand.TakeBack.MARKS);
    await().until(() -> kubernetes.takenBack == 1);
  }

  @ParameterizedTest
  @CsvSource({"true", "false"})
  void apiServerHangsOrIsNotUsed_verdictsBeginAndEndAnyway(boolean used) {
    kubernetes.pending = Optional.of(new CompletableFuture<>());
    api = used ? api : Optional.empty();
    start("self", "dead");

    heartbeat(HeartbeatStatus.SILENT);
    await().until(() -> declaredDead.size() == 2);
    heartbeat(HeartbeatStatus.HEARD);
    heartbeat(HeartbeatStatus.SILENT);
    await().until(() -> declaredDead.size() == 4);

    assertThat(declaredDead).containsExactly(Set.of(), Set.of("dead"), Set.of(), Set.of("dead"));
  }

  @Test
  void nodeDiesAgainBeforeItsMarksAreReverted_isMarkedAgainAfterwards() {
    CompletableFuture<Outcome> written = new CompletableFuture<>();
    kubernetes.pending = Optional.of(written);
    start("self", "dead");
    heartbeat(HeartbeatStatus.SILENT);
    await().until(() -> declaredDead.size() == 2);
    heartbeat(HeartbeatStatus.HEARD);
    heartbeat(HeartbeatStatus.SILENT);
    await().until(() -> declaredDead.size() == 4);
    assertThat(kubernetes.withdrawn).hasSize(1);

    written.complete(ONE_POD);

    awaitWithdrawal();
    assertThat(kubernetes.released).hasSize(1);
    assertThat(kubernetes.withdrawn).hasSize(2);
  }

  @Test
  void voterRole_startsNoVote_andProbesNoNodeWithoutSpeaker() {
    role = Verdicts.Role.VOTER;
    start("self", "dead").tell(listed("self", "dead", "worker"));
    heartbeat(HeartbeatStatus.SILENT);

    expectNothingWritten(SHORT);
    assertThat(answered).isEmpty();
  }

  @Test
  void nodeWithoutSpeaker_isInTheView_butNotAmongTheSpeakersThatAreDown() {
    startWithWorkers();
    poweredOff.add(address(2));
    awaitWithdrawal();

    silent("speaker");

    NodeView view = NodeFeed.of(kit.system()).current();
    assertThat(view.speakerless(SpeakerlessNode::isSilent)).containsExactly("dead");
    assertThat(view.down()).containsExactly("speaker");
  }
}
