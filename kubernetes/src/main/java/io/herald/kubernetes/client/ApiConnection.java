package io.herald.kubernetes.client;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.gson.stream.MalformedJsonException;
import io.herald.actors.json.Json;
import io.kubernetes.client.openapi.ApiClient;
import io.kubernetes.client.openapi.ApiException;
import io.kubernetes.client.openapi.JSON;
import io.kubernetes.client.openapi.Pair;
import java.io.FilterReader;
import java.io.IOException;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import okhttp3.Call;
import okhttp3.ConnectionPool;
import okhttp3.Dispatcher;
import okhttp3.Interceptor;
import okhttp3.OkHttpClient;
import okhttp3.Response;
import okhttp3.ResponseBody;
import org.jspecify.annotations.Nullable;

/**
 * A connection to the Kubernetes API. The official client brings credentials, token renewal and
 * TLS. Answers are read here while they arrive, without the fields that nobody uses. Requests block
 * the calling thread. Thread-safe.
 *
 * <p>Lists and watches have a connection of their own: behind some megabytes of a list, a renewal
 * of the Lease or the answer to a ping would come too late.
 *
 * <p>If one of several API servers behind an address dies, HTTP/2 would go on using the dead
 * connection. So each connection is pinged, and ends when a ping has no answer. It also ends when a
 * request has none, since a proxy may answer the pings.
 *
 * <p>Bodies are JSON trees, since the client's models write empty collections, which in a patch
 * mean "delete this".
 */
public final class ApiConnection implements AutoCloseable {

  public static final String MERGE_PATCH = "application/merge-patch+json";

  /** Tells the elements of some lists apart; for built-in kinds only. */
  public static final String STRATEGIC_PATCH = "application/strategic-merge-patch+json";

