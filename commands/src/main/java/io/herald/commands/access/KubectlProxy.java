package io.herald.commands.access;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import io.herald.kubernetes.client.ApiProblem;
import io.herald.kubernetes.client.KubeconfigFiles;
import io.herald.kubernetes.client.Timeouts;
import io.herald.model.json.Json;
import io.kubernetes.client.openapi.ApiClient;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import okhttp3.ConnectionSpec;
import okhttp3.HttpUrl;
import okhttp3.Interceptor;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;
import org.jspecify.annotations.Nullable;

/**
 * Sends a command's requests through {@code kubectl proxy}, so that kubectl logs in, and refreshes
 * and saves the credentials. All connections of a command share one proxy, so that the user logs in
 * only once. Thread-safe.
 */
public final class KubectlProxy {

  private static final Map<KubectlProgram, KubectlProxy> RUNNING = new HashMap<>();

  /** The time limit for a login program, in which the user can log in through a browser. */
  private static final Duration LOGIN_TIMEOUT = Duration.ofMinutes(5);

  private static final long MAX_ERROR_BYTES = 1 << 12;

  private final KubectlProgram program;
  private final String server;
  private final JsonObject user;
  private volatile ProxyProcess current;

  /** The process that was replaced last. It keeps running, because it may still serve requests. */
  private @Nullable ProxyProcess previous;

  private List<Long> fileTimes;

  private KubectlProxy(KubectlProgram program) throws IOException {
    this.program = program;
    fileTimes = fileTimes();
    current = new ProxyProcess(program);
    try {
      JsonObject config = viewConfig(program, current.folder());
      server = serverUrl(Json.text(first(config, "clusters", "cluster"), "server"));
      user = first(config, "users", "user");
      current.awaitListening();
    } catch (IOException e) {
      current.stop();
      throw e;
    }
  }

  /** Reports that kubectl has not started its proxy, and so has not tried to log in. */
  static final class StartException extends IOException {
    private static final long serialVersionUID = 1;

    StartException(IOException cause) {
      super(cause.getMessage(), cause);
    }
  }

  private static KubectlProxy start(KubectlProgram program) throws StartException {
    try {
      return new KubectlProxy(program);
    } catch (IOException e) {
      throw new StartException(e);
    }
  }

  /** Returns a client that sends its requests through kubectl, which it starts if necessary. */
  static ApiClient client(KubectlProgram program) throws IOException {
    synchronized (RUNNING) {
      KubectlProxy proxy = RUNNING.get(program);
      if (proxy == null) {
        proxy = start(program);
        proxy.logIn();
        RUNNING.put(program, proxy);
      }
      return new ApiClient(proxy.http().build()).setBasePath(proxy.server);
    }
  }

  /**
   * Ends all proxies. Without this call, the JVM would wait 0.3 s for their threads at its exit.
   */
  public static void stopAll() {
    synchronized (RUNNING) {
      RUNNING.values().forEach(KubectlProxy::stop);
      RUNNING.clear();
    }
  }

