package io.herald.kubernetes.endpoints;

import io.herald.kubernetes.client.KubernetesSettings;
import io.herald.model.api.Event;
import io.herald.model.api.PodWithdrawal;
import io.herald.model.meta.ObjectRef;
import io.herald.model.snapshot.ServiceKey;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Marks the pods of dead nodes as not ready through the Kubernetes API, and reverts that when a
 * node recovers. Each node gets a short-lived API connection of its own.
 */
public final class ApiPodWithdrawal implements PodWithdrawal {

  private final KubernetesSettings settings;
  private final Executor executor;

  /** Creates an instance that runs its blocking API requests on {@code executor}. */
  public ApiPodWithdrawal(KubernetesSettings settings, Executor executor) {
    this.settings = settings;
    this.executor = executor;
  }

  @Override
  public Session open(String node) {
    return new ConnectedCase(node);
  }

  @Override
  public CompletionStage<Integer> takeBack(String node) {
    return run(
        () -> {
          try (DeadEndpoints endpoints = DeadEndpoints.open(settings, node)) {
            return endpoints.revertMarks();
          }
        });
  }

  @Override
  public CompletionStage<Integer> release(String node, List<ObjectRef> pods) {
    return run(
        () -> {
          try (DeadEndpoints endpoints = DeadEndpoints.open(settings, node)) {
            return endpoints.release(pods);
          }
        });
  }

  private <T> CompletableFuture<T> run(Callable<T> work) {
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

  /**
   * The withdrawal of one node's pods. It connects to the API server and lists the node's pods as
   * soon as the speakers start to vote on whether the node is dead, so that the pods are known when
   * the vote ends.
   */
  private final class ConnectedCase implements Session {
    private final CompletableFuture<DeadEndpoints> endpoints;
    private final CompletableFuture<DeadEndpoints.Survey> survey;

    private ConnectedCase(String node) {
      endpoints = run(() -> DeadEndpoints.open(settings, node));
      survey = endpoints.thenCompose(open -> run(open::survey));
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
    public void cancel() {
      endpoints.thenAccept(DeadEndpoints::cancel);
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
