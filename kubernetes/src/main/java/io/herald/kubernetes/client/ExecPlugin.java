package io.herald.kubernetes.client;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import io.herald.model.json.Json;
import io.herald.model.json.Records;
import io.herald.runtime.threads.Threads;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import okhttp3.Interceptor;
import okhttp3.Request;
import okhttp3.Response;
import org.jspecify.annotations.Nullable;

/**
 * Runs the credential plugin that a kubeconfig names under {@code exec}, where kubectl is missing.
 * The plugin runs again when its token has expired or is rejected. Thread-safe.
 */
final class ExecPlugin implements Interceptor {

  /**
   * The instances by their {@code exec} and cluster settings. All connections of this process share
   * them, so that the user has to log in only once for a command.
   */
  private static final Map<Map<?, ?>, ExecPlugin> INSTANCES = new ConcurrentHashMap<>();

  private static final int UNAUTHORIZED = 401;

  /**
   * The name of the entry in a kubeconfig cluster's {@code extensions} that holds settings for the
   * plugin.
   */
  private static final String CONFIG_EXTENSION = "client.authentication.k8s.io/exec";

  /**
   * How long the plugin may run before it is killed. The limit leaves the user time to log in
   * through a browser.
   */
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  private final Map<?, ?> exec;
  private final Map<?, ?> cluster;
  private final Duration timeout;
  private @Nullable Login login;

  /** The credentials that the plugin returned. The token may be empty if there is a certificate. */
  record Login(String token, Optional<ClientCertificate> certificate, Optional<Instant> expires) {}

  ExecPlugin(Map<?, ?> exec, Map<?, ?> cluster, Duration timeout) {
    this.timeout = timeout;
    this.exec = exec;
    this.cluster = cluster;
  }

  static Optional<ExecPlugin> of(KubeconfigContext context) {
    Map<?, ?> exec = KubeconfigContext.map(context.user(), "exec");
    return exec.isEmpty()
        ? Optional.empty()
        : Optional.of(
            INSTANCES.computeIfAbsent(
                Map.of("exec", exec, "cluster", context.cluster()),
                key -> new ExecPlugin(exec, context.cluster(), TIMEOUT)));
  }

  /**
   * Returns the cached credentials. Runs the plugin first if there are none or they have expired.
   */
  synchronized Login login() throws IOException {
    Login known = login;
    if (known == null || known.expires().filter(Instant.now()::isAfter).isPresent()) {
      known = run();
      login = known;
    }
    return known;
  }

  private synchronized void invalidate(Login refused) {
    if (refused.equals(login)) {
      login = null;
    }
  }

  @Override
  public Response intercept(Chain chain) throws IOException {
    Login used = login();
    if (used.token().isEmpty()) {
      return chain.proceed(chain.request());
    }
    Response response = chain.proceed(with(used, chain.request()));
    if (response.code() != UNAUTHORIZED) {
      return response;
    }
    invalidate(used);
    Login other = login();
    if (other.token().equals(used.token())) {
      return response;
    }
    response.close();
    return chain.proceed(with(other, chain.request()));
  }

  private static Request with(Login login, Request request) {
    return request.newBuilder().header("Authorization", "Bearer " + login.token()).build();
  }

