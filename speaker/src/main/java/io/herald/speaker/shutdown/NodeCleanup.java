package io.herald.speaker.shutdown;

import akka.Done;
import io.herald.bgp.node.NodeBgp;
import io.herald.bootstrap.settings.Settings;
import io.herald.datapath.features.NodeRules;
import io.herald.kubernetes.pods.StopReason;
import io.herald.model.threads.Threads;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides what a stopping speaker leaves on its node. A node that shuts down hands its routes over.
 * If no speaker follows, its routes and nftables rules are removed. The rules are also removed if
 * the next speaker runs without them. Otherwise everything stays.
 */
public record NodeCleanup(Optional<NodeBgp> bgp, Optional<NodeRules> nodeRules, Settings settings) {
  private static final Logger log = LoggerFactory.getLogger(NodeCleanup.class);

  CompletionStage<Done> run(CompletionStage<StopReason> reason) {
    if (bgp.isEmpty() && nodeRules.isEmpty()) {
      return CompletableFuture.completedFuture(Done.getInstance());
    }
    // The two lookups run in parallel, because FRR's containers stop a few seconds later.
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
            .log("no speaker follows on this node: removing its routes and rules");
        bgp.ifPresent(NodeBgp::leave);
        nodeRules.ifPresent(NodeRules::leave);
      } else if (nodeRules.isPresent() && StopCause.turnsNodeRulesOff(settings)) {
        log.info("the next speaker runs without the node rules: removing them");
        nodeRules.get().leave();
      }
    } catch (IOException e) {
      log.info(
          "this node's routes and rules stay: cannot determine whether another speaker will start",
          e);
    }
    return Done.getInstance();
  }
}
