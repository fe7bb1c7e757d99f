package io.herald.speaker.shutdown;

import akka.Done;
import io.herald.bgp.node.NodeBgp;
import io.herald.datapath.NodeRules;
import io.herald.kubernetes.pods.StopReason;
import io.herald.runtime.threads.Threads;
import io.herald.speaker.settings.Settings;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which BGP routes and nftables rules a stopping speaker leaves on its node.
 *
 * <p>Normally all of them stay, so that traffic continues until the next speaker starts. If the
 * node is shutting down, it withdraws the routes that other nodes advertise too. If no new speaker
 * will start on the node, all routes and rules are removed. Each of the two is also removed if the
 * next speaker is configured to run without it.
 *
 * <p>If the speaker cannot find out whether a new one will start on its node, it leaves the routes
 * and the rules in place.
 */
public record NodeCleanup(Optional<NodeBgp> bgp, Optional<NodeRules> nodeRules, Settings settings) {
  private static final Logger log = LoggerFactory.getLogger(NodeCleanup.class);

  CompletionStage<Done> run(CompletionStage<StopReason> reason) {
    if (bgp.isEmpty() && nodeRules.isEmpty()) {
      return CompletableFuture.completedFuture(Done.getInstance());
    }
    // Ask the API server in parallel whether a new speaker will start on this node, and why this
    // one is stopping. Both answers decide which BGP routes to withdraw, which must happen before
    // FRR's pod stops, which may be a few seconds from now.
    return CompletableFuture.supplyAsync(
            this::removeUnlessInherited, task -> Threads.start("herald-cleanup", task))
        .thenCombine(reason.thenAccept(this::handOverRoutes), (done, handedOver) -> done);
  }

  private void handOverRoutes(StopReason reason) {
    if (reason == StopReason.NODE_SHUTDOWN) {
      bgp.ifPresent(NodeBgp::handOver);
    }
  }

  private Done removeUnlessInherited() {
    try {
      if (StopCause.hasNoSuccessor(settings)) {
        log.atInfo()
            .addKeyValue("node", settings.node().name())
            .log("no new speaker will start on this node: removing its BGP routes and node rules");
        bgp.ifPresent(NodeBgp::leave);
        nodeRules.ifPresent(NodeRules::stopAndDelete);
        return Done.getInstance();
      }
      if (bgp.isPresent() && StopCause.abandonsFrr(settings)) {
        log.info("the next speaker does not use this FRR: removing its BGP routes");
        bgp.get().leave();
      }
      if (nodeRules.isPresent() && StopCause.turnsNodeRulesOff(settings)) {
        log.info("the next speaker runs without the node rules: removing them");
        nodeRules.get().stopAndDelete();
      }
    } catch (IOException e) {
      log.info(
          "this node's routes and rules stay: cannot determine whether another speaker will start",
          e);
    }
    return Done.getInstance();
  }
}
