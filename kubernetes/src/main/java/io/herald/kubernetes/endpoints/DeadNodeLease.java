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
 * Orders the verdicts of all speakers, so that together they never remove a Service's last
 * endpoints.
 *
 * <p>Before it marks pods, a speaker adds the dead node to the annotations of one Lease. The API
 * server applies patches one at a time and returns the whole object, so each speaker learns of all
 * earlier verdicts, even from speakers that it cannot reach. An entry is valid until its node
 * recovers, and for one minute at most by the speakers' clocks.
 */
final class DeadNodeLease {
  static final String NAME = "herald-dead-nodes";

  private static final Logger log = LoggerFactory.getLogger(DeadNodeLease.class);
  private static final String PREFIX = "dead-nodes.herald.io/";

  /** After this time, the EndpointSlices reflect the marked pods. */
  private static final Duration MAX_AGE = Duration.ofMinutes(1);

  private final ApiConnection connection;
  private final UrgentRequests requests;
  private final String leases;
  private final String node;
  private final String key;

  /** Manages the entry that the speaker on {@code self} writes about {@code node}. */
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
    // A node name can be too long for an annotation key.
    key = PREFIX + UUID.nameUUIDFromBytes((self + " " + node).getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Adds the entry, and returns the nodes of all current entries.
   *
   * @throws ApiException if another attempt may succeed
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
      // The Role of an earlier release does not allow it.
      log.atWarn()
          .addKeyValue("reason", problem.message())
          .log("cannot write the Lease {}; apply this release's Role", NAME);
      return Set.of(node);
    }
    Map<String, String> entries =
        new HashMap<>(Json.map(Json.child(lease, "metadata"), "annotations"));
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

  /** Removes the entry. If that fails, it expires. */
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
