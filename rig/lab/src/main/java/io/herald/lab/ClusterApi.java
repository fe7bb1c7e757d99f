package io.herald.lab;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import io.herald.commands.access.ClusterAccess;
import io.herald.kubernetes.client.ApiConnection;
import io.herald.kubernetes.client.Kubeconfig;
import io.herald.kubernetes.client.Selection;
import io.herald.kubernetes.client.WatchCall;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.network.LabException;
import io.kubernetes.client.openapi.ApiException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A client for the API of any Kubernetes cluster, using JSON trees. Paths are API paths, such as
 * {@code /api/v1/namespaces/default/services/web}. Thread-safe.
 */
public final class ClusterApi implements AutoCloseable {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  /** The pause between two attempts to watch. */
  private static final Duration PAUSE = Duration.ofMillis(100);

  /** The inactivity timeout of a watch. The server ends each watch earlier. */
  private static final Duration SILENCE = Duration.ofMinutes(30);

  private final ApiConnection connection;

  private ClusterApi(ApiConnection connection) {
    this.connection = connection;
  }

  /**
   * Prepares a connection.
   *
   * @param kubeconfig the file; empty for kubectl's own default
   */
  public static ClusterApi open(Optional<Path> kubeconfig) {
    try {
      // A speaker's short ping timeout would fail requests on a busy machine, and tests do not
      // repeat them.
      return new ClusterApi(ClusterAccess.connect(new Kubeconfig(kubeconfig, Optional.empty())));
    } catch (IOException e) {
      throw new LabException("cannot read the kubeconfig: " + e.getMessage(), e);
    }
  }

  public Optional<ObjectNode> get(String path) {
    try {
      return Optional.of(tree(connection.get(path, Map.of(), LIMIT)));
    } catch (ApiException e) {
      if (e.getCode() == 404) {
        return Optional.empty();
      }
      throw refused("GET", path, e);
    }
  }

  /** The text at a path that holds no object, for example a kubelet's metrics. */
  public String text(String path) {
    try {
      return connection.text(path, Map.of(), Map.of(), LIMIT);
    } catch (ApiException e) {
      throw refused("GET", path, e);
    }
  }

  public List<ObjectNode> list(String path) {
    var items = new ArrayList<ObjectNode>();
    list(path, items::add);
    return items;
  }

  /** Returns the list's resource version. */
  private String list(String path, Consumer<ObjectNode> each) {
    try {
      return connection.list(path, Map.of(), Selection.ALL, item -> each.accept(tree(item)), LIMIT);
    } catch (ApiException e) {
      throw refused("GET", path, e);
    }
  }

  public ObjectNode create(String path, ObjectNode object) {
    return write("POST", path, object, ApiConnection.OBJECT);
  }

  /** Changes an object, or its subresource, by a merge patch. */
  public ObjectNode patch(String path, ObjectNode patch) {
    return write("PATCH", path, patch, ApiConnection.MERGE_PATCH);
  }

  /** Deletes an object, or every object of a collection. Does nothing if it does not exist. */
  public void delete(String path) {
    try {
      connection.send("DELETE", path, Map.of(), null, ApiConnection.OBJECT, Selection.ALL, LIMIT);
    } catch (ApiException e) {
      if (e.getCode() != 404) {
        throw refused("DELETE", path, e);
      }
    }
  }

  /**
   * Reports the current state and every change of each object in a collection, until the watch is
   * closed. When the server ends the watch, a new one starts.
   *
   * @param selection the parts of each object to read
   * @param listener receives the type of change, {@code ADDED}, {@code MODIFIED} or {@code
   *     DELETED}, and the object, on a dedicated thread
   */
  public AutoCloseable watch(
      String path, Selection selection, BiConsumer<String, ObjectNode> listener) {
    return watch(path, selection, () -> {}, listener);
  }

  /**
   * Watches a collection, and runs {@code onRestart} before each full list. Clear cached objects
   * there, because deletions during a disconnection are not reported.
   */
  public AutoCloseable watch(
      String path,
      Selection selection,
      Runnable onRestart,
      BiConsumer<String, ObjectNode> listener) {
    var watching = new Watching(path, selection, onRestart, listener);
    var thread = new Thread(watching, "watch " + path);
    thread.setDaemon(true);
    thread.start();
    return watching;
  }

  private final class Watching implements Runnable, AutoCloseable {
    private final String path;
    private final Selection selection;
    private final Runnable onRestart;
    private final BiConsumer<String, ObjectNode> listener;
    private volatile boolean closed;
    private volatile @Nullable WatchCall call;

    Watching(
        String path,
        Selection selection,
        Runnable onRestart,
        BiConsumer<String, ObjectNode> listener) {
      this.path = path;
      this.selection = selection;
      this.onRestart = onRestart;
      this.listener = listener;
    }

    @Override
    public void run() {
      while (!closed) {
        try {
          onRestart.run();
          follow(list(path, item -> listener.accept("ADDED", item)));
        } catch (ApiException | IOException | RuntimeException e) {
          // The server or close() ended the watch. The pause avoids a busy loop while the server is
          // down.
          LockSupport.parkNanos(PAUSE.toNanos());
        }
      }
    }

    private void follow(String version) throws ApiException, IOException {
      var query = Map.of("watch", "true", "resourceVersion", version);
      var next = connection.watchCall(path, query, SILENCE);
      call = next;
      try (var events = connection.watch(next, selection)) {
        for (var event = events.next(); event.isPresent(); event = events.next()) {
          if (closed || event.get().type().equals("ERROR")) {
            return;
          }
          listener.accept(event.get().type(), tree(event.get().object()));
        }
      }
    }

    @Override
    public void close() {
      closed = true;
      var open = call;
      if (open != null) {
        open.cancel();
      }
    }
  }

  private ObjectNode write(String method, String path, ObjectNode body, String type) {
    try {
      var json = JsonParser.parseString(Json.write(body)).getAsJsonObject();
      return tree(connection.write(method, path, json, type, LIMIT));
    } catch (ApiException e) {
      throw refused(method, path, e);
    }
  }

  private static ObjectNode tree(JsonElement object) {
    try {
      return (ObjectNode) Json.MAPPER.readTree(object.toString());
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static LabException refused(String method, String path, ApiException e) {
    var why = e.getResponseBody() == null ? e.getMessage() : e.getResponseBody();
    return new LabException(method + " " + path + ": " + e.getCode() + " " + why, e);
  }

  @Override
  public void close() {
    connection.close();
  }
}
