package io.herald.allocator;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.ChildFailed;
import akka.actor.typed.PostStop;
import akka.actor.typed.PreRestart;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import io.herald.actors.protocol.AllocatorCommand;
import io.herald.actors.supervision.FailureInterceptor;
import io.herald.model.api.AllocatorLease;
import io.herald.model.api.KubernetesApi;
import io.herald.model.threads.Threads;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Contends for the Lease ({@link Elector} starts it), and runs an {@link AllocatorActor} while this
 * speaker should plan: when it holds the Lease, or when no other speaker renews it or plans. It
 * blocks while it opens and closes connections, so it runs on the dispatcher for blocking work.
 */
final class AllocatorSupervisor {

  private static final Logger log = LoggerFactory.getLogger(AllocatorSupervisor.class);

  private static final Duration MIN_BACKOFF = Duration.ofSeconds(1);
  private static final Duration MAX_BACKOFF = Duration.ofSeconds(15);
  private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(5);

  /**
   * How long an uncontested Lease is given to be acquired before a term starts without it. A term
   * reads the cluster again when it gains the Lease, which this delay spares a healthy API server.
   */
  private static final Duration ACQUISITION_TIME = Duration.ofMillis(250);

  /**
   * Says whether another speaker has precedence in planning. The elector repeats it every second.
   */
  record Standing(boolean hasCompetitor) implements AllocatorCommand {}

  private enum LeaseEvent implements AllocatorCommand {
    ACQUIRED,
    UNCONTESTED,
    ACQUISITION_TIME_OVER
  }

  private record Lost(KubernetesApi api, String reason) implements AllocatorCommand {}

  /** The status of a term. A stopping term may still send one. */
  private record TermStatus(int termCount, AllocatorStatus status) implements AllocatorCommand {}

  /** Requests a heartbeat from the allocator and, while it has one, from its term. */
  enum Heartbeat implements AllocatorCommand {
    REQUESTED
  }

  private final ActorContext<AllocatorCommand> context;
  private final TimerScheduler<AllocatorCommand> timers;
  private final AllocatorSettings settings;
  private final AllocatorPorts ports;
  private KubernetesApi api;
  private @Nullable ActorRef<AllocatorCommand> term;
  private boolean hasCompetitor;
  private boolean mayPlanWithoutLease;
  private long lastLeaseTerm;

  /** Numbers the term actors. The Lease's own numbers repeat after it was deleted. */
  private int termCount;

  private AllocatorSupervisor(
      ActorContext<AllocatorCommand> context,
      TimerScheduler<AllocatorCommand> timers,
      AllocatorSettings settings,
      AllocatorPorts ports) {
    this.context = context;
    this.timers = timers;
    this.settings = settings;
    this.ports = ports;
    ports.health().heartbeat();
    api = contend();
    timers.startTimerWithFixedDelay(Heartbeat.REQUESTED, HEARTBEAT_INTERVAL);
  }

  /** Opens a new connection, since each can acquire the Lease only once. */
  private KubernetesApi contend() {
    KubernetesApi opened = ports.api().get();
    ActorRef<AllocatorCommand> self = context.getSelf();
    opened
        .lease()
        .contend(
            new AllocatorLease.Listener() {
              @Override
              public void onAcquired(long term) {
                self.tell(LeaseEvent.ACQUIRED);
              }

              @Override
              public void onUncontested() {
                self.tell(LeaseEvent.UNCONTESTED);
              }

              @Override
              public void onLost(String reason) {
                self.tell(new Lost(opened, reason));
              }
            });
    return opened;
  }

  static Behavior<AllocatorCommand> create(AllocatorSettings settings, AllocatorPorts ports) {
    Behavior<AllocatorCommand> behavior =
        Behaviors.setup(
            context ->
                Behaviors.withTimers(
                    timers -> new AllocatorSupervisor(context, timers, settings, ports).receive()));
    Behavior<AllocatorCommand> monitored =
        Behaviors.intercept(
            () -> new FailureInterceptor<>(AllocatorCommand.class, ports.health()::failed),
            behavior);
    return Behaviors.supervise(monitored)
        .onFailure(SupervisorStrategy.restartWithBackoff(MIN_BACKOFF, MAX_BACKOFF, 0.2));
  }

