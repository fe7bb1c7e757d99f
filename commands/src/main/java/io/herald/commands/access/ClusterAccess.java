package io.herald.commands.access;

import com.google.gson.JsonObject;
import io.herald.kubernetes.client.ApiConnection;
import io.herald.kubernetes.client.ApiProblem;
import io.herald.kubernetes.client.Kubeconfig;
import io.herald.kubernetes.client.Selection;
import io.herald.kubernetes.client.Timeouts;
import io.herald.model.json.Json;
import io.kubernetes.client.openapi.ApiException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reads and changes Kubernetes objects for Herald's command-line tool, with the credentials in the
 * user's kubeconfig. Thread-safe.
 */
public final class ClusterAccess implements AutoCloseable {

  private final ApiConnection connection;

  private ClusterAccess(ApiConnection connection) {
    this.connection = connection;
  }

  /**
   * Prepares a connection, and runs the kubeconfig's login program if it has one.
   *
   * @throws IOException when there are no usable credentials
   */
  public static ClusterAccess open(Kubeconfig kubeconfig) throws IOException {
    return new ClusterAccess(connect(kubeconfig));
  }

  /** Logs in as {@link #open} does, but returns the bare connection, which can also watch. */
  public static ApiConnection connect(Kubeconfig kubeconfig) throws IOException {
    KubectlProgram kubectl = new KubectlProgram(kubeconfig, System.getenv());
    return ApiConnection.openForCli(CommandCredentials.client(kubectl));
  }

  /** Returns the API server's URL. */
  public String server() {
    return connection.server();
  }

  public JsonObject get(String path) throws AccessException {
    return ask("read", path, () -> connection.get(path, Map.of(), Timeouts.REQUEST));
  }

  /** Returns all objects of the collection at {@code path}, such as {@code /api/v1/nodes}. */
  public List<JsonObject> list(String path) throws AccessException {
    return list(path, Map.of());
  }

  /**
   * Returns the objects of the collection at {@code path} that match the query parameters, such as
   * {@code labelSelector}.
   */
  public List<JsonObject> list(String path, Map<String, String> query) throws AccessException {
    List<JsonObject> objects = new ArrayList<>();
    each(path, query, objects::add);
    return objects;
  }

  /**
   * Lists the collection at {@code path} and passes each object to the consumer as it arrives, so
   * that a large list is never in memory as a whole.
   */
  public void each(String path, Map<String, String> query, Consumer<JsonObject> take)
      throws AccessException {
    ask("list", path, () -> connection.list(path, query, Selection.ALL, take, Timeouts.REQUEST));
  }

  /**
   * Applies {@code change} as a JSON merge patch to the object at {@code path}. A null value
   * removes its field.
   */
  public void patch(String path, Map<String, ?> change) throws AccessException {
    write("change", "PATCH", path, Json.object(change), ApiConnection.MERGE_PATCH);
  }

  /** Applies a strategic merge patch, such as the data of a ControllerRevision. */
  public void patchStrategically(String path, JsonObject change) throws AccessException {
    write("change", "PATCH", path, change, ApiConnection.STRATEGIC_PATCH);
  }

  /** Creates an object in the collection at {@code path}. */
  public JsonObject create(String path, Map<String, ?> object) throws AccessException {
    return write("create", "POST", path, Json.object(object), ApiConnection.OBJECT);
  }

  /** Returns the object at {@code path}, or empty if it or its kind does not exist. */
  public Optional<JsonObject> find(String path) throws AccessException {
    try {
      return Optional.of(get(path));
    } catch (AccessException e) {
      if (e.isNotFound()) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /** Replaces the whole object at {@code path}. */
  public void replace(String path, JsonObject object) throws AccessException {
    write("change", "PUT", path, object, ApiConnection.OBJECT);
  }

  /** Deletes the object at {@code path}, without waiting until it is gone. */
  public void delete(String path) throws AccessException {
    write("delete", "DELETE", path, new JsonObject(), ApiConnection.OBJECT);
  }

  private JsonObject write(String what, String method, String path, JsonObject body, String type)
      throws AccessException {
    return ask(what, path, () -> connection.write(method, path, body, type, Timeouts.REQUEST));
  }

  /**
   * Sends a GET request and returns the response as text, such as a pod's log, or a pod's HTTP
   * response through the API server's proxy.
   *
   * @param headers the request's headers, besides the credentials
   */
  public String text(
      String path, Map<String, String> query, Map<String, String> headers, Duration timeout)
      throws AccessException {
    return ask("read", path, () -> connection.text(path, query, headers, timeout));
  }

  private <T> T ask(String what, String path, Request<T> request) throws AccessException {
    try {
      return request.send();
    } catch (ApiException e) {
      ApiProblem problem = ApiProblem.of(e);
      throw new AccessException("cannot " + what + " " + connection.server() + path, problem, e);
    }
  }

  @Override
  public void close() {
    connection.close();
  }

  @FunctionalInterface
  private interface Request<T> {
    T send() throws ApiException;
  }
}
