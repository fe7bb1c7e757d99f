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
import io.herald.actors.api.AllocatorLease;
import io.herald.actors.api.KubernetesApi;
import io.herald.actors.protocol.AllocatorCommand;
import io.herald.actors.watchdog.FailureInterceptor;
import io.herald.actors.watchdog.Threads;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds or waits for the Lease ({@link Elector} starts it). Each time it gains the Lease it starts
 * an {@link AllocatorTerm}, and it stops that term as soon as the Lease is lost. It blocks while it
 * opens and closes connections, so it runs on the dispatcher for blocking work.
 */
final class Allocator {

  private static final Logger log = LoggerFactory.getLogger(Allocator.class);

  private static final Duration MIN_BACKOFF = Duration.ofSeconds(1);
  private static final Duration MAX_BACKOFF = Duration.ofSeconds(15);
  private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(5);

  private record Acquired(KubernetesApi api, long term) implements AllocatorCommand {}

  private record Lost(KubernetesApi api, String reason) implements AllocatorCommand {}

  /** The status of the term that uses this connection. A stopping term may still send one. */
  private record TermStatus(KubernetesApi api, AllocatorStatus status)
      implements AllocatorCommand {}

  /** Requests a heartbeat from the allocator and, while it has one, from its term. */
  enum Heartbeat implements AllocatorCommand {
    REQUESTED
  }

  private final ActorContext<AllocatorCommand> context;
  private final AllocatorSettings settings;
  private final AllocatorPorts ports;
  private KubernetesApi api;

  /** Numbers the term actors. The Lease's own numbers repeat after it was deleted. */
  private int termCount;

  private Allocator(
      ActorContext<AllocatorCommand> context,
      TimerScheduler<AllocatorCommand> timers,
      AllocatorSettings settings,
      AllocatorPorts ports) {
    this.context = context;
    this.settings = settings;
    this.ports = ports;
    ports.health().heartbeat();
    api = contend();
    timers.startTimerWithFixedDelay(Heartbeat.REQUESTED, HEARTBEAT_INTERVAL);
  }

  /** Opens a new connection for each attempt, since a watch can be started only once. */
  private KubernetesApi contend() {
    KubernetesApi opened = ports.api().get();
    ActorRef<AllocatorCommand> self = context.getSelf();
    opened
        .lease()
        .contend(
            new AllocatorLease.Listener() {
              @Override
              public void onAcquired(long term) {
                self.tell(new Acquired(opened, term));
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
                    timers -> new Allocator(context, timers, settings, ports).waiting(0)));
    Behavior<AllocatorCommand> monitored =
        Behaviors.intercept(
            () -> new FailureInterceptor<>(AllocatorCommand.class, ports.health()::failed),
            behavior);
    return Behaviors.supervise(monitored)
        .onFailure(SupervisorStrategy.restartWithBackoff(MIN_BACKOFF, MAX_BACKOFF, 0.2));
  }

  private Behavior<AllocatorCommand> waiting(long lastTerm) {
    ports.status().accept(AllocatorStatus.waiting(lastTerm));
    log.atInfo().addKeyValue("lastTerm", lastTerm).log("allocator waits for the Lease");
    return Behaviors.receive(AllocatorCommand.class)
        .onMessage(Acquired.class, this::onAcquired)
        .onMessageEquals(Heartbeat.REQUESTED, this::onHeartbeatWhileWaiting)
        .onAnyMessage(early -> Behaviors.same())
        .onSignal(PostStop.class, stopped -> onStop())
        .onSignal(PreRestart.class, restarting -> onStop())
        .build();
  }

  private Behavior<AllocatorCommand> onAcquired(Acquired acquired) {
    if (acquired.api() != api) {
      return Behaviors.same();
    }
    log.atInfo().addKeyValue("term", acquired.term()).log("allocator acts");
    long term = acquired.term();
    KubernetesApi own = acquired.api();
    ActorRef<AllocatorCommand> self = context.getSelf();
    ActorRef<AllocatorCommand> actor =
        context.spawn(
            AllocatorTerm.create(
                settings,
                own,
                new AllocatorPorts(
                    ports.api(),
                    status -> self.tell(new TermStatus(own, status)),
                    ports.health(),
                    ports.proxies()),
                term),
            "term-" + ++termCount);
    context.watch(actor);
    return acting(term, actor);
  }

  private Behavior<AllocatorCommand> acting(long term, ActorRef<AllocatorCommand> actor) {
    return Behaviors.receive(AllocatorCommand.class)
        .onMessage(Lost.class, lost -> onLost(term, actor, lost))
        .onMessage(TermStatus.class, this::onTermStatus)
        .onMessageEquals(Heartbeat.REQUESTED, () -> onHeartbeat(actor))
        .onMessage(AllocatorCommand.class, message -> forward(actor, message))
        .onSignal(ChildFailed.class, failed -> onTermEnded(failed.getCause()))
        .onSignal(Terminated.class, ended -> onTermEnded(null))
        .onSignal(PostStop.class, stopped -> onStop())
        .onSignal(PreRestart.class, restarting -> onStop())
        .build();
  }

  private Behavior<AllocatorCommand> onTermStatus(TermStatus reported) {
    if (reported.api() == api) {
      ports.status().accept(reported.status());
    }
    return Behaviors.same();
  }

  private Behavior<AllocatorCommand> onLost(
      long term, ActorRef<AllocatorCommand> actor, Lost lost) {
    if (lost.api() != api) {
      return Behaviors.same();
    }
    log.atWarn()
        .addKeyValue("term", term)
        .addKeyValue("reason", lost.reason())
        .log("allocator stops acting");
    checkConnection();
    context.unwatch(actor);
    context.stop(actor);
    // Closing blocks on the network, which must not delay the next connection.
    Threads.start("herald-close", api::close);
    api = contend();
    return waiting(term);
  }

  /** A term stops by itself only if it fails. The allocator then restarts with a new Lease. */
  private static Behavior<AllocatorCommand> onTermEnded(@Nullable Throwable cause) {
    throw new IllegalStateException("the term ended: " + cause, cause);
  }

  private Behavior<AllocatorCommand> onHeartbeatWhileWaiting() {
    checkConnection();
    ports.health().heartbeat();
    return Behaviors.same();
  }

  private Behavior<AllocatorCommand> onHeartbeat(ActorRef<AllocatorCommand> actor) {
    checkConnection();
    return forward(actor, Heartbeat.REQUESTED);
  }

  /** Fails if the connection is broken, since it would not even report the loss of the Lease. */
  private void checkConnection() {
    String problem = api.problem();
    if (!problem.isEmpty()) {
      throw new IllegalStateException(problem);
    }
  }

  private Behavior<AllocatorCommand> forward(
      ActorRef<AllocatorCommand> actor, AllocatorCommand message) {
    actor.tell(message);
    return Behaviors.same();
  }

  /** Waits until the Lease is released, because the next allocator starts once this one stops. */
  private Behavior<AllocatorCommand> onStop() {
    ports.status().accept(AllocatorStatus.ELSEWHERE);
    api.close();
    return Behaviors.same();
  }
}
