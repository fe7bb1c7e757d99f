package io.herald.speaker.shutdown;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.AskPattern;
import io.herald.announcer.ControllerCommand;
import io.herald.announcer.wire.AddressWire;
import io.herald.bootstrap.lifecycle.ShutdownReason;
import io.herald.bootstrap.settings.Settings;
import io.herald.health.heartbeat.HeartbeatService;
import io.herald.kubernetes.pods.StopReason;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deals with a speaker's addresses before its actor system stops. If the process stops, it hands
 * them over, or leaves them to other speakers to answer for if only the pod is replaced. If another
 * actor system follows, the ARP responder keeps answering.
 *
 * @param handedOver runs when the handover has completed or timed out
 */
public record Shutdown(
    ActorSystem<?> system,
    Settings settings,
    HeartbeatService heartbeat,
    AddressWire wire,
    ActorRef<ControllerCommand> controller,
    NodeCleanup cleanup,
    Runnable handedOver) {

  private static final Logger log = LoggerFactory.getLogger(Shutdown.class);

  /** Registers the task in the first phase of Akka's coordinated shutdown. */
  public void prepare() {
    CoordinatedShutdown shutdown = CoordinatedShutdown.get(system);
    shutdown.addTask(
        CoordinatedShutdown.PhaseBeforeServiceUnbind(),
        "hand over addresses",
        () -> {
          // This node cannot take over addresses until the next actor system has a plan.
          heartbeat.setLeaving(true);
          return ShutdownReason.STOP.appliesTo(system)
              ? depart()
              : CompletableFuture.completedFuture(Done.getInstance());
        });
  }

  private CompletionStage<Done> depart() {
    long since = System.nanoTime();
    // Layer 2 and BGP act on the same answer.
    CompletionStage<StopReason> reason = StopCause.find(settings);
    CompletionStage<Done> addresses =
        wire.canStandIn()
            ? reason.thenCompose(
                cause -> cause == StopReason.POD_DELETED ? stepAside(since) : handOver())
            : handOver();
    return addresses.thenCombine(cleanup.run(reason), (done, cleaned) -> done);
  }

  private CompletionStage<Done> stepAside(long since) {
    CompletableFuture<Done> uninstalled = StopCause.whenUninstalled(settings);
    AskPattern.<ControllerCommand, Done>ask(
            controller,
            replyTo -> new ControllerCommand.StepAside(since, heartbeat::setLeaving, replyTo),
            shutdownTimeout(),
            system.scheduler())
        .whenComplete((gone, failure) -> uninstalled.complete(Done.getInstance()));
    return uninstalled;
  }

  private CompletionStage<Done> handOver() {
    Duration timeout = shutdownTimeout();
    return AskPattern.ask(controller, ControllerCommand.Drain::new, timeout, system.scheduler())
        .handle(
            (drained, failure) -> {
              if (failure != null) {
                log.atWarn()
                    .addKeyValue("timeout", timeout)
                    .log("not every address was handed over in time");
              }
              handedOver.run();
              return Done.getInstance();
            });
  }

  /** Returns the time for the handover, which leaves a margin for looking up the stop reason. */
  private Duration shutdownTimeout() {
    return settings.cluster().leaveTimeout().multipliedBy(3).dividedBy(4);
  }
}
