package io.herald.kubernetes.client;

import com.google.gson.JsonObject;
import io.kubernetes.client.openapi.ApiException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Sends the requests that only the holder of the allocator's Lease may send. A request starts only
 * if the {@link Fence} leaves time for a response, and is aborted when that time ends. The server
 * receives the same timeout, so that it drops the request if it is still queued by then.
 * Thread-safe.
 *
 * <p>A request can still take effect after its timeout in two cases. The server may already be
 * executing it, which the safety margin before the Lease's expiry allows for. Or this process may
 * have stalled between checking the time and sending. In both cases, a patch of a Service's status
 * carries a resource version, so it fails once another client has written that Service.
 */
public final class FencedWrites {

  private static final Selection METADATA =
      Selection.of("metadata name", "metadata uid", "metadata resourceVersion");

  /**
   * The least time for which the allocator's Lease must still permit writing for a request to be
   * sent. With less, {@link #send} throws {@link FenceClosedException}, and the write can be tried
   * again after the next renewal of the Lease.
   */
  private static final Duration MIN_TIMEOUT = Duration.ofMillis(200);

  private final ApiConnection connection;
  private final Fence fence;

  public FencedWrites(ApiConnection connection, Fence fence) {
    this.connection = connection;
    this.fence = fence;
  }

  /**
   * Sends one request, and waits for the response for as long as the Lease permits writing, but at
   * most {@link Timeouts#REQUEST}.
   *
   * @return the object's current name, UID and resource version
   * @throws ApiException if there is no response (code 0) or an error response
   * @throws FenceClosedException if nothing was sent, because the Lease leaves too little time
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

  /**
   * Applies a JSON merge patch (RFC 7396) to the status of the object at {@code path}. Returns the
   * object's name, UID and resource version, or empty if the object no longer exists.
   */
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
