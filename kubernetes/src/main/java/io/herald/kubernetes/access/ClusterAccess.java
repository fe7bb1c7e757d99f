package io.herald.kubernetes.access;

import com.google.gson.GsonBuilder;
import com.google.gson.JsonObject;
import io.herald.kubernetes.client.ApiConnection;
import io.herald.kubernetes.client.ApiProblem;
import io.herald.kubernetes.client.Kubeconfig;
import io.herald.kubernetes.client.Selection;
import io.herald.kubernetes.client.Timeouts;
import io.kubernetes.client.openapi.ApiException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Reads and changes objects with the permissions of the CLI's user. Thread-safe. */
public final class ClusterAccess implements AutoCloseable {

  private final ApiConnection connection;

  private ClusterAccess(ApiConnection connection) {
    this.connection = connection;
  }

  /**
   * Prepares a connection; nothing is sent yet.
   *
   * @throws IOException when there are no usable credentials
   */
  public static ClusterAccess open(Kubeconfig kubeconfig) throws IOException {
    return new ClusterAccess(ApiConnection.openForCli(kubeconfig));
  }

  /** Returns the API server's address. */
  public String server() {
    return connection.server();
  }

  /** Returns the JSON object at {@code path}. */
  public Tree get(String path) throws AccessException {
    return ask("read", path, () -> Tree.of(connection.get(path, Map.of(), Timeouts.REQUEST)));
  }

  /** Returns all objects of a list. */
  public List<Tree> list(String path) throws AccessException {
    return list(path, Map.of());
  }

  /** Returns the objects of a list that {@code query} selects. */
  public List<Tree> list(String path, Map<String, String> query) throws AccessException {
    List<Tree> objects = new ArrayList<>();
    each(path, query, object -> objects.add(Tree.of(object)));
    return objects;
  }

  /** Streams the objects of a list to the consumer as they arrive. */
  public void each(String path, Map<String, String> query, Consumer<JsonObject> take)
      throws AccessException {
    ask("list", path, () -> connection.list(path, query, Selection.ALL, take, Timeouts.REQUEST));
  }

  /** Applies a merge patch to an object. A null value removes its field. */
  public void patch(String path, Map<String, ?> change) throws AccessException {
    JsonObject body =
        new GsonBuilder().serializeNulls().create().toJsonTree(change).getAsJsonObject();
    ask(
        "change",
        path,
        () -> connection.write("PATCH", path, body, ApiConnection.MERGE_PATCH, Timeouts.REQUEST));
  }

  /**
   * Returns the response at {@code path} as text, such as a log or a proxied reply of a pod.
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
