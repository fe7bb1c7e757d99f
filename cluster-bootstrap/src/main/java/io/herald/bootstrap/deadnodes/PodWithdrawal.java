package io.herald.bootstrap.deadnodes;

import io.herald.actors.api.Event;
import io.herald.actors.meta.ObjectRef;
import io.herald.actors.snapshot.ServiceKey;
import io.herald.kubernetes.client.KubernetesSettings;
import io.herald.kubernetes.endpoints.DeadEndpoints;
import io.herald.kubernetes.endpoints.DeadEndpoints.Outcome;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** Marks the pods of dead nodes through the Kubernetes API, without blocking an actor. */
interface PodWithdrawal {

  /** The withdrawal of one silent node's pods. */
  interface Case {
    /**
     * Marks the node's pods not ready, as soon as they are listed.
     *
     * @param silent all nodes that are failing
     * @param announced the Services whose pods come first
     * @param before the pods that an earlier attempt has marked
     */
    CompletionStage<Outcome> withdraw(
        Set<String> silent, Set<ServiceKey> announced, Collection<ObjectRef> before);

    /** Closes the case and publishes the event, if there is one. */
    void end(Optional<Event> event);
  }

  /** Starts listing a node's pods, so that they are known when the vote ends. */
  Case open(String node);

  /** Marks the pods on this speaker's own node ready that other speakers marked not ready. */
  CompletionStage<Integer> takeBack(String node);

  /** Retracts this speaker's verdict on a recovered node, and marks {@code pods} ready again. */
  CompletionStage<Integer> release(String node, List<ObjectRef> pods);

  /** Returns an implementation that opens a separate connection for each node. */
  static PodWithdrawal create(KubernetesSettings settings, Executor executor) {
    return new PodWithdrawal() {
      @Override
      public Case open(String node) {
        return new Connected(settings, node, executor);
      }

      @Override
      public CompletionStage<Integer> takeBack(String node) {
        return run(
            executor,
            () -> {
              try (DeadEndpoints endpoints = DeadEndpoints.open(settings, node)) {
                return endpoints.revertMarks();
              }
            });
      }

      @Override
      public CompletionStage<Integer> release(String node, List<ObjectRef> pods) {
        return run(
            executor,
            () -> {
              try (DeadEndpoints endpoints = DeadEndpoints.open(settings, node)) {
                return endpoints.release(pods);
              }
            });
      }
    };
  }

  private static <T> CompletableFuture<T> run(Executor executor, Callable<T> work) {
    CompletableFuture<T> result = new CompletableFuture<>();
    executor.execute(
        () -> {
          try {
            result.complete(work.call());
          } catch (Exception e) {
            result.completeExceptionally(e);
          }
        });
    return result;
  }

  /** A case with an API connection that is opened when the vote starts. */
  final class Connected implements Case {
    private final Executor executor;
    private final CompletableFuture<DeadEndpoints> endpoints;
    private final CompletableFuture<DeadEndpoints.Survey> survey;

    private Connected(KubernetesSettings settings, String node, Executor executor) {
      this.executor = executor;
      endpoints = run(executor, () -> DeadEndpoints.open(settings, node));
      survey = endpoints.thenCompose(open -> run(executor, open::survey));
    }

    @Override
    public CompletionStage<Outcome> withdraw(
        Set<String> silent, Set<ServiceKey> announced, Collection<ObjectRef> before) {
      return survey
          .thenApplyAsync(found -> found.withdraw(silent, announced, before), executor)
          .exceptionally(
              failure -> {
                Throwable cause = failure.getCause() == null ? failure : failure.getCause();
                return new Outcome(List.of(), 0, String.valueOf(cause.getMessage()), true);
              });
    }

    @Override
    public void end(Optional<Event> event) {
      endpoints.thenAcceptAsync(
          open -> {
            event.ifPresent(open::publish);
            open.close();
          },
          executor);
    }
  }
}
