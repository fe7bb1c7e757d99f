package io.herald.allocator.routing;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import io.herald.actors.replication.ReplicatedReports;
import io.herald.actors.replication.TableReplica;
import io.herald.actors.replication.ValuePublisher;
import io.herald.model.api.ExtrasAnswer;
import io.herald.model.api.KubernetesApi;
import io.herald.model.api.PasswordAnswer;
import io.herald.model.config.BgpConfiguration;
import io.herald.model.config.Configuration;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.routing.Neighbors;
import io.herald.model.routing.RoutedAddress;
import io.herald.model.routing.RouterReport;
import io.herald.model.routing.Routing;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.table.Table;
import io.herald.placement.routes.BfdRemoval;
import io.herald.placement.routes.NeighborTable;
import io.herald.placement.routes.Passwords;
import io.herald.placement.routes.PeerProblems;
import io.herald.placement.routes.Routers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The actor that distributes the BGP configuration to the speakers while this allocator is the
 * active one. It receives the routes that {@link RoutingDecision} has computed, adds each node's
 * BGP neighbors, their passwords from Secrets and the extra FRR configuration, and replicates the
 * result. It also publishes Kubernetes events when sessions go up or down. It replicates nothing
 * while there is no BGPPeer and no node runs FRR.
 *
 * <p>The data is replicated beside the plan, with the neighbors in one register and the addresses
 * in sixteen, by their hash, so that a change costs one message. A speaker acts only once it has
 * all registers, since it would otherwise withdraw the missing routes. Speakers keep the passwords,
 * so they do not need the API server.
 */
public final class RoutingActor {

  /**
   * How often the password Secrets and the ConfigMap with extra FRR configuration are read again,
   * since users may change them.
   */
  private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(10);

  /**
   * How long the actor waits after its start for a speaker to report that its node runs FRR. Until
   * the first report or this timeout, every node is assumed to run FRR.
   */
  private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(3);

  public sealed interface Command {}

  /**
   * Delivers the BGP routes that the allocator has just computed, with the snapshot of the cluster
   * that they are based on.
   */
  public record Decided(ClusterSnapshot snapshot, List<RoutedAddress> addresses)
      implements Command {}

  private record EarlierNeighbors(Neighbors neighbors) implements Command {}

  private record Reports(Map<String, RouterReport> reports) implements Command {}

  private record PasswordRead(String secret, PasswordAnswer answer) implements Command {}

  private record ExtrasRead(Optional<ExtrasAnswer> answer) implements Command {}

  private enum Time implements Command {
    REFRESH,
    REPORTS_ARE_IN
  }

  /**
   * The current state of BGP, which this actor sends to the allocator whenever it changes.
   *
   * @param routing the neighbors and routes of all nodes
   * @param routers the nodes that run FRR, and the state of their sessions
   * @param problems the mistakes in BGPPeers and in the extra FRR configuration
   */
  public record State(Routing routing, Routers routers, List<ConfigurationProblem> problems) {

    public static final State NONE = new State(Routing.NONE, Routers.UNKNOWN, List.of());
  }

  private final ActorContext<Command> context;
  private final KubernetesApi api;
  private final ActorRef<State> listener;
  private final ActorRef<ValuePublisher.Command<Table<Neighbors, RoutedAddress>>> publisher;
  private final Passwords passwords = new Passwords();
  private final ExtrasSource extras = new ExtrasSource();
  private final BfdRemoval bfdRemoval = new BfdRemoval();
  private final SessionEvents events = new SessionEvents();
  private Map<String, RouterReport> reports = Map.of();
  private boolean reportsAreIn;
  private @Nullable Decided decided;
  private @Nullable Routing published;
  private State lastSent = State.NONE;

  private RoutingActor(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      KubernetesApi api,
      ActorRef<State> listener) {
    this.context = context;
    this.api = api;
    this.listener = listener;
    ActorRef<Command> self = context.getSelf();
    publisher =
        context.spawn(
            TableReplica.ROUTING.publisher(
                api.lease()::term, neighbors -> self.tell(new EarlierNeighbors(neighbors))),
            "publisher");
    context.watch(publisher);
    context.watch(
        context.spawn(
            ReplicatedReports.ROUTERS.follow(all -> self.tell(new Reports(all))), "reports"));
    timers.startTimerWithFixedDelay(Time.REFRESH, REFRESH_INTERVAL);
    timers.startSingleTimer(Time.REPORTS_ARE_IN, REPORT_TIMEOUT);
  }