  private Login run() throws IOException {
    String command = KubeconfigContext.text(exec, "command");
    List<String> line = new ArrayList<>(List.of(command));
    line.addAll(KubeconfigContext.texts(exec, "args"));
    boolean interactive =
        isInputATerminal() && !KubeconfigContext.text(exec, "interactiveMode").equals("Never");
    ProcessBuilder builder =
        new ProcessBuilder(line)
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .redirectInput(
                interactive ? ProcessBuilder.Redirect.INHERIT : ProcessBuilder.Redirect.PIPE);
    if (exec.get("env") instanceof List<?> variables) {
      for (Object entry : variables) {
        if (entry instanceof Map<?, ?> variable) {
          builder
              .environment()
              .put(
                  KubeconfigContext.text(variable, "name"),
                  KubeconfigContext.text(variable, "value"));
        }
      }
    }
    builder
        .environment()
        .put("KUBERNETES_EXEC_INFO", Records.write(execInfo(interactive)).toString());
    Process process;
    try {
      process = builder.start();
    } catch (IOException e) {
      throw failure(command, "is not installed, or not in $PATH");
    }
    try {
      process.getOutputStream().close();
      // Read the plugin's output on another thread, because a read from a pipe cannot time out.
      var result =
          new FutureTask<>(
              () -> {
                byte[] printed = process.getInputStream().readAllBytes();
                process.waitFor();
                return new String(printed, StandardCharsets.UTF_8);
              });
      Threads.daemon("herald-login", result).start();
      String output = result.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
      int status = process.exitValue();
      if (status != 0) {
        throw failure(command, "exited with status " + status);
      }
      return read(command, output);
    } catch (TimeoutException e) {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
      throw failure(command, "did not finish within " + timeout.toSeconds() + " s");
    } catch (ExecutionException e) {
      throw new IOException("cannot read the output of " + command, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }

  /**
   * Returns whether standard input is a terminal, on which the plugin can prompt the user. Besides
   * {@link System#console}, it checks {@code /proc}, because Java has no console as soon as
   * standard output is piped.
   */
  private static boolean isInputATerminal() {
    try {
      return System.console() != null
          || Files.readSymbolicLink(Path.of("/proc/self/fd/0"))
              .toString()
              .matches("/dev/(pts/|tty).*");
    } catch (IOException e) {
      return false;
    }
  }

  private IOException failure(String command, String what) {
    String hint = KubeconfigContext.text(exec, "installHint").strip();
    return new IOException(
        "the login program %s of your kubeconfig %s%s"
            .formatted(command, what, hint.isEmpty() ? "" : "; " + hint));
  }

  /**
   * Builds the ExecCredential object that the plugin receives in {@code KUBERNETES_EXEC_INFO}. It
   * describes the cluster only if the kubeconfig sets {@code provideClusterInfo}.
   */
  private Map<String, Object> execInfo(boolean interactive) throws IOException {
    Map<String, Object> spec = new LinkedHashMap<>(Map.of("interactive", interactive));
    if (Boolean.TRUE.equals(exec.get("provideClusterInfo"))) {
      Map<Object, Object> about = new LinkedHashMap<>(cluster);
      about
          .keySet()
          .retainAll(
              Set.of(
                  "server",
                  "tls-server-name",
                  "insecure-skip-tls-verify",
                  "certificate-authority-data",
                  "proxy-url"));
      String authority = KubeconfigContext.text(cluster, "certificate-authority");
      if (!authority.isEmpty() && !about.containsKey("certificate-authority-data")) {
        about.put(
            "certificate-authority-data",
            Base64.getEncoder().encodeToString(Files.readAllBytes(Path.of(authority))));
      }
      if (cluster.get("extensions") instanceof List<?> extensions) {
        for (Object entry : extensions) {
          if (entry instanceof Map<?, ?> extension
              && CONFIG_EXTENSION.equals(extension.get("name"))) {
            about.put("config", KubeconfigContext.map(extension, "extension"));
          }
        }
      }
      spec.put("cluster", about);
    }
    return Map.of("apiVersion", version(), "kind", "ExecCredential", "spec", spec);
  }

  private String version() {
    return KubeconfigContext.text(exec, "apiVersion");
  }

  private Login read(String command, String output) throws IOException {
    JsonObject object;
    try {
      object = Json.parse(output);
    } catch (JsonParseException e) {
      throw failure(command, "did not print a JSON object");
    }
    if (!Json.text(object, "apiVersion").equals(version())) {
      throw failure(
          command,
          "returned version \"%s\", where \"%s\" is expected"
              .formatted(Json.text(object, "apiVersion"), version()));
    }
    JsonObject status = Json.child(object, "status");
    String chain = Json.text(status, "clientCertificateData");
    String key = Json.text(status, "clientKeyData");
    if (Json.text(status, "token").isEmpty() && chain.isEmpty()) {
      throw failure(command, "returned neither a token nor a certificate");
    }
    return new Login(
        Json.text(status, "token"),
        chain.isEmpty()
            ? Optional.empty()
            : Optional.of(
                ClientCertificate.parse(
                    chain.getBytes(StandardCharsets.UTF_8), key.getBytes(StandardCharsets.UTF_8))),
        expiry(Json.text(status, "expirationTimestamp")));
  }

  private static Optional<Instant> expiry(String time) {
    try {
      return Optional.of(OffsetDateTime.parse(time).toInstant());
    } catch (DateTimeParseException e) {
      return Optional.empty();
    }
  }
}
