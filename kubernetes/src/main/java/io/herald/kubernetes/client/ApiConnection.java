package io.herald.kubernetes.client;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.ReflectionAccessFilter.FilterResult;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.gson.stream.MalformedJsonException;
import io.herald.model.json.Json;
import io.herald.model.json.RestrictedGson;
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
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import okhttp3.Call;
import okhttp3.Dispatcher;
import okhttp3.Interceptor;
import okhttp3.OkHttpClient;
import okhttp3.Response;
import okhttp3.ResponseBody;
import okhttp3.internal.http2.StreamResetException;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP connection to the Kubernetes API server. The official Kubernetes client library provides
 * credentials, token renewal and TLS. This class parses responses as streams and skips unused
 * fields. Requests block. Thread-safe.
 *
 * <p>Lists and watches use a separate TCP connection, so that a large list cannot delay a Lease
 * renewal or the response to an HTTP/2 ping.
 *
 * <p>If one of several API servers behind an address dies, HTTP/2 would keep using the dead
 * connection. So a connection is closed when a ping times out. It is also closed when a request
 * times out, because a proxy in front of the dead server may still answer the pings.
 *
 * <p>Request bodies are JSON trees instead of the library's model classes, because those serialize
 * empty collections, which would delete fields in a patch.
 */
public final class ApiConnection implements AutoCloseable {

  public static final String MERGE_PATCH = "application/merge-patch+json";

  /**
   * The content type of a strategic merge patch, which merges list elements by key instead of
   * replacing the list. Only built-in kinds support it.
   */
  public static final String STRATEGIC_PATCH = "application/strategic-merge-patch+json";

  public static final String OBJECT = "application/json";

  /** The time limit for one attempt to connect, including the TLS handshake. */
  private static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(15);

  /**
   * The interval between HTTP/2 pings on the connection for writes and single reads. The connection
   * is closed if a ping is still unanswered when the next one is due, so a dead server delays a
   * write by at most twice this time.
   */
  private static final Duration PING_INTERVAL = Duration.ofMillis(500);

  /**
   * The interval between HTTP/2 pings on a connection that carries lists and watches. It is longer
   * than {@link #PING_INTERVAL}, because the response to a ping may be queued behind a large page
   * of a list.
   */
  private static final Duration BULK_PING_INTERVAL = Duration.ofSeconds(3);

  /**
   * The interval between HTTP/2 pings for the command-line tool. It is long because a missed ping
   * fails the whole command, and users often reach the cluster over a slow network.
   */
  public static final Duration CLI_PING_INTERVAL = Duration.ofSeconds(10);

  private static final int TOO_MANY_REQUESTS = 429;

  private static final long MAX_ERROR_BYTES = 1 << 16;

  static {
    JSON.setGson(lenientGson());
  }

  private final ApiClient client;
  private final Reachability reachability;
  private final WriteHealth writeHealth;
  private final LastResponse lastResponse;
  private final Channel requests;
  private final Channel bulk;

  private ApiConnection(ApiClient client, Channel requests, Channel bulk) {
    this.client = client;
    lastResponse =
        client.getHttpClient().interceptors().stream()
            .filter(LastResponse.class::isInstance)
            .map(LastResponse.class::cast)
            .findFirst()
            .orElseThrow();
    this.requests = requests;
    this.bulk = bulk;
    this.reachability = new Reachability(client.getBasePath());
    this.writeHealth = new WriteHealth(System::nanoTime, reachability::isReachable);
  }

  public static ApiConnection open(Kubeconfig kubeconfig) throws IOException {
    ApiClient client =
        configured(Credentials.client(kubeconfig, PING_INTERVAL), new ConnectRetries());
    return new ApiConnection(
        client,
        new Channel(client.getHttpClient(), PING_INTERVAL),
        new Channel(client.getHttpClient(), BULK_PING_INTERVAL));
  }

  /**
   * Opens a connection for a few urgent, idempotent requests, such as those that mark the pods of a
   * dead node as not ready. All requests share one TCP connection, so a live API server has to be
   * found only once. A request is retried at once after a 5xx response.
   */
  public static ApiConnection openForUrgentTask(Kubeconfig kubeconfig) throws IOException {
    ApiClient client =
        configured(
            Credentials.client(kubeconfig, BULK_PING_INTERVAL),
            new ServerErrorRetries(),
            new ConnectRetries());
    Channel channel = new Channel(client.getHttpClient(), BULK_PING_INTERVAL);
    return new ApiConnection(client, channel, channel);
  }

