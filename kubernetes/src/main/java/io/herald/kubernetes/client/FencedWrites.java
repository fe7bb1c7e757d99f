package io.herald.kubernetes.client;

import com.google.gson.JsonObject;
import io.kubernetes.client.openapi.ApiException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests that only the Lease holder may send. A request starts only if the fence leaves
 * time for a response, and is aborted when that time ends. The server gets the same timeout, so
 * that it drops the request if it is still queued. Thread-safe.
 *
 * <p>A request can still take effect too late if the server was already executing it, or if this
 * process stalled between the check and the send. The Lease margin covers the first case. In both
 * cases, the resource version makes a status patch fail once another client has written the
 * Service.
 */
public final class FencedWrites {

  private static final Selection METADATA =
      Selection.of("metadata name", "metadata uid", "metadata resourceVersion");

  /** With less time left, a write waits for the next renewal. */
  private static final Duration MIN_TIMEOUT = Duration.ofMillis(200);

  private final ApiConnection connection;
  private final Fence fence;

  public FencedWrites(ApiConnection connection, Fence fence) {
    this.connection = connection;
    this.fence = fence;
  }

  /**
   * Sends one request, and waits for the response as long as the fence allows.
   *
   * @return the object's current name, UID and resource version
   * @throws ApiException if there is no response (code 0) or an error response
   * @throws FenceClosedException if nothing was sent
   */
  public JsonObject send(String method, String path, @Nullable JsonObject body, String contentType)
      throws ApiException, FenceClosedException {
    Duration left = fence.left();
    if (left.compareTo(MIN_TIMEOUT) < 0) {
      throw new FenceClosedException();
    }
    Duration timeout = left.compareTo(Timeouts.REQUEST) < 0 ? left : Timeouts.REQUEST;
    return connection.send(
        method,
        path,
        Map.of("timeout", timeout.toMillis() + "ms"),
        body,
        contentType,
        METADATA,
        timeout);
  }

  /** Applies a merge patch (RFC 7396) to the status. Returns empty if the object is gone. */
  public Optional<JsonObject> patchStatus(String path, JsonObject patch)
      throws ApiException, FenceClosedException {
    return unlessGone("PATCH", path + "/status", patch);
  }

  public void delete(String path) throws ApiException, FenceClosedException {
    unlessGone("DELETE", path, null);
  }

  private Optional<JsonObject> unlessGone(String method, String path, @Nullable JsonObject body)
      throws ApiException, FenceClosedException {
    try {
      return Optional.of(send(method, path, body, ApiConnection.MERGE_PATCH));
    } catch (ApiException e) {
      if (ApiProblem.of(e).kind() == ApiProblem.Kind.NOT_FOUND) {
        return Optional.empty();
      }
      throw e;
    }
  }
}
