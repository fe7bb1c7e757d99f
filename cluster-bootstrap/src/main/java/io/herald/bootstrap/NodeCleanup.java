package io.herald.bootstrap;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import io.herald.actors.watchdog.Threads;
import io.herald.bgp.node.NodeBgp;
import io.herald.bootstrap.lifecycle.ShutdownReason;
import io.herald.bootstrap.settings.Settings;
import io.herald.datapath.served.NodeRules;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes a node's BGP routes and nftables rules when its speaker stops permanently. Otherwise they
 * stay for the next speaker.
 */
final class NodeCleanup {
  private static final Logger log = LoggerFactory.getLogger(NodeCleanup.class);

  private NodeCleanup() {}

  /** Schedules the cleanup to run at shutdown, in parallel with the handover of addresses. */
  static void register(
      ActorSystem<?> system,
      Optional<NodeBgp> bgp,
      Optional<NodeRules> dataPath,
      Settings settings) {
    if (bgp.isEmpty() && dataPath.isEmpty()) {
      return;
    }
    CoordinatedShutdown.get(system)
        .addTask(
            CoordinatedShutdown.PhaseBeforeServiceUnbind(),
            "clean up the node",
            () ->
                !ShutdownReason.STOP.appliesTo(system)
                    ? CompletableFuture.completedFuture(Done.getInstance())
                    : CompletableFuture.supplyAsync(
                        () -> run(bgp, dataPath, settings),
                        task -> Threads.start("herald-cleanup", task)));
  }

  private static Done run(Optional<NodeBgp> bgp, Optional<NodeRules> dataPath, Settings settings) {
    try {
      if (StopCause.hasNoSuccessor(settings)) {
        log.atInfo()
            .addKeyValue("node", settings.node().name())
            .log("no speaker follows on this node: removing its routes and rules");
        bgp.ifPresent(NodeBgp::leave);
        dataPath.ifPresent(NodeRules::leave);
      }
    } catch (IOException e) {
      log.info(
          "this node's routes and rules stay: cannot determine whether another speaker will start",
          e);
    }
    return Done.getInstance();
  }
}