  /** Opens a connection for a CLI command, with timeouts that tolerate a slow network. */
  public static ApiConnection openForCli(ApiClient loggedIn) {
    ApiClient client = configured(loggedIn);
    return new ApiConnection(
        client,
        new Channel(client.getHttpClient(), CLI_PING_INTERVAL),
        new Channel(client.getHttpClient(), CLI_PING_INTERVAL));
  }

  private static ApiClient configured(ApiClient client, Interceptor... retries) {
    client.setUserAgent("herald");
    OkHttpClient.Builder http =
        client
            .getHttpClient()
            .newBuilder()
            .connectTimeout(Timeouts.CONNECT)
            // Turn off Happy Eyeballs, because trying two addresses at once needs an extra thread
            // for each new connection.
            .fastFallback(false)
            // Use OkHttp's default dispatcher. It never starts a thread, because every call is
            // synchronous.
            .dispatcher(new Dispatcher());
    // Put the handshake limit before all other interceptors, so that it is installed once for each
    // call, however often the later interceptors retry.
    http.interceptors().add(0, HandshakeLimit.of(HANDSHAKE_TIMEOUT));
    http.interceptors().addAll(List.of(retries));
    http.addInterceptor(new LastResponse());
    client.setHttpClient(http.build());
    return client;
  }

  public LastResponse lastResponse() {
    return lastResponse;
  }

  /** Returns the namespace of the kubeconfig's context, or {@code default}. */
  public static String defaultNamespace(Kubeconfig kubeconfig) throws IOException {
    return Credentials.namespace(kubeconfig).orElse("default");
  }

  /**
   * Creates a parser for the client library's model classes that ignores unknown fields. The
   * library's own parser rejects them. Like {@link RestrictedGson}, this parser refuses classes
   * that the native build does not register for reflection.
   */
  private static Gson lenientGson() {
    return JSON.createGson()
        .addReflectionAccessFilter(
            type ->
                type.getName().startsWith("io.kubernetes.client.")
                        || RestrictedGson.isRegistered(type)
                    ? FilterResult.INDECISIVE
                    : FilterResult.BLOCK_ALL)
        .registerTypeAdapter(OffsetDateTime.class, new JSON.OffsetDateTimeTypeAdapter())
        .registerTypeAdapter(byte[].class, new JSON.ByteArrayAdapter())
        .create();
  }

  /**
   * Returns a parser for the client library's model classes, such as {@code V1Service}, that
   * ignores unknown fields.
   */
  public static Gson gson() {
    return JSON.getGson();
  }

  public Reachability reachability() {
    return reachability;
  }

  public WriteHealth writeHealth() {
    return writeHealth;
  }

  public String server() {
    return client.getBasePath();
  }

  /**
   * Sends one request and waits for the response. After a 429 with Retry-After, the request is sent
   * again if {@code timeout} allows. A request whose query has a server-side {@code timeout} is
   * never sent again, because the server would restart that time and could apply the request too
   * late.
   *
   * @param path the URL path, which starts with {@code /api} and has no query
   * @param body the request body, which is sent including its JSON nulls
   * @param selection the fields to read from the response
   * @param timeout the time limit for the whole exchange, from connecting to the end of the
   *     response
   * @throws ApiException if there is no response (code 0) or an error response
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
        result ->
            selection.read(new JsonReader(result.charStream())) instanceof JsonObject object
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

  /**
   * Sends a GET request and returns the response as text, which need not be JSON. An example is a
   * request to a pod through the API server's proxy.
   */
  public String text(
      String path, Map<String, String> query, Map<String, String> headers, Duration timeout)
      throws ApiException {
    Map<String, String> all = new HashMap<>(Map.of("Accept", "*/*"));
    all.putAll(headers);
    return exchange(bulk, "GET", path, query, null, all, timeout, ResponseBody::string);
  }

  /**
   * Lists a collection page by page, passes each object to {@code each}, and returns the list's
   * resource version.
   *
   * @param timeout the time limit for each page
   * @throws ApiException as in {@link #send}; {@code each} may already have received some objects
   */
  public String list(
      String path,
      Map<String, String> query,
      Selection selection,
      Consumer<JsonObject> each,
      Duration timeout)
      throws ApiException {
    Map<String, String> parameters = new HashMap<>(query);
    PageSize size = new PageSize();
    Page page;
    do {
      parameters.put("limit", Integer.toString(size.next()));
      page =
          exchange(
              bulk,
              "GET",
              path,
              parameters,
              null,
              json(OBJECT),
              timeout,
              result -> page(result.charStream(), selection, each));
      size.update(page.objects, page.length);
      parameters.put("continue", page.next);
    } while (!page.next.isEmpty());
    return page.version;
  }

