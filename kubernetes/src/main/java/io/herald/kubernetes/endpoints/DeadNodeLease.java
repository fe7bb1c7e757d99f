package io.herald.kubernetes.endpoints;

import static io.herald.model.json.Json.field;
import static io.herald.model.json.Json.object;

import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import io.herald.kubernetes.client.ApiConnection;
import io.herald.kubernetes.client.ApiProblem;
import io.herald.model.json.Json;
import io.kubernetes.client.openapi.ApiException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records in one Lease, {@code herald-dead-nodes}, which nodes the speakers have declared dead.
 * This keeps speakers that handle different dead nodes at the same time from together removing all
 * endpoints of a Service.
 *
 * <p>Before a speaker marks a node's pods as not ready, it adds an annotation for that node to the
 * Lease. The API server applies patches one at a time and returns the whole object. So each speaker
 * receives all earlier entries, even those of speakers that it cannot reach. An entry is valid
 * until its node recovers, and for at most {@link #MAX_AGE} by the API server's clock, because the
 * nodes' clocks may differ.
 */
final class DeadNodeLease {
  static final String NAME = "herald-dead-nodes";

  private static final Logger log = LoggerFactory.getLogger(DeadNodeLease.class);
  private static final String PREFIX = "dead-nodes.herald.io/";

  /**
   * How long a dead node's entry in the Lease is valid. After this time, the entry is no longer
   * needed, because the EndpointSlices show that the node's pods are not ready.
   */
  private static final Duration MAX_AGE = Duration.ofMinutes(1);

  private final ApiConnection connection;
  private final UrgentRequests requests;
  private final String leases;
  private final String node;
  private final String key;

  /**
   * Creates an accessor for one annotation of the Lease: the one in which the speaker on the node
   * {@code self} declares {@code node} dead.
   */
  DeadNodeLease(
      ApiConnection connection,
      UrgentRequests requests,
      String namespace,
      String self,
      String node) {
    this.connection = connection;
    this.requests = requests;
    this.node = node;
    leases = "/apis/coordination.k8s.io/v1/namespaces/" + namespace + "/leases";
    // Use a hash of the two node names as the annotation key, because a node name can be too long
    // for a key.
    key = PREFIX + UUID.nameUUIDFromBytes((self + " " + node).getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Records in the Lease that this speaker considers {@link #node} dead, and returns all nodes that
   * any speaker currently records there as dead. If the API server refuses the write, the result
   * contains only that one dead node.
   *
   * @param now the API server's time
   * @throws ApiException if the server is unreachable or busy, so that another attempt may succeed
   */
  Set<String> add(Instant now) throws ApiException {
    JsonObject lease;
    try {
      lease = patchOrCreate(object(field(key, now + " " + node)));
    } catch (ApiException e) {
      ApiProblem problem = ApiProblem.of(e);
      if (problem.isTransient()) {
        throw e;
      }
      // Continue without knowing which nodes the other speakers have declared dead. The server has
      // refused the write to the Lease that records them, probably because the RBAC Role lacks
      // that permission.
      log.atWarn()
          .addKeyValue("reason", problem.message())
          .log(
              "cannot write the Lease {}; apply the Role herald-speaker from this release's manifests",
              NAME);
      return Set.of(node);
    }
    Map<String, String> entries = new HashMap<>(Json.map(lease, "metadata", "annotations"));
    entries.keySet().removeIf(name -> !name.startsWith(PREFIX));
    List<String> expired =
        entries.keySet().stream().filter(name -> isExpired(entries.get(name), now)).toList();
    if (!expired.isEmpty()) {
      expired.forEach(entries::remove);
      remove(expired);
    }
    return Set.copyOf(entries.values().stream().map(entry -> entry.split(" ", 2)[1]).toList());
  }

  private static boolean isExpired(String entry, Instant now) {
    String[] words = entry.split(" ", 2);
    try {
      return words.length < 2
          || Duration.between(Instant.parse(words[0]), now).abs().compareTo(MAX_AGE) > 0;
    } catch (DateTimeParseException e) {
      return true;
    }
  }

  /**
   * Removes the annotation in which this speaker has declared the node dead from the Lease. A
   * failure is ignored, because the annotation expires after {@link #MAX_AGE} anyway.
   */
  void remove() {
    remove(List.of(key));
  }

  private void remove(Collection<String> keys) {
    JsonObject annotations = new JsonObject();
    keys.forEach(name -> annotations.add(name, JsonNull.INSTANCE));
    try {
      patch(annotations);
    } catch (ApiException e) {
      log.atDebug().setCause(e).log("entries remain in the Lease {}", NAME);
    }
  }

  private JsonObject patchOrCreate(JsonObject annotations) throws ApiException {
    try {
      return patch(annotations);
    } catch (ApiException e) {
      rethrowUnless(ApiProblem.Kind.NOT_FOUND, e);
    }
    JsonObject lease =
        object(
            field("apiVersion", "coordination.k8s.io/v1"),
            field("kind", "Lease"),
            field("metadata", object(field("name", NAME), field("annotations", annotations))));
    try {
      return requests.send(
          timeout -> connection.write("POST", leases, lease, ApiConnection.OBJECT, timeout));
    } catch (ApiException e) {
      rethrowUnless(ApiProblem.Kind.CONFLICT, e);
      return patch(annotations);
    }
  }

  private static void rethrowUnless(ApiProblem.Kind expected, ApiException e) throws ApiException {
    if (ApiProblem.of(e).kind() != expected) {
      throw e;
    }
  }

  private JsonObject patch(JsonObject annotations) throws ApiException {
    JsonObject patch = object(field("metadata", object(field("annotations", annotations))));
    return requests.send(
        timeout ->
            connection.write(
                "PATCH", leases + "/" + NAME, patch, ApiConnection.MERGE_PATCH, timeout));
  }
}
