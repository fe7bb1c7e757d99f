package io.herald.speaker.shutdown;

import akka.Done;
import io.herald.kubernetes.pods.ServiceAccountClient;
import io.herald.kubernetes.pods.SpeakerDaemonSet;
import io.herald.kubernetes.pods.StopReason;
import io.herald.runtime.threads.Threads;
import io.herald.speaker.settings.Settings;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the API server why this speaker is stopping, and whether a new one will start on its node.
 * If only the pod is being replaced, no address has to move. If the node is shutting down, all its
 * addresses have to.
 */
final class StopCause {
  private static final Logger log = LoggerFactory.getLogger(StopCause.class);

  /**
   * How long a stopping speaker waits for the API server to say why it is stopping. The wait causes
   * no outage, because the speaker keeps answering ARP and NDP meanwhile.
   */
  private static final long LOOKUP_TIMEOUT_MILLIS = 2000;

  /**
   * How often a speaker that is waiting for a stand-in asks the API server whether Herald is being
   * uninstalled. Most speakers have a stand-in and exit before the first request.
   */
  private static final long REMOVAL_POLL_SECONDS = 2;

  private StopCause() {}

  /**
   * Asks the API server, on a new thread, whether only this speaker's pod is stopping or its whole
   * node. Without a response within {@link #LOOKUP_TIMEOUT_MILLIS}, the result is that only the pod
   * stops. That is the safer guess, because the other speakers detect a dead node anyway, whereas a
   * needless hand-over breaks every connection. Outside a pod, the result is that the node stops.
   */
  static CompletionStage<StopReason> find(Settings settings) {
    ServiceAccountClient account;
    try {
      account = ServiceAccountClient.ofPod(System.getenv());
    } catch (IOException e) {
      log.debug("no API server to ask why this speaker stops", e);
      return CompletableFuture.completedFuture(StopReason.NODE_SHUTDOWN);
    }
    return CompletableFuture.supplyAsync(
            () -> lookUp(account, settings), task -> Threads.start("herald-farewell", task))
        .completeOnTimeout(StopReason.POD_DELETED, LOOKUP_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
  }

  /**
   * Returns a future that completes when Herald is being uninstalled, so that the last speaker does
   * not wait for a stand-in that will never come. A new thread polls the API server until the
   * future is complete, and the caller can complete it to end the polling.
   */
  static CompletableFuture<Done> whenUninstalled(Settings settings) {
    CompletableFuture<Done> uninstalled = new CompletableFuture<>();
    Threads.start("herald-farewell", () -> awaitRemoval(settings, uninstalled));
    return uninstalled;
  }

  private static void awaitRemoval(Settings settings, CompletableFuture<Done> uninstalled) {
    while (!uninstalled.isDone()) {
      try {
        uninstalled.get(REMOVAL_POLL_SECONDS, TimeUnit.SECONDS);
      } catch (TimeoutException e) {
        completeIfRemoved(settings, uninstalled);
      } catch (InterruptedException | ExecutionException e) {
        return;
      }
    }
  }

  private static void completeIfRemoved(Settings settings, CompletableFuture<Done> uninstalled) {
    try {
      // Stop waiting only if no node at all will get a new speaker. Even if this node gets none,
      // this speaker may be the last one that has the plan and answers for the other nodes.
      if (speakers(settings).isRemovedFromAllNodes()) {
        log.info("Herald is being uninstalled: exiting without waiting for a stand-in");
        uninstalled.complete(Done.getInstance());
      }
    } catch (IOException e) {
      log.debug("cannot determine whether another speaker will start", e);
    }
  }

  /** Returns whether no other speaker will start on this node. */
  static boolean hasNoSuccessor(Settings settings) throws IOException {
    return speakers(settings).isRemovedFrom(settings.node().name());
  }

  /** Returns whether the next speaker on this node will have Herald's nftables rules turned off. */
  static boolean turnsNodeRulesOff(Settings settings) throws IOException {
    return speakers(settings).turnsNodeRulesOff();
  }

  /** Returns whether the next speaker on this node will not use this speaker's FRR. */
  static boolean abandonsFrr(Settings settings) throws IOException {
    return speakers(settings).abandonsFrr(settings.bgp().frrSockets());
  }

  private static SpeakerDaemonSet speakers(Settings settings) throws IOException {
    return new SpeakerDaemonSet(
        ServiceAccountClient.ofPod(System.getenv()),
        settings.node().namespace(),
        settings.discovery().podLabelSelector());
  }

  private static StopReason lookUp(ServiceAccountClient account, Settings settings) {
    try {
      StopReason reason =
          StopReason.ask(
              account,
              settings.node().namespace(),
              settings.discovery().podLabelSelector(),
              settings.node().name());
      // Treat a deleted pod like a node shutdown if the speakers no longer run on this node.
      // Otherwise the stand-ins would wait for a speaker that never starts, and the addresses would
      // move later anyway.
      return reason == StopReason.POD_DELETED
              && speakers(settings).runsOnlyElsewhere(settings.node().name())
          ? StopReason.NODE_SHUTDOWN
          : reason;
    } catch (IOException e) {
      log.atInfo()
          .addKeyValue("reason", e.getMessage())
          .log("cannot ask why this speaker stops, assuming that only its pod ends");
      return StopReason.POD_DELETED;
    }
  }
}