  /**
   * A summary of one page of a list response.
   *
   * @param version the list's resource version
   * @param next the continue token for the next page, or an empty string on the last page
   * @param length the length of the page in characters
   */
  private record Page(String version, String next, int objects, long length) {}

  private static Page page(Reader text, Selection selection, Consumer<JsonObject> each)
      throws IOException {
    CountingReader counted = new CountingReader(text);
    JsonReader in = new JsonReader(counted);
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
        counted.length);
  }

  /**
   * Prepares a watch request without sending it; {@link #watch} sends it. The two steps are
   * separate so that another thread can cancel the request while it waits for the response headers.
   *
   * @param idleTimeout the watch fails if it receives nothing for this long
   */
  public WatchCall watchCall(String path, Map<String, String> query, Duration idleTimeout)
      throws ApiException {
    Call call = call("GET", path, query, null, json(OBJECT));
    OkHttpClient used = bulk.client();
    return new WatchCall(
        used, used.newBuilder().readTimeout(idleTimeout).build().newCall(call.request()));
  }

  public EventStream watch(WatchCall call, Selection selection) throws ApiException {
    return track(
        bulk,
        call.client(),
        call::isCancelled,
        () -> new EventStream(accepted(call.execute()), selection));
  }

  private <T> T exchange(
      Channel channel,
      String method,
      String path,
      Map<String, String> query,
      @Nullable JsonObject body,
      Map<String, String> headers,
      Duration timeout,
      BodyReader<T> content)
      throws ApiException {
    Deadline deadline = new Deadline(timeout);
    while (true) {
      OkHttpClient used = channel.client();
      Call call = used.newCall(call(method, path, query, body, headers).request());
      call.timeout().timeout(deadline.millisLeft(), TimeUnit.MILLISECONDS);
      try {
        return track(
            channel,
            used,
            () -> false,
            () -> {
              try (Response response = accepted(call.execute())) {
                return content.read(response.body());
              }
            });
      } catch (ApiException e) {
        if (e.getCode() != TOO_MANY_REQUESTS
            || query.containsKey("timeout")
            || !ApiProblem.of(e).retryAfter().map(deadline::awaitRetry).orElse(false)) {
          throw e;
        }
      }
    }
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
    // Serialize the body here, because the client library would drop the nulls from a JSON tree,
    // and a patch needs them to delete fields.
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
          response.peekBody(MAX_ERROR_BYTES).string());
    }
  }

  private <T> T track(
      Channel channel, OkHttpClient used, BooleanSupplier cancelled, Request<T> request)
      throws ApiException {
    try {
      long sent = System.nanoTime();
      T result = request.send();
      channel.answered(sent, System.nanoTime());
      reachability.succeeded();
      return result;
    } catch (MalformedJsonException e) {
      reachability.succeeded();
      throw new JsonParseException(server() + " did not return JSON: " + e.getMessage(), e);
    } catch (IOException e) {
      // Treat a stream reset as a missed HTTP/2 ping, because that is how OkHttp reports one.
      boolean missedPing = e instanceof StreamResetException;
      if (cancelled.getAsBoolean()) {
        // The caller cancelled this request, because its connection may be dead. Replace the
        // connection, but do not record a failure to reach the server, which may still be up.
        channel.abandon(used, missedPing, System.nanoTime());
      } else {
        failed(channel, used, ApiProblem.unreachable(e), missedPing);
      }
      throw new ApiException(e);
    } catch (ApiException e) {
      ApiProblem problem = ApiProblem.of(e);
      if (problem.kind() == ApiProblem.Kind.UNREACHABLE) {
        failed(channel, used, problem, false);
      } else {
        reachability.succeeded();
      }
      throw e;
    }
  }

  /**
   * Replaces the connection on which a request got no response, and records a failure to reach the
   * server. If several requests fail on the same connection, only the first one counts.
   */
  private void failed(Channel channel, OkHttpClient used, ApiProblem problem, boolean missedPing) {
    if (channel.abandon(used, missedPing, System.nanoTime())) {
      reachability.failed(problem.message());
    }
  }

  @Override
  public void close() {
    client.getHttpClient().dispatcher().cancelAll();
    requests.client().connectionPool().evictAll();
    bulk.client().connectionPool().evictAll();
  }

  @FunctionalInterface
  private interface Request<T> {
    T send() throws ApiException, IOException;
  }

  @FunctionalInterface
  private interface BodyReader<T> {
    T read(ResponseBody result) throws IOException;
  }

  private static final class CountingReader extends FilterReader {
    private long length;

    CountingReader(Reader text) {
      super(text);
    }

    @Override
    public int read(char[] buffer, int offset, int max) throws IOException {
      int count = super.read(buffer, offset, max);
      length += Math.max(0, count);
      return count;
    }
  }
}
