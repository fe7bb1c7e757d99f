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
import io.herald.actors.nodes.NodeFeed;
import io.herald.actors.protocol.AllocatorCommand;
import io.herald.actors.supervision.FailureInterceptor;
import io.herald.model.api.AllocatorLease;
import io.herald.model.api.KubernetesApi;
import io.herald.runtime.threads.Threads;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Contends for the Kubernetes Lease, and runs the {@link AllocatorActor} as its child while this
 * speaker should plan. {@link Elector} starts the supervisor on at most a few speakers.
 *
 * <p>The child runs while the Lease is held. It also runs without the Lease if no other live
 * speaker plans, and the Lease is <em>uncontested</em>: it can be read, and is free or has missed a
 * renewal, which takes 2.6 s to see, or its holder is among the {@linkplain
 * Election#stoppedSpeakers stopped speakers}. Choosing owners needs no write to the API server, so
 * it must not have to wait for one.
 *
 * <p>If the child or any of its own children fails, the supervisor releases the Lease and starts
 * over after a back-off between {@link #MIN_BACKOFF} and {@link #MAX_BACKOFF}. Only the plan and
 * the Services' statuses survive that, and the announcers continue meanwhile. The supervisor blocks
 * while it opens and closes connections to the API server, so it runs on the dispatcher for
 * blocking work.
 */
final class AllocatorSupervisor {

  private static final Logger log = LoggerFactory.getLogger(AllocatorSupervisor.class);

  private static final Duration MIN_BACKOFF = Duration.ofSeconds(1);
  private static final Duration MAX_BACKOFF = Duration.ofSeconds(15);
  private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(5);

  /**
   * How long to wait for a free Lease to be acquired before the allocator starts without it. An
   * allocator that acquires the Lease later has to list all objects a second time, which this short
   * wait avoids when the API server is healthy.
   */
  private static final Duration ACQUISITION_TIME = Duration.ofMillis(250);

  /**
   * Tells the supervisor whether another speaker's allocator is planning and takes precedence. If
   * so, this speaker plans only while it holds the Lease. {@link Elector} sends this every second.
   */
  record Precedence(boolean hasCompetitor) implements AllocatorCommand {}

  private enum LeaseEvent implements AllocatorCommand {
    ACQUIRED,
    UNCONTESTED,
    ACQUISITION_TIME_OVER
  }

  private record Lost(KubernetesApi api, String reason) implements AllocatorCommand {}

  /**
   * A status from the supervisor's child, with the child's serial number. The number lets the
   * supervisor ignore a late status from a child that it has stopped.
   */
  private record ChildStatus(int childNumber, AllocatorStatus status) implements AllocatorCommand {}

  /**
   * Asks for a sign of life, which is recorded in {@link AllocatorHealth}. The supervisor passes
   * the request on to the {@link AllocatorActor} if one is running, so that a stuck one is noticed.
   */
  enum Heartbeat implements AllocatorCommand {
    REQUESTED
  }

  private final ActorContext<AllocatorCommand> context;
  private final TimerScheduler<AllocatorCommand> timers;
  private final AllocatorSettings settings;
  private final AllocatorPorts ports;
  private KubernetesApi api;
  private @Nullable ActorRef<AllocatorCommand> child;
  private boolean hasCompetitor;
  private boolean mayPlanWithoutLease;
  private long lastLeaseTerm;

  /**
   * The number of {@link AllocatorActor}s started so far, which gives each a unique name. The
   * Lease's term number cannot serve for that, since it repeats if the Lease is deleted.
   */
  private int childCount;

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

  /**
   * Opens a new connection to the API server and starts to contend for the Lease through it. A
   * connection can acquire the Lease only once, so each attempt needs a new one.
   */
  private KubernetesApi contend() {
    KubernetesApi opened = ports.api().get();
    ActorRef<AllocatorCommand> self = context.getSelf();
    opened
        .lease()
        .contend(
            Election.stoppedSpeakers(NodeFeed.of(context.getSystem()).current()),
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
        .onMessage(Precedence.class, this::onPrecedence)
        .onMessage(Lost.class, this::onLost)
        .onMessage(ChildStatus.class, this::onChildStatus)
        .onMessageEquals(Heartbeat.REQUESTED, this::onHeartbeat)
        .onSignal(ChildFailed.class, failed -> onChildStopped(failed.getCause()))
        .onSignal(Terminated.class, ended -> onChildStopped(null))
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

  private Behavior<AllocatorCommand> onPrecedence(Precedence precedence) {
    hasCompetitor = precedence.hasCompetitor();
    return reconcile();
  }

  /**
   * Starts or stops the {@link AllocatorActor}, depending on the Lease and on whether another
   * speaker plans. An actor that keeps running is told to check the Lease again.
   */
  private Behavior<AllocatorCommand> reconcile() {
    AllocatorLease lease = api.lease();
    boolean acquired = lease.term() > 0;
    lastLeaseTerm = acquired ? lease.term() : lastLeaseTerm;
    mayPlanWithoutLease &= lease.isUncontested();
    boolean plans = lease.isHeld() || (!hasCompetitor && (acquired || mayPlanWithoutLease));
    if (plans && child == null) {
      startChild();
    } else if (plans) {
      child.tell(AllocatorCore.CheckLease.NOW);
    } else if (child != null) {
      stopChild(
          hasCompetitor
              ? "another speaker's allocator is planning"
              : "the Lease is renewed elsewhere or unreadable");
      if (acquired) {
        // Give up the Lease and contend again on a new connection. The stopped allocator may still
        // have status writes under way. A new allocator under the same Lease would not know of
        // them, and could give out the same addresses again.
        reconnect();
      }
    }
    return Behaviors.same();
  }

  private void startChild() {
    log.atInfo().addKeyValue("term", api.lease().term()).log("the allocator starts planning");
    int number = ++childCount;
    ActorRef<AllocatorCommand> self = context.getSelf();
    AllocatorPorts own =
        new AllocatorPorts(
            ports.api(),
            status -> self.tell(new ChildStatus(number, status)),
            ports.health(),
            ports.proxies(),
            ports.expectedSpeakers());
    child = context.spawn(AllocatorActor.create(settings, api, own), "term-" + number);
    context.watch(child);
  }

  private void stopChild(String reason) {
    if (child != null) {
      log.atWarn()
          .addKeyValue("term", lastLeaseTerm)
          .addKeyValue("reason", reason)
          .log("the allocator stops planning");
      context.unwatch(child);
      context.stop(child);
      child = null;
      reportWaiting();
    }
  }

  private void reconnect() {
    // Close the old connection on another thread, because closing waits for the network and must
    // not delay the new connection.
    Threads.start("herald-close", api::close);
    mayPlanWithoutLease = false;
    api = contend();
  }

  private Behavior<AllocatorCommand> onChildStatus(ChildStatus reported) {
    if (child != null && reported.childNumber() == childCount) {
      ports.status().accept(reported.status());
    }
    return Behaviors.same();
  }

  private Behavior<AllocatorCommand> onLost(Lost lost) {
    if (lost.api() == api) {
      checkConnection();
      stopChild(lost.reason());
      reconnect();
    }
    return Behaviors.same();
  }

  /**
   * Fails the supervisor because the {@link AllocatorActor} has stopped by itself, which happens
   * only on a failure. The supervisor then restarts, and contends for the Lease again.
   */
  private static Behavior<AllocatorCommand> onChildStopped(@Nullable Throwable cause) {
    throw new IllegalStateException("the allocator actor has stopped: " + cause, cause);
  }

  private Behavior<AllocatorCommand> onHeartbeat() {
    checkConnection();
    if (child == null) {
      ports.health().heartbeat();
      if (api.distrustsServer()) {
        reconnect();
      }
    } else {
      child.tell(Heartbeat.REQUESTED);
    }
    return Behaviors.same();
  }

  /**
   * Throws if the connection to the API server is broken for good, so that the supervisor restarts
   * with a new one. A broken connection would not even report the loss of the Lease.
   */
  private void checkConnection() {
    String problem = api.problem();
    if (!problem.isEmpty()) {
      throw new IllegalStateException(problem);
    }
  }

  /**
   * Closes the connection to the API server, and blocks until that has released the Lease. The wait
   * is needed because this speaker may start another supervisor as soon as this one has stopped.
   */
  private Behavior<AllocatorCommand> onStop() {
    ports.status().accept(AllocatorStatus.ELSEWHERE);
    api.close();
    return Behaviors.same();
  }
}
