package io.herald.allocator;

import akka.actor.ActorPath;
import akka.actor.PoisonPill;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import io.herald.model.api.KubernetesApi;
import io.herald.runtime.threads.Threads;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Takes from an allocator everything that would hinder its successor, without that allocator's
 * help. Akka stops an actor only between two messages, and its parent only after that. So an
 * allocator that blocks for ever would stay registered, and its Lease would stay renewed.
 */
final class StuckAllocator {

  /** How long closing the connection may take before the Lease is left to expire instead. */
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(3);

  /** How many levels of actors below the supervisor can include one that must stop. */
  private static final int DEPTH = 3;

  private StuckAllocator() {}

  /**
   * Stops the actors below a supervisor that still respond. The end of the {@link AllocatorListing}
   * lets the other speakers contend. The actors that replicate the routes and the node rules would
   * otherwise keep overwriting the successor's tables with their own.
   */
  static void stopDescendants(ActorSystem<?> system, ActorRef<?> supervisor) {
    ActorPath path = supervisor.path();
    for (int level = 0; level < DEPTH; level++) {
      path = path.child("*");
      Adapter.toClassic(system)
          .actorSelection(path)
          .tell(PoisonPill.getInstance(), akka.actor.ActorRef.noSender());
    }
  }

  /**
   * Closes a connection on another thread, which refuses all further writes and releases the Lease.
   * Closing may block on whatever blocks the allocator, so the renewals end soon in any case.
   */
  static void disconnect(KubernetesApi api) {
    Threads.start("herald-close", api::close);
    CompletableFuture.delayedExecutor(
            CLOSE_TIMEOUT.toMillis(),
            TimeUnit.MILLISECONDS,
            task -> Threads.start("herald-close", task))
        .execute(api.lease()::abandon);
  }
}