  private Behavior<AllocatorCommand> receive() {
    reportWaiting();
    return Behaviors.receive(AllocatorCommand.class)
        .onMessageEquals(LeaseEvent.ACQUIRED, this::reconcile)
        .onMessageEquals(LeaseEvent.UNCONTESTED, this::onUncontested)
        .onMessageEquals(LeaseEvent.ACQUISITION_TIME_OVER, this::onAcquisitionTimeOver)
        .onMessage(Standing.class, this::onStanding)
        .onMessage(Lost.class, this::onLost)
        .onMessage(TermStatus.class, this::onTermStatus)
        .onMessageEquals(Heartbeat.REQUESTED, this::onHeartbeat)
        .onSignal(ChildFailed.class, failed -> onTermEnded(failed.getCause()))
        .onSignal(Terminated.class, ended -> onTermEnded(null))
        .onSignal(PostStop.class, stopped -> onStop())
        .onSignal(PreRestart.class, restarting -> onStop())
        .build();
  }

  private void reportWaiting() {
    ports.status().accept(AllocatorStatus.waiting(lastLeaseTerm));
    log.atInfo().addKeyValue("lastTerm", lastLeaseTerm).log("allocator waits for the Lease");
  }

  private Behavior<AllocatorCommand> onUncontested() {
    timers.startSingleTimer(LeaseEvent.ACQUISITION_TIME_OVER, ACQUISITION_TIME);
    return Behaviors.same();
  }

  private Behavior<AllocatorCommand> onAcquisitionTimeOver() {
    mayPlanWithoutLease = true;
    return reconcile();
  }

  private Behavior<AllocatorCommand> onStanding(Standing standing) {
    hasCompetitor = standing.hasCompetitor();
    return reconcile();
  }

  /** Starts or stops the term, or has it look at the Lease again. */
  private Behavior<AllocatorCommand> reconcile() {
    AllocatorLease lease = api.lease();
    boolean acquired = lease.term() > 0;
    lastLeaseTerm = acquired ? lease.term() : lastLeaseTerm;
    mayPlanWithoutLease &= lease.isUncontested();
    boolean plans = lease.isHeld() || (!hasCompetitor && (acquired || mayPlanWithoutLease));
    if (plans && term == null) {
      startTerm();
    } else if (plans) {
      term.tell(AllocatorActor.CheckLease.NOW);
    } else if (term != null) {
      stopTerm(
          hasCompetitor ? "another speaker plans" : "the Lease is renewed elsewhere or unreadable");
      if (acquired) {
        // The next term must not share the Lease with pending writes that it does not know.
        reconnect();
      }
    }
    return Behaviors.same();
  }

  private void startTerm() {
    log.atInfo().addKeyValue("term", api.lease().term()).log("allocator acts");
    int number = ++termCount;
    ActorRef<AllocatorCommand> self = context.getSelf();
    AllocatorPorts own =
        new AllocatorPorts(
            ports.api(),
            status -> self.tell(new TermStatus(number, status)),
            ports.health(),
            ports.proxies());
    term = context.spawn(AllocatorActor.create(settings, api, own), "term-" + number);
    context.watch(term);
  }

  private void stopTerm(String reason) {
    if (term != null) {
      log.atWarn()
          .addKeyValue("term", lastLeaseTerm)
          .addKeyValue("reason", reason)
          .log("allocator stops acting");
      context.unwatch(term);
      context.stop(term);
      term = null;
      reportWaiting();
    }
  }

  private void reconnect() {
    // Closing blocks on the network, which must not delay the next connection.
    Threads.start("herald-close", api::close);
    mayPlanWithoutLease = false;
    api = contend();
  }

  private Behavior<AllocatorCommand> onTermStatus(TermStatus reported) {
    if (term != null && reported.termCount() == termCount) {
      ports.status().accept(reported.status());
    }
    return Behaviors.same();
  }

  private Behavior<AllocatorCommand> onLost(Lost lost) {
    if (lost.api() == api) {
      checkConnection();
      stopTerm(lost.reason());
      reconnect();
    }
    return Behaviors.same();
  }

  /** A term stops by itself only if it fails. The allocator then restarts with a new Lease. */
  private static Behavior<AllocatorCommand> onTermEnded(@Nullable Throwable cause) {
    throw new IllegalStateException("the term ended: " + cause, cause);
  }

  private Behavior<AllocatorCommand> onHeartbeat() {
    checkConnection();
    if (term == null) {
      ports.health().heartbeat();
    } else {
      term.tell(Heartbeat.REQUESTED);
    }
    return Behaviors.same();
  }

  /** Fails if the connection is broken, since it would not even report the loss of the Lease. */
  private void checkConnection() {
    String problem = api.problem();
    if (!problem.isEmpty()) {
      throw new IllegalStateException(problem);
    }
  }

  /** Waits until the Lease is released, because the next allocator starts once this one stops. */
  private Behavior<AllocatorCommand> onStop() {
    ports.status().accept(AllocatorStatus.ELSEWHERE);
    api.close();
    return Behaviors.same();
  }
}
