package io.herald.allocator;

import akka.actor.Address;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.actor.typed.receptionist.Receptionist;
import akka.actor.typed.receptionist.ServiceKey;
import akka.cluster.ClusterEvent.CurrentClusterState;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import io.herald.actors.nodes.NodeFeed;
import io.herald.actors.protocol.AllocatorCommand;
import io.herald.actors.replication.Members;
import io.herald.actors.replication.TrustSetup;
import io.herald.model.api.KubernetesApi;
import io.herald.model.nodes.NodeView;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An actor on every speaker that starts an {@link AllocatorSupervisor} while {@link Election} says
 * that this speaker should contend for the Lease, and stops it otherwise. A speaker whose allocator
 * keeps failing or is stuck stops contending for {@link #STEP_DOWN_TIME}, so that another one takes
 * over. So does one whose TCP connections are blocked; see {@link BlockedMesh}. An allocator that
 * stays stuck never stops, so its speaker does not contend again; see {@link StuckAllocator}.
 */
public final class Elector {

  private static final Logger log = LoggerFactory.getLogger(Elector.class);

  /**
   * How long a speaker does not contend for the Lease after its allocator kept failing or was
   * stuck.
   */
  private static final Duration STEP_DOWN_TIME = Duration.ofMinutes(1);

  public sealed interface Command {}

  private record Nodes(NodeView view) implements Command {}

  private record Listed(Receptionist.Listing listing) implements Command {}

  private enum Event implements Command {
    RECONCILE,
    /**
     * The {@link AllocatorSupervisor} has stopped, and has closed its connection to the API server.
     */
    STOPPED
  }

  private final ActorContext<Command> context;
  private final Cluster cluster;
  private final TrustSetup trust;
  private final AllocatorSettings settings;
  private final AllocatorPorts ports;
  private final Consumer<Set<Address>> listener;
  private final BlockedMesh blockedMesh = new BlockedMesh();
  private Set<String> lostHosts = Set.of();
  private Election.Planners<Address> acting = new Election.Planners<>(Set.of(), Set.of());
  private long idleSince = System.nanoTime();
  private long steppedDownUntil = System.nanoTime();
  private @Nullable ActorRef<AllocatorCommand> supervisor;
  private boolean stopping;
  private int startCount;

  /** Whether the supervisor was told to stop because its allocator keeps failing or is stuck. */
  private boolean dismissed;

  /** The supervisor's latest connection to the API server. The supervisor's thread sets it. */
  private final AtomicReference<@Nullable KubernetesApi> connection = new AtomicReference<>();

  private Elector(
      ActorContext<Command> context,
      AllocatorSettings settings,
      AllocatorPorts ports,
      Consumer<Set<Address>> listener) {
    this.context = context;
    this.settings = settings;
    this.ports = ports;
    this.listener = listener;
    cluster = Cluster.get(context.getSystem());
    trust = TrustSetup.of(context.getSystem());
    NodeFeed.of(context.getSystem()).subscribe(context.messageAdapter(NodeView.class, Nodes::new));
    ActorRef<Receptionist.Listing> listed =
        context.messageAdapter(Receptionist.Listing.class, Listed::new);
    for (var key : List.of(AllocatorRelay.WITHOUT_LEASE, AllocatorRelay.ACTING)) {
      context.getSystem().receptionist().tell(Receptionist.subscribe(key, listed));
    }
  }

  /**
   * Creates the elector of this speaker.
   *
   * @param listener receives the Akka addresses of the speakers that run an {@link AllocatorActor},
   *     whenever they change
   */
  public static Behavior<Command> create(
      AllocatorSettings settings, AllocatorPorts ports, Consumer<Set<Address>> listener) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> new Elector(context, settings, ports, listener).receive(timers)));
  }

  private Behavior<Command> receive(TimerScheduler<Command> timers) {
    Members.poll(context, timers, Event.RECONCILE);
    return Behaviors.receive(Command.class)
        .onMessage(Nodes.class, this::onNodes)
        .onMessage(Listed.class, this::onListed)
        .onMessageEquals(Event.RECONCILE, this::reconcile)
        .onMessageEquals(Event.STOPPED, this::onStopped)
        .onSignal(PostStop.class, signal -> onPostStop())
        .build();
  }

  private Behavior<Command> onNodes(Nodes nodes) {
    lostHosts = nodes.view().lostHosts();
    return reconcile();
  }

  private Behavior<Command> onListed(Listed listed) {
    Receptionist.Listing listing = listed.listing();
    if (listing.isForKey(AllocatorRelay.ACTING)) {
      acting =
          new Election.Planners<>(speakers(listing, AllocatorRelay.ACTING), acting.withoutLease());
      listener.accept(acting.all());
    } else {
      acting =
          new Election.Planners<>(acting.all(), speakers(listing, AllocatorRelay.WITHOUT_LEASE));
    }
    return reconcile();
  }

  private Set<Address> speakers(Receptionist.Listing listing, ServiceKey<AllocatorCommand> key) {
    return listing.getServiceInstances(key).stream()
        .map(registered -> registered.path().address())
        .map(at -> at.hasLocalScope() ? cluster.selfMember().address() : at)
        .collect(Collectors.toSet());
  }

  private Behavior<Command> reconcile() {
    long now = System.nanoTime();
    CurrentClusterState state = cluster.state();
    Set<Member> unreachable = trust.unreachable(state);
    List<Election.Candidate<Address>> byAge = candidates(state, unreachable);
    if (Election.isHeld(byAge, acting)) {
      idleSince = now;
    }
    long live = byAge.stream().filter(member -> !member.lost()).count();
    if (supervisor != null && !dismissed && ports.health().shouldStepDown() && live > 1) {
      log.warn(
          "this speaker's allocator keeps failing or is stuck: leaving the Lease to other speakers for a minute");
      steppedDownUntil = now + STEP_DOWN_TIME.toNanos();
      dismiss(supervisor);
    }
    Address self = cluster.selfMember().address();
    if (blockedMesh.shouldStepDown(
        acting.holds(self), live, countBlocked(state, unreachable), now)) {
      log.warn(
          "this speaker has no TCP connection to most speakers, although their heartbeats arrive: leaving the Lease to them");
      steppedDownUntil = now + BlockedMesh.STEP_DOWN_TIME.toNanos();
    }
    boolean contends =
        now - steppedDownUntil >= 0
            && Election.contends(self, byAge, acting, Duration.ofNanos(now - idleSince));
    if (contends && supervisor == null) {
      startSupervisor();
    } else if (!contends && supervisor != null && !stopping) {
      log.info("another speaker's allocator contends for the Lease");
      stopping = true;
      context.stop(supervisor);
    }
    if (supervisor != null && !stopping) {
      supervisor.tell(
          new AllocatorSupervisor.Precedence(Election.hasCompetitor(self, byAge, acting)));
    }
    return Behaviors.same();
  }

  /**
   * Counts the unreachable members whose UDP heartbeats arrive. A member that has seen the latest
   * gossip does not count, because it is connected, and only some other member cannot reach it.
   */
  private long countBlocked(CurrentClusterState state, Set<Member> unreachable) {
    return unreachable.stream()
        .filter(member -> !state.seenBy().contains(member.address()))
        .filter(
            member -> trust.hasRecentHeartbeat(member) && !lostHosts.contains(Members.host(member)))
        .count();
  }

  private List<Election.Candidate<Address>> candidates(
      CurrentClusterState state, Set<Member> unreachable) {
    return Members.byAge(state).stream()
        .filter(member -> member.status().equals(MemberStatus.up()))
        .map(
            member ->
                new Election.Candidate<>(
                    member.address(),
                    unreachable.contains(member) || lostHosts.contains(Members.host(member))))
        .toList();
  }

  /** Stops the supervisor, and lets another speaker take over without waiting for that. */
  private void dismiss(ActorRef<AllocatorCommand> failed) {
    dismissed = true;
    stopping = true;
    context.stop(failed);
    StuckAllocator.stopDescendants(context.getSystem(), failed);
    Optional.ofNullable(connection.getAndSet(null)).ifPresent(StuckAllocator::disconnect);
    ports.status().accept(AllocatorStatus.ELSEWHERE);
  }

  /** Opens a connection for the supervisor, on the supervisor's thread. */
  private KubernetesApi connect() {
    KubernetesApi api = ports.api().get();
    connection.set(api);
    return api;
  }

  private void startSupervisor() {
    ports.health().recordStart();
    AllocatorPorts own =
        new AllocatorPorts(
            this::connect,
            ports.status(),
            ports.health(),
            ports.proxies(),
            ports.expectedSpeakers());
    ActorRef<AllocatorCommand> next =
        context.spawn(
            AllocatorSupervisor.create(settings, own),
            "allocator-" + ++startCount,
            DispatcherSelector.blocking());
    context.watchWith(next, Event.STOPPED);
    supervisor = next;
  }

  /**
   * Records in {@link AllocatorHealth} that no allocator runs here any more. That object outlives
   * this actor system, and would otherwise report a stuck allocator after the speaker has rejoined
   * the cluster with a new one.
   */
  private Behavior<Command> onPostStop() {
    ports.health().recordStop();
    return Behaviors.same();
  }

  private Behavior<Command> onStopped() {
    ports.health().recordStop();
    supervisor = null;
    stopping = false;
    dismissed = false;
    connection.set(null);
    return reconcile();
  }
}