  public static final String OBJECT = "application/json";

  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);

  /**
   * A server that has not answered a ping when the next is due counts as dead, however busy it may
   * be. So the Lease is renewed in time over another connection.
   */
  private static final Duration PING_INTERVAL = Duration.ofMillis(500);

  /** Longer, as a page of a list may be on its way before the answer. */
  private static final Duration BULK_PING_INTERVAL = Duration.ofSeconds(3);

  /** For commands that people run, perhaps over a slow connection. */
  private static final Duration FAR_TIMEOUT = Duration.ofSeconds(10);

  /** Nobody reads more of a refusal. */
  private static final long LONGEST_REFUSAL = 1 << 16;

  static {
    JSON.setGson(lenientGson());
  }

  private final ApiClient client;
  private final Reachability reachability;
  private final Line requests;
  private final Line bulk;

  private ApiConnection(ApiClient client, Line requests, Line bulk) {
    this.client = client;
    this.requests = requests;
    this.bulk = bulk;
    this.reachability = new Reachability(client.getBasePath());
  }

  public static ApiConnection open(Kubeconfig kubeconfig) throws IOException {
    ApiClient client = client(kubeconfig, PING_INTERVAL, CONNECT_TIMEOUT, new ConnectRetries());
    return new ApiConnection(
        client, new Line(client, PING_INTERVAL), new Line(client, BULK_PING_INTERVAL));
  }

  /**
   * As {@link #open}, for a few urgent requests that may be sent twice. They all share one
   * connection, so that a server is found only once, and they are repeated at once after a server
   * error.
   */
  public static ApiConnection openForUrgentTask(Kubeconfig kubeconfig) throws IOException {
    ApiClient client =
        client(
            kubeconfig,
            BULK_PING_INTERVAL,
            CONNECT_TIMEOUT,
            new ServerErrorRetries(),
            new ConnectRetries());
    Line line = new Line(client, BULK_PING_INTERVAL);
    return new ApiConnection(client, line, line);
  }

  /** As {@link #open}, for a command run anywhere: a slow connection is no dead server. */
  public static ApiConnection openFromAfar(Kubeconfig kubeconfig) throws IOException {
    ApiClient client = client(kubeconfig, FAR_TIMEOUT, FAR_TIMEOUT);
    return new ApiConnection(client, new Line(client, FAR_TIMEOUT), new Line(client, FAR_TIMEOUT));
  }

  private static ApiClient client(
      Kubeconfig kubeconfig, Duration pingInterval, Duration connectTimeout, Interceptor... retries)
      throws IOException {
    ApiClient client = Credentials.client(kubeconfig, pingInterval);
    client.setUserAgent("herald");
    OkHttpClient.Builder http =
        client
            .getHttpClient()
            .newBuilder()
            .connectTimeout(connectTimeout)
            // Trying two addresses at once takes a thread for each new connection.
            .fastFallback(false)
            // Every call is synchronous: this dispatcher never starts a thread.
            .dispatcher(new Dispatcher());
    http.interceptors().addAll(List.of(retries));
    client.setHttpClient(http.build());
    return client;
  }

  /** The namespace of the kubeconfig's context, else {@code default}. */
  public static String defaultNamespace(Kubeconfig kubeconfig) throws IOException {
    return Credentials.namespace(kubeconfig).orElse("default");
  }

  /** The client's own reader refuses unknown fields. */
  private static Gson lenientGson() {
    return JSON.createGson()
        .registerTypeAdapter(OffsetDateTime.class, new JSON.OffsetDateTimeTypeAdapter())
        .registerTypeAdapter(byte[].class, new JSON.ByteArrayAdapter())
        .create();
  }

  /** Reads the client's models and ignores unknown fields. */
  public static Gson gson() {
    return JSON.getGson();
  }

  public Reachability reachability() {
    return reachability;
  }

  public String server() {
    return client.getBasePath();
  }

  /**
   * Sends one request and waits for the answer.
   *
   * @param path from {@code /api}, without query
   * @param body JSON nulls are sent as well
   * @param selection what is read of the answer
   * @param timeout for the whole exchange
   * @throws ApiException when there is no answer (code 0) or a refusal
   */
  public JsonObject send(
      String method,
      String path,
      Map<String, String> query,
      @Nullable JsonObject body,
      String contentType,
      Selection selection,
      Duration timeout)
      throws ApiException {
    return exchange(
        requests,
        method,
        path,
        query,
        body,
        json(contentType),
        timeout,
        answer ->
            selection.read(new JsonReader(answer.charStream())) instanceof JsonObject object
                ? object
                : new JsonObject());
  }

  public JsonObject get(String path, Map<String, String> query, Duration timeout)
      throws ApiException {
    return send("GET", path, query, null, OBJECT, Selection.ALL, timeout);
  }

  public JsonObject write(
      String method, String path, JsonObject body, String contentType, Duration timeout)
      throws ApiException {
    return send(method, path, Map.of(), body, contentType, Selection.ALL, timeout);
  }

  /** A GET whose answer need not be JSON, such as that of a pod behind the server's proxy. */
  public String text(
      String path, Map<String, String> query, Map<String, String> headers, Duration timeout)
      throws ApiException {
    Map<String, String> all = new HashMap<>(Map.of("Accept", "*/*"));
    all.putAll(headers);
    return exchange(bulk, "GET", path, query, null, all, timeout, ResponseBody::string);
  }

  /**
   * Lists all objects in pages, and hands over one after the other.
   *
   * @param timeout for each page
   * @return the list's resource version
   * @throws ApiException as {@link #send}; {@code each} may have taken some objects
   */
  public String list(
      String path,
      Map<String, String> query,
      Selection selection,
      Consumer<JsonObject> each,
      Duration timeout)
      throws ApiException {
    Map<String, String> asked = new HashMap<>(query);
    PageSize size = new PageSize();
    Page page;
    do {
      asked.put("limit", Integer.toString(size.next()));
      page =
          exchange(
              bulk,
              "GET",
              path,
              asked,
              null,
              json(OBJECT),
              timeout,
              answer -> page(answer.charStream(), selection, each));
      size.was(page.objects, page.length);
      asked.put("continue", page.next);
    } while (!page.next.isEmpty());
    return page.version;
  }

  /**
   * One page of a list.
   *
   * @param version the list's resource version
   * @param next where the next page begins; empty after the last
   * @param length of the text, in characters
   */
  private record Page(String version, String next, int objects, long length) {}

  private static Page page(Reader text, Selection selection, Consumer<JsonObject> each)
      throws IOException {
    Measured measured = new Measured(text);
    JsonReader in = new JsonReader(measured);
    JsonObject metadata = new JsonObject();
    int objects = 0;
    in.beginObject();
    while (in.hasNext()) {
      String name = in.nextName();
      if (name.equals("metadata") && Selection.ALL.read(in) instanceof JsonObject found) {
        metadata = found;
      } else if (name.equals("items") && in.peek() == JsonToken.BEGIN_ARRAY) {
        in.beginArray();
        while (in.hasNext()) {
          if (selection.read(in) instanceof JsonObject object) {
            each.accept(object);
            objects++;
          }
        }
        in.endArray();
      } else if (!name.equals("metadata")) {
        in.skipValue();
      }
    }
    in.endObject();
    return new Page(
        Json.text(metadata, "resourceVersion"),
        Json.text(metadata, "continue"),
        objects,
        measured.length);
  }

  /**
   * Prepares a watch, so that it can be cancelled while it waits for its first answer.
   *
   * @param silence the watch fails when it brings nothing for this long
   */
  public Call watchCall(String path, Map<String, String> query, Duration silence)
      throws ApiException {
    Call call = call("GET", path, query, null, json(OBJECT));
    return bulk.client.newBuilder().readTimeout(silence).build().newCall(call.request());
  }

  public EventStream watch(Call call, Selection selection) throws ApiException {
    return track(bulk, bulk.client, () -> new EventStream(accepted(call.execute()), selection));
  }

  private <T> T exchange(
      Line line,
      String method,
      String path,
      Map<String, String> query,
      @Nullable JsonObject body,
      Map<String, String> headers,
      Duration timeout,
      Content<T> content)
      throws ApiException {
    OkHttpClient used = line.client;
    Call call = used.newCall(call(method, path, query, body, headers).request());
    call.timeout().timeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
    return track(
        line,
        used,
        () -> {
          try (Response response = accepted(call.execute())) {
            return content.read(response.body());
          }
        });
  }

  private static Map<String, String> json(String contentType) {
    return Map.of("Accept", OBJECT, "Content-Type", contentType);
  }

  private Call call(
      String method,
      String path,
      Map<String, String> query,
      @Nullable JsonObject body,
      Map<String, String> headers)
      throws ApiException {
    List<Pair> parameters = new ArrayList<>();
    query.forEach((name, value) -> parameters.add(new Pair(name, value)));
    // Bytes go out as they are; a tree handed to the client would lose its nulls.
    byte[] bytes = body == null ? null : body.toString().getBytes(StandardCharsets.UTF_8);
    return client.buildCall(
        null,
        path,
        method,
        parameters,
        List.of(),
        bytes,
        new HashMap<>(headers),
        Map.of(),
        Map.of(),
        new String[] {"BearerToken"},
        null);
  }

  private static Response accepted(Response response) throws ApiException, IOException {
    if (response.isSuccessful()) {
      return response;
    }
    try (response) {
      throw new ApiException(
          response.message(),
          response.code(),
          response.headers().toMultimap(),
          response.peekBody(LONGEST_REFUSAL).string());
    }
  }

  private <T> T track(Line line, OkHttpClient used, Request<T> request) throws ApiException {
    try {
      T answer = request.send();
      reachability.succeeded();
      return answer;
    } catch (MalformedJsonException e) {
      reachability.succeeded();
      throw new JsonParseException(server() + " answered no JSON: " + e.getMessage(), e);
    } catch (IOException e) {
      failed(line, used, ApiProblem.unreachable(e));
      throw new ApiException(e);
    } catch (ApiException e) {
      ApiProblem problem = ApiProblem.of(e);
      if (problem.kind() == ApiProblem.Kind.UNREACHABLE) {
        failed(line, used, problem);
      } else {
        reachability.succeeded();
      }
      throw e;
    }
  }

  /** Requests that were lost together count as one failure. */
  private void failed(Line line, OkHttpClient used, ApiProblem problem) {
    if (line.abandon(used)) {
      reachability.failed(problem.message());
    }
  }

  @Override
  public void close() {
    client.getHttpClient().dispatcher().cancelAll();
    requests.client.connectionPool().evictAll();
    bulk.client.connectionPool().evictAll();
  }

  private static final class Line {
    /** Replaced when its connection can no longer be trusted. */
    private volatile OkHttpClient client;

    Line(ApiClient api, Duration pingInterval) {
      this.client =
          api.getHttpClient()
              .newBuilder()
              .pingInterval(pingInterval)
              .connectionPool(newPool())
              .build();
    }

    private static ConnectionPool newPool() {
      return new ConnectionPool(2, 1, TimeUnit.MINUTES);
    }

    /** Takes another connection, unless that was done since {@code used} was the newest. */
    boolean abandon(OkHttpClient used) {
      synchronized (this) {
        if (used != client) {
          return false;
        }
        client = used.newBuilder().connectionPool(newPool()).build();
      }
      used.connectionPool().evictAll();
      return true;
    }
  }

  @FunctionalInterface
  private interface Request<T> {
    T send() throws ApiException, IOException;
  }

  @FunctionalInterface
  private interface Content<T> {
    T read(ResponseBody answer) throws IOException;
  }

  private static final class Measured extends FilterReader {
    private long length;

    Measured(Reader text) {
      super(text);
    }

    @Override
    public int read(char[] buffer, int offset, int most) throws IOException {
      int count = super.read(buffer, offset, most);
      length += Math.max(0, count);
      return count;
    }
  }
}
