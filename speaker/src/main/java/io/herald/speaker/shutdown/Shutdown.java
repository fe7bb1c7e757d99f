package io.herald.speaker.shutdown;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.AskPattern;
import io.herald.announcer.ControllerCommand;
import io.herald.announcer.wire.AddressWire;
import io.herald.bootstrap.lifecycle.ShutdownReason;
import io.herald.health.heartbeat.HeartbeatService;
import io.herald.kubernetes.pods.StopReason;
import io.herald.speaker.adapters.OwnReport;
import io.herald.speaker.settings.Settings;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a speaker's addresses reachable when its actor system stops. There are three cases:
 *
 * <ul>
 *   <li>If only the pod is being replaced, the addresses stay on this node, and the speaker waits
 *       until another speaker acts as its stand-in.
 *   <li>If the node is going down, or stand-ins are turned off, the speaker hands its addresses
 *       over to other nodes.
 *   <li>If the process continues with a new actor system, nothing moves, and the ARP and NDP
 *       responder keeps answering.
 * </ul>
 *
 * @param ownReport is told when the hand-over has completed or timed out
 */
public record Shutdown(
    ActorSystem<?> system,
    Settings settings,
    HeartbeatService heartbeat,
    AddressWire wire,
    ActorRef<ControllerCommand> controller,
    NodeCleanup cleanup,
    ActorRef<OwnReport.Command> ownReport) {

  private static final Logger log = LoggerFactory.getLogger(Shutdown.class);

  /**
   * Registers the task that hands over this speaker's addresses or waits for a stand-in. The task
   * runs in the first phase of Akka's coordinated shutdown, while the speaker is still a cluster
   * member.
   */
  public void prepare() {
    CoordinatedShutdown shutdown = CoordinatedShutdown.get(system);
    shutdown.addTask(
        CoordinatedShutdown.PhaseBeforeServiceUnbind(),
        "hand over addresses",
        () -> {
          // Tell the other speakers not to rely on this one as a standby. Even if the process
          // continues, it cannot take over addresses until its next actor system has a plan.
          heartbeat.setLeaving(true);
          return ShutdownReason.STOP.appliesTo(system)
              ? handOverOrAwaitStandIn()
              : CompletableFuture.completedFuture(Done.getInstance());
        });
  }

  private CompletionStage<Done> handOverOrAwaitStandIn() {
    long since = System.nanoTime();
    // Look up the stop reason only once, so that the layer 2 addresses and the BGP routes are
    // handled for the same reason.
    CompletionStage<StopReason> reason = StopCause.find(settings);
    CompletionStage<Done> addresses =
        wire.canStandIn()
            ? reason.thenCompose(
                cause -> cause == StopReason.POD_DELETED ? awaitStandIn(since) : handOver())
            : handOver();
    return addresses.thenCombine(cleanup.run(reason), (done, cleaned) -> done);
  }

  private CompletionStage<Done> awaitStandIn(long since) {
    CompletableFuture<Done> uninstalled = StopCause.whenUninstalled(settings);
    AskPattern.<ControllerCommand, Done>ask(
            controller,
            replyTo -> new ControllerCommand.PodTerminating(since, heartbeat::setLeaving, replyTo),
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
              ownReport.tell(OwnReport.Event.HANDED_OVER);
              return Done.getInstance();
            });
  }

  /**
   * Returns how long the speaker waits for the hand-over or for a stand-in. That is three quarters
   * of {@code leave-timeout}, which leaves time to ask the API server why the speaker is stopping.
   */
  private Duration shutdownTimeout() {
    return settings.cluster().leaveTimeout().multipliedBy(3).dividedBy(4);
  }
}
