package io.herald.speaker.shutdown;

import akka.Done;
import io.herald.bootstrap.settings.Settings;
import io.herald.kubernetes.pods.ServiceAccount;
import io.herald.kubernetes.pods.SpeakerSet;
import io.herald.kubernetes.pods.StopReason;
import io.herald.model.threads.Threads;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the API server why this speaker is stopping. If only its pod is replaced, no address has to
 * move. If its node shuts down, they all do.
 */
final class StopCause {
  private static final Logger log = LoggerFactory.getLogger(StopCause.class);

  /** Waiting is harmless, because this speaker keeps answering. */
  private static final long LOOKUP_TIMEOUT_MILLIS = 2000;

  /** The polling interval. Most speakers have exited before the first poll. */
  private static final long REMOVAL_POLL_SECONDS = 2;

  private StopCause() {}

  /**
   * Looks up the reason on a new thread. Without a response, it assumes that only the pod stops:
   * the others would detect a dead node, whereas a needless handover breaks every connection.
   */
  static CompletionStage<StopReason> find(Settings settings) {
    ServiceAccount account;
    try {
      account = ServiceAccount.ofPod(System.getenv());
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
   * not wait for a successor. The caller can complete it to stop the polling.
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
      // Even if its own node gets no new speaker, the other nodes rely on this one.
      if (speakers(settings).hasLeftEverywhere()) {
        log.info("Herald is being removed: no speaker follows");
        uninstalled.complete(Done.getInstance());
      }
    } catch (IOException e) {
      log.debug("cannot determine whether another speaker will start", e);
    }
  }

  /** Returns whether no other speaker will start on this node. */
  static boolean hasNoSuccessor(Settings settings) throws IOException {
    return speakers(settings).hasLeft(settings.node().name());
  }

  /** Returns whether the next speaker on this node will run without the node rules. */
  static boolean turnsNodeRulesOff(Settings settings) throws IOException {
    return speakers(settings).turnsNodeRulesOff();
  }

  private static SpeakerSet speakers(Settings settings) throws IOException {
    return new SpeakerSet(
        ServiceAccount.ofPod(System.getenv()),
        settings.node().namespace(),
        settings.discovery().podLabelSelector());
  }

  private static StopReason lookUp(ServiceAccount account, Settings settings) {
    try {
      StopReason reason =
          StopReason.ask(
              account,
              settings.node().namespace(),
              settings.discovery().podLabelSelector(),
              settings.node().name());
      // Stand-ins would wait for a speaker that never starts, and then break connections anyway.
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