  /** Creates the actor, which sends every change of its {@link State} to the given actor. */
  public static Behavior<Command> create(KubernetesApi api, ActorRef<State> listener) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> new RoutingActor(context, timers, api, listener).receive()));
  }

  private Behavior<Command> receive() {
    return Behaviors.receive(Command.class)
        .onMessage(Decided.class, this::onDecided)
        .onMessage(EarlierNeighbors.class, this::onEarlierNeighbors)
        .onMessage(Reports.class, this::onReports)
        .onMessage(PasswordRead.class, this::onPasswordRead)
        .onMessage(ExtrasRead.class, this::onExtrasRead)
        .onMessageEquals(Time.REFRESH, this::refresh)
        .onMessageEquals(Time.REPORTS_ARE_IN, this::onReportsAreIn)
        .build();
  }

  private Behavior<Command> onDecided(Decided next) {
    Set<String> before = secrets();
    boolean hadExtras = mayHaveExtras();
    decided = next;
    secrets().stream().filter(name -> !before.contains(name)).forEach(this::readPassword);
    if (!hadExtras) {
      readExtras();
    }
    return publish();
  }

  private Behavior<Command> onEarlierNeighbors(EarlierNeighbors earlier) {
    passwords.remember(earlier.neighbors());
    extras.inherit(earlier.neighbors());
    return publish();
  }

  private Behavior<Command> onReports(Reports changed) {
    boolean hadExtras = mayHaveExtras();
    reports = changed.reports();
    if (!hadExtras) {
      readExtras();
    }
    publishEvents();
    return publish();
  }

  private void publishEvents() {
    events.update(reports, bgp().peerObjects(), System.nanoTime()).forEach(api::publish);
  }

  private Behavior<Command> onReportsAreIn() {
    reportsAreIn = true;
    return publish();
  }

  // ---- passwords and extra configuration

  private Set<String> secrets() {
    return Passwords.secrets(bgp().peers());
  }

  private Behavior<Command> refresh() {
    secrets().forEach(this::readPassword);
    readExtras();
    publishEvents();
    return Behaviors.same();
  }

  private void readPassword(String secret) {
    context.pipeToSelf(
        api.readPassword(secret),
        (answer, failure) ->
            new PasswordRead(secret, answer == null ? PasswordAnswer.NO_RESPONSE : answer));
  }

  private Behavior<Command> onPasswordRead(PasswordRead read) {
    return passwords.update(read.secret(), read.answer()) ? publish() : Behaviors.same();
  }

  private boolean hasPeers() {
    return !bgp().peers().isEmpty();
  }

  /**
   * Returns whether to read the ConfigMap {@code bgpextras}, which is so if there is a BGPPeer and
   * some node runs FRR. Herald is given the permission to read that ConfigMap only when it is
   * installed with FRR.
   */
  private boolean mayHaveExtras() {
    return hasPeers() && !reports.isEmpty();
  }

  private void readExtras() {
    if (mayHaveExtras()) {
      context.pipeToSelf(
          api.readExtras(), (answer, failure) -> new ExtrasRead(Optional.ofNullable(answer)));
    }
  }

  private Behavior<Command> onExtrasRead(ExtrasRead read) {
    return read.answer().filter(extras::update).isPresent() ? publish() : Behaviors.same();
  }

  // ---- publishing

  private BgpConfiguration bgp() {
    return Optional.ofNullable(decided)
        .flatMap(known -> known.snapshot().configuration())
        .map(Configuration::bgp)
        .orElse(BgpConfiguration.NONE);
  }

  /**
   * Replicates the BGP neighbors and routes to the speakers and sends the {@link State} to the
   * allocator, each only if it has changed. Nothing is sent before the password Secrets and the
   * extra FRR configuration have been read. Until then, the nodes keep the routes that they have.
   */
  private Behavior<Command> publish() {
    if (decided == null
        || !passwords.wereRead(secrets())
        || (mayHaveExtras() && !extras.wasRead())) {
      return Behaviors.same();
    }
    ClusterSnapshot snapshot = decided.snapshot();
    Routers routers = reportsAreIn || !reports.isEmpty() ? Routers.of(reports) : Routers.UNKNOWN;
    Neighbors wanted = NeighborTable.of(snapshot, passwords, extras.text());
    Neighbors before = published == null ? Neighbors.NONE : published.neighbors();
    Routing routing =
        new Routing(
            bfdRemoval.stagger(before, wanted, routers, System.nanoTime()), decided.addresses());
    List<ConfigurationProblem> problems =
        new ArrayList<>(PeerProblems.of(bgp(), snapshot, passwords, routers.nodes()));
    if (mayHaveExtras()) {
      problems.addAll(extras.problems(reports.values()));
    }
    State state = new State(routing, routers, problems);
    boolean isUsed = !reports.isEmpty() || hasPeers();
    if (isUsed && !routing.equals(published)) {
      published = routing;
      publisher.tell(new ValuePublisher.Publish<>(routing.toTable()));
      passwords.remember(routing.neighbors());
    }
    if (!state.equals(lastSent)) {
      lastSent = state;
      listener.tell(state);
    }
    return Behaviors.same();
  }
}