  /** Asks kubectl for its current context, in which it hides the credentials. */
  private static JsonObject viewConfig(KubectlProgram program, Path folder) throws IOException {
    Path out = folder.resolve("out");
    Path err = folder.resolve("err");
    Process view =
        program
            .command(folder, "config", "view", "--minify", "--output=json")
            .redirectOutput(out.toFile())
            .redirectError(err.toFile())
            .start();
    try {
      if (!view.waitFor(Timeouts.REQUEST.toSeconds(), TimeUnit.SECONDS) || view.exitValue() != 0) {
        throw new IOException(
            "kubectl cannot read its kubeconfig: " + Files.readString(err).strip());
      }
      return Json.parse(Files.readString(out));
    } catch (JsonParseException e) {
      throw new IOException("kubectl config view did not print JSON", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while kubectl ran");
    } finally {
      view.destroyForcibly();
      Files.deleteIfExists(out);
    }
  }

  private static JsonObject first(JsonObject config, String list, String field) {
    return config.get(list) instanceof JsonArray entries
            && !entries.isEmpty()
            && entries.get(0) instanceof JsonObject entry
        ? Json.child(entry, field)
        : new JsonObject();
  }

  private static String serverUrl(String server) throws IOException {
    String url = (server.contains("://") ? server : "https://" + server).replaceFirst("/+$", "");
    if (HttpUrl.parse(url) == null) {
      throw new IOException("the kubeconfig's server \"" + server + "\" is not a URL");
    }
    return url;
  }

  /**
   * Makes kubectl run the login program, if there is one. The timeout of an ordinary request would
   * be too short for a user who has to answer it.
   */
  private void logIn() throws IOException {
    if (!user.has("exec")) {
      return;
    }
    try {
      Request version = new Request.Builder().url(server + "/version").build();
      http().callTimeout(LOGIN_TIMEOUT).build().newCall(version).execute().close();
    } catch (IOException e) {
      stop();
      throw new IOException(
          "kubectl cannot log in to %s: %s".formatted(server, ApiProblem.unreachable(e).message()),
          e);
    }
  }

  private OkHttpClient.Builder http() {
    return new OkHttpClient.Builder()
        .connectionSpecs(List.of(ConnectionSpec.CLEARTEXT))
        .proxy(Proxy.NO_PROXY)
        .dns(host -> List.of(InetAddress.getLoopbackAddress()))
        .socketFactory(new UnixSockets(() -> current.socket()))
        .fastFallback(false)
        .readTimeout(Duration.ZERO)
        .addInterceptor(this::send);
  }

  private Response send(Interceptor.Chain chain) throws IOException {
    if (!current.isAlive()) {
      current.pauseIfEnded();
    }
    restartIfNeeded();
    HttpUrl url = chain.request().url();
    Request request =
        chain
            .request()
            .newBuilder()
            .url(url.newBuilder().scheme("http").build())
            .header("Connection", "close")
            .build();
    Response response;
    try {
      response = chain.proceed(request);
    } catch (IOException e) {
      if (!chain.call().isCanceled()) {
        current.pauseIfEnded();
      }
      throw e;
    }
    if (isErrorOfKubectl(response)) {
      try (response) {
        throw new IOException(response.peekBody(MAX_ERROR_BYTES).string().strip());
      }
    }
    return response;
  }

  /**
   * Returns whether kubectl itself has answered, because it cannot log in or cannot reach the
   * server. The API server's responses have an audit ID.
   */
  private static boolean isErrorOfKubectl(Response response) {
    return response.code() == 500
        && response.header("Audit-Id") == null
        && response.header("X-Content-Type-Options") != null
        && String.valueOf(response.header("Content-Type")).startsWith("text/plain");
  }

  /**
   * Replaces a kubectl that has ended. It also replaces one that may hold a refresh token which
   * another kubectl has redeemed, because an issuer can revoke the whole session if a token is used
   * twice.
   */
  private synchronized void restartIfNeeded() throws IOException {
    List<Long> times = user.has("auth-provider") ? fileTimes() : fileTimes;
    if (current.isAlive() && times.equals(fileTimes)) {
      return;
    }
    ProxyProcess next = new ProxyProcess(program);
    try {
      next.awaitListening();
    } catch (IOException e) {
      next.stop();
      throw e;
    }
    if (previous != null) {
      previous.stop();
    }
    previous = current;
    current = next;
    fileTimes = times;
  }

  /** Returns when each kubeconfig file was last changed. */
  private List<Long> fileTimes() {
    try {
      return KubeconfigFiles.of(program.kubeconfig(), program.environment()).stream()
          .map(file -> file.toFile().lastModified())
          .toList();
    } catch (IOException e) {
      // Only kubectl knows where its kubeconfig is.
      return List.of();
    }
  }

  private synchronized void stop() {
    current.stop();
    if (previous != null) {
      previous.stop();
    }
  }
}
