package io.herald.kubernetes.endpoints;

import com.google.gson.JsonObject;
import io.herald.kubernetes.client.ApiConnection;
import io.herald.kubernetes.client.ApiProblem;
import io.herald.kubernetes.client.KubernetesSettings;
import io.herald.kubernetes.client.Selection;
import io.herald.kubernetes.client.Timeouts;
import io.herald.kubernetes.writers.EventWriter;
import io.herald.model.api.Event;
import io.herald.model.api.PodWithdrawal.Outcome;
import io.herald.model.meta.ObjectRef;
import io.herald.model.snapshot.ServiceKey;
import io.herald.runtime.threads.Threads;
import io.kubernetes.client.openapi.ApiException;
import java.io.IOException;
import java.time.Instant;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Marks the pods of a dead node as not ready, which removes them from their Services. An instance
 * is opened when a node fails and closed right afterwards, so that a speaker does not keep an API
 * connection for this. The methods block.
 */
public final class DeadEndpoints implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(DeadEndpoints.class);
  private static final Selection NOTHING = Selection.of("kind");
  private static final String SLICES = "/apis/discovery.k8s.io/v1/endpointslices";
  private static final int MAX_IN_FLIGHT = 8;

  private static final String NO_POLICY_MESSAGE =
      "the admission policy herald-dead-endpoints is not active, so Herald does not patch pods; apply manifests/dead-endpoints/policy";
  private static final String NO_PERMISSION_MESSAGE =
      "Herald's account may not patch pods/status; apply manifests/dead-endpoints/right";

  private final ApiConnection connection;
  private final String node;

  private final UrgentRequests requests = new UrgentRequests();
  private final DeadNodeLease lease;
  private volatile boolean cancelled;

  private DeadEndpoints(ApiConnection connection, KubernetesSettings settings, String node) {
    this.connection = connection;
    this.node = node;
    lease =
        new DeadNodeLease(
            connection, requests, settings.namespace(), settings.lease().identity(), node);
  }

  public static DeadEndpoints open(KubernetesSettings settings, String node) throws IOException {
    return new DeadEndpoints(
        ApiConnection.openForUrgentTask(settings.kubeconfig()), settings, node);
  }

  /**
   * The result of listing all EndpointSlices: the serving pods on the dead node, and the other
   * nodes that have serving pods for the same Services.
   */
  public final class Survey {
    private final EndpointSurvey endpointSurvey;

    private Survey(EndpointSurvey endpointSurvey) {
      this.endpointSurvey = endpointSurvey;
    }

    /**
     * Marks the dead node's pods as not ready, except those of a Service that has no serving
     * endpoint on a live node.
     *
     * @param silent all nodes that no speaker can reach; their pods do not count as serving
     * @param announced the Services whose addresses Herald announces; their pods are marked first
     * @param before the pods that an earlier attempt marked. If one of them is ready again, its
     *     kubelet must have reported that, so the node is alive and nothing is marked
     */
    public Outcome withdraw(
        Set<String> silent, Set<ServiceKey> announced, Collection<ObjectRef> before) {
      List<ObjectRef> pods = endpointSurvey.expendable(silent, announced);
      int skippedPods = endpointSurvey.size() - pods.size();
      if (pods.stream().anyMatch(before::contains)) {
        return new Outcome(
            List.of(), skippedPods, "its kubelet declares its pods ready again", false);
      }
      Optional<Failure> obstacle = findObstacle(pods);
      if (obstacle.isPresent()) {
        return new Outcome(
            List.of(), skippedPods, obstacle.get().message(), obstacle.get().retryable());
      }
      if (!pods.isEmpty()) {
        try {
          Set<String> dead = new HashSet<>(silent);
          dead.addAll(lease.add(connection.lastResponse().serverTime()));
          pods = endpointSurvey.expendable(dead, announced);
          skippedPods = endpointSurvey.size() - pods.size();
        } catch (ApiException e) {
          return new Outcome(List.of(), skippedPods, ApiProblem.of(e).message(), true);
        }
      }
      List<Write> writes = write(pods, pod -> ReadyPatch.withdraw(pod.uid(), Instant.now()));
      List<Failure> failures = writes.stream().flatMap(write -> write.failure().stream()).toList();
      return new Outcome(
          done(writes),
          skippedPods,
          failures.stream().map(Failure::message).findFirst().orElse(""),
          failures.stream().anyMatch(Failure::retryable));
    }
  }

  /** Sends no further patches. Any thread may call this method. */
  public void cancel() {
    cancelled = true;
  }

  public Survey survey() throws IOException {
    return new Survey(read());
  }

  /**
   * Marks the pods on this speaker's own node as ready again after other speakers took the node for
   * dead, and returns how many pods were changed. Every pod that is not ready is patched. Herald's
   * admission policy rejects the patch for the pods that Herald did not mark.
   */
  public int revertMarks() throws IOException {
    return revertMarks(List.copyOf(read().unready()));
  }

  /**
   * Reverts this speaker's withdrawal of a node that has recovered: marks {@code pods} as ready,
   * and removes this speaker's entry for the node from the {@link DeadNodeLease}. Returns how many
   * pods are ready again.
   *
   * @param pods the pods to mark as ready; empty if the node may have rebooted, in which case its
   *     kubelet reports their state
   */
  public int release(List<ObjectRef> pods) {
    int ready = revertMarks(pods);
    lease.remove();
    return ready;
  }

  private int revertMarks(List<ObjectRef> pods) {
    return findObstacle(pods).isEmpty()
        ? done(write(pods, pod -> ReadyPatch.revertMarks(Instant.now()))).size()
        : 0;
  }

  private static List<ObjectRef> done(List<Write> writes) {
    return writes.stream().filter(Write::done).map(Write::pod).toList();
  }

  public void publish(Event event) {
    EventWriter.publish(connection, event, Timeouts.REQUEST);
  }

  private EndpointSurvey read() throws IOException {
    // Pass resourceVersion=0 to read from the API server's watch cache instead of etcd. The cache
    // is fast and recent enough.
    Map<String, String> query = Map.of("resourceVersion", "0");
    try {
      return requests.send(
          timeout -> {
            EndpointSurvey survey = new EndpointSurvey(node);
            connection.list(SLICES, query, EndpointSurvey.SLICE, survey::add, timeout);
            return survey;
          });
    } catch (ApiException e) {
      throw new IOException("EndpointSlices: " + ApiProblem.of(e).message(), e);
    }
  }

  /** Why pods were not patched, and whether another attempt may succeed. */
  private record Failure(String message, boolean retryable) {}

  /**
   * Checks that Herald's admission policy is active before any pod is patched, with a dry run of a
   * patch that the policy must reject. Returns why no pod may be patched, or empty if the policy is
   * active or none of the pods exists.
   */
  private Optional<Failure> findObstacle(List<ObjectRef> pods) {
    for (ObjectRef pod : pods) {
      try {
        send(pod, Map.of("dryRun", "All"), ReadyPatch.forbidden());
        return Optional.of(new Failure(NO_POLICY_MESSAGE, false));
      } catch (ApiException e) {
        ApiProblem problem = ApiProblem.of(e);
        switch (WriteRejection.of(problem)) {
          case BY_POLICY -> {
            return Optional.empty();
          }
          case NO_PERMISSION -> {
            return Optional.of(new Failure(NO_PERMISSION_MESSAGE, false));
          }
          case POD_IS_GONE -> log.atDebug().addKeyValue("pod", pod).log("the pod is gone");
          case OTHER -> {
            return Optional.of(new Failure(problem.message(), problem.isTransient()));
          }
        }
      }
    }
    return Optional.empty();
  }

  /**
   * The result of patching one pod's status. If the pod no longer exists, or the admission policy
   * denied the patch because it was not needed or not allowed, {@code done} is false and {@code
   * failure} is empty.
   */
  private record Write(ObjectRef pod, boolean done, Optional<Failure> failure) {}

  private List<Write> write(List<ObjectRef> pods, Function<ObjectRef, JsonObject> patch) {
    ThreadPoolExecutor threads = Threads.pool("herald-endpoints", MAX_IN_FLIGHT, Integer.MAX_VALUE);
    try {
      List<CompletableFuture<Write>> results =
          pods.stream()
              .map(pod -> CompletableFuture.supplyAsync(() -> write(pod, patch), threads))
              .toList();
      return results.stream().map(CompletableFuture::join).toList();
    } finally {
      threads.shutdown();
    }
  }

  private Write write(ObjectRef pod, Function<ObjectRef, JsonObject> patch) {
    if (cancelled) {
      return new Write(pod, false, Optional.empty());
    }
    try {
      send(pod, Map.of(), patch.apply(pod));
      return new Write(pod, true, Optional.empty());
    } catch (ApiException e) {
      ApiProblem problem = ApiProblem.of(e);
      return switch (WriteRejection.of(problem)) {
        case BY_POLICY, POD_IS_GONE -> new Write(pod, false, Optional.empty());
        case NO_PERMISSION, OTHER -> {
          log.atWarn()
              .addKeyValue("pod", pod)
              .addKeyValue("reason", problem.message())
              .log("could not write a pod's status");
          var failure = new Failure(pod + ": " + problem.message(), problem.isTransient());
          yield new Write(pod, false, Optional.of(failure));
        }
      };
    }
  }

  private void send(ObjectRef pod, Map<String, String> query, JsonObject patch)
      throws ApiException {
    String path = "/api/v1/namespaces/" + pod.namespace() + "/pods/" + pod.name() + "/status";
    requests.send(
        timeout ->
            connection.send(
                "PATCH", path, query, patch, ApiConnection.STRATEGIC_PATCH, NOTHING, timeout));
  }

  @Override
  public void close() {
    connection.close();
  }
}
