package io.herald.speaker.simulation.kubernetes;

import static io.herald.speaker.simulation.VirtualTime.MS;

import io.herald.kubernetes.client.Timeouts;
import io.herald.kubernetes.endpoints.EndpointSurvey;
import io.herald.model.api.Event;
import io.herald.model.api.PodWithdrawal;
import io.herald.model.meta.ObjectRef;
import io.herald.model.snapshot.ServiceKey;
import io.herald.speaker.simulation.Speaker;
import io.herald.speaker.simulation.traffic.Session;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * One speaker's requests to mark pods. The real {@link EndpointSurvey} chooses the pods, from the
 * slices as they were when the session was opened.
 */
final class SimulatedPodWithdrawal implements PodWithdrawal {
  /** How long the requests of one operation are repeated before they fail. */
  private static final long TIMEOUT = Timeouts.FIRST_ATTEMPT.plus(Timeouts.REQUEST).toNanos();

  /** How long an entry in the Lease of the dead nodes is valid. */
  private static final long ENTRY_AGE = 60_000 * MS;

  private static final String NO_ANSWER = "the API server does not answer";

  private final Kubernetes cluster;
  private final ClusterNode self;
  private final Speaker speaker;

  SimulatedPodWithdrawal(Kubernetes cluster, Speaker speaker) {
    this.cluster = cluster;
    self = cluster.node(speaker.machine);
    this.speaker = speaker;
  }

  @Override
  public Session open(String node) {
    CompletableFuture<EndpointSurvey> survey = request(() -> survey(node));
    return new Session() {
      private boolean cancelled;

      @Override
      public void cancel() {
        cancelled = true;
      }

      @Override
      public CompletionStage<Outcome> withdraw(
          Set<String> silent, Set<ServiceKey> announced, Collection<ObjectRef> before) {
        return survey
            .thenCompose(
                found ->
                    request(
                        () ->
                            cancelled
                                ? new Outcome(List.of(), 0, "", false)
                                : mark(node, found, silent, announced, before)))
            .exceptionally(failure -> new Outcome(List.of(), 0, NO_ANSWER, true));
      }

      @Override
      public void end(Optional<Event> event) {}
    };
  }

  private EndpointSurvey survey(String node) {
    EndpointSurvey survey = new EndpointSurvey(node);
    for (LoadBalancer service : cluster.services) {
      survey.add(Manifests.slice(service, true));
      survey.add(Manifests.slice(service, false));
    }
    return survey;
  }

  private Outcome mark(
      String node,
      EndpointSurvey survey,
      Set<String> silent,
      Set<ServiceKey> announced,
      Collection<ObjectRef> before) {
    List<ObjectRef> pods = survey.expendable(silent, announced);
    int skipped = survey.size() - pods.size();
    if (pods.stream().anyMatch(before::contains)) {
      return new Outcome(List.of(), skipped, "its kubelet declares its pods ready again", false);
    } else if (pods.isEmpty()) {
      return new Outcome(List.of(), skipped, "", false);
    } else if (cluster.api.refusesWrites) {
      return new Outcome(List.of(), skipped, "a webhook has failed", true);
    }
    Set<String> dead = new HashSet<>(silent);
    cluster.api.deadNodes.put(List.of(self.name, node), cluster.world.now);
    cluster.api.deadNodes.values().removeIf(since -> cluster.world.now - since > ENTRY_AGE);
    cluster.api.deadNodes.keySet().forEach(entry -> dead.add(entry.get(1)));
    pods = survey.expendable(dead, announced);
    List<ObjectRef> marked = new ArrayList<>();
    for (ObjectRef reference : pods) {
      for (Pod pod : find(List.of(reference))) {
        if (pod.ready) {
          pod.setReady(false, "is marked as not ready by " + self);
          pod.marked = true;
          cluster.markListeners.forEach(listener -> listener.accept(pod));
          marked.add(reference);
        }
      }
    }
    return new Outcome(marked, survey.size() - pods.size(), "", false);
  }

  @Override
  public CompletionStage<Integer> takeBack(String node) {
    return request(() -> unmark(survey(node).unready()));
  }

  @Override
  public CompletionStage<Integer> release(String node, List<ObjectRef> pods) {
    return request(
            () -> {
              cluster.api.deadNodes.remove(List.of(self.name, node));
              return unmark(pods);
            })
        .exceptionally(failure -> 0);
  }

  /** Makes pods ready again. The admission policy allows that only for those with a mark. */
  private int unmark(Collection<ObjectRef> pods) {
    List<Pod> marked =
        find(pods).stream().filter(pod -> pod.marked && !cluster.api.refusesWrites).toList();
    marked.forEach(pod -> pod.setReady(true, "is no longer marked"));
    return marked.size();
  }

  private List<Pod> find(Collection<ObjectRef> references) {
    return cluster
        .pods()
        .filter(pod -> references.stream().anyMatch(wanted -> wanted.name().equals(pod.name)))
        .toList();
  }

  private <T> CompletableFuture<T> request(Supplier<T> work) {
    CompletableFuture<T> result = new CompletableFuture<>();
    attempt(work, result, cluster.world.now + TIMEOUT, cluster.millis(10, 60));
    return result;
  }

  private <T> void attempt(Supplier<T> work, CompletableFuture<T> result, long end, long delay) {
    Runnable send =
        () -> {
          if (self.reachesApi()) {
            result.complete(work.get());
          } else if (cluster.world.now >= end) {
            result.completeExceptionally(new IOException(NO_ANSWER));
          } else {
            attempt(work, result, end, 500 * MS);
          }
        };
    speaker.later(delay, send);
  }
}
