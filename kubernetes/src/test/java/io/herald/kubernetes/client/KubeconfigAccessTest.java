package io.herald.kubernetes.client;

import static io.herald.model.testing.DefaultTimeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpServer;
import io.herald.model.json.Json;
import io.kubernetes.client.openapi.ApiException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the ways to access a cluster that must also work where kubectl is missing. */
@Tag("io")
class KubeconfigAccessTest {
  private static final String VERSION = "client.authentication.k8s.io/v1";

  @TempDir private Path folder;
  private final List<String> hosts = new CopyOnWriteArrayList<>();
  private final List<Headers> asked = new CopyOnWriteArrayList<>();
  private volatile String accepted = "";
  private HttpServer server;

  /** Starts an API server that accepts one token and is also reachable through a proxy. */
  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          asked.add(exchange.getRequestHeaders());
          hosts.add(exchange.getRequestURI().toString());
          boolean known =
              accepted.isEmpty()
                  || ("Bearer " + accepted)
                      .equals(exchange.getRequestHeaders().getFirst("Authorization"));
          byte[] body = "{\"items\": []}".getBytes(StandardCharsets.UTF_8);
          exchange.getResponseHeaders().set("Content-Type", "application/json");
          exchange.sendResponseHeaders(known ? 200 : 401, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  private ApiConnection open(String cluster, String user) throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("config"),
            """
            current-context: c
            contexts: [{name: c, context: {cluster: c, user: u}}]
            clusters: [{name: c, cluster: {%s}}]
            users: [{name: u, user: {%s}}]
            """
                .formatted(cluster, user));
    // A speaker abandons a connection after 100 ms, and the SOCKS proxy here accepts only one.
    return ApiConnection.openForCli(new KubectlProgram(Kubeconfig.at(file), Map.of()));
  }

  private static void ask(ApiConnection connection) throws ApiException {
    connection.get("/api/v1/nodes", Map.of(), TIMEOUT);
  }

  private String program(String script) throws IOException {
    Path program = Files.writeString(folder.resolve("login"), "#!/bin/sh\n" + script);
    assertThat(program.toFile().setExecutable(true)).isTrue();
    return "exec: {apiVersion: %s, interactiveMode: Never, command: %s, installHint: get it}"
        .formatted(VERSION, program);
  }

  /**
   * The program responds in the requested API version, as kubelogin does, with a new token each
   * time.
   */
  private String countingProgram(String expires) throws IOException {
    return program(
        """
        cd "$(dirname "$0")"
        echo x >> runs
        version=$(echo "$KUBERNETES_EXEC_INFO" | grep -o 'client.authentication[^"]*')
        echo "{\\"apiVersion\\": \\"$version\\", \\"kind\\": \\"ExecCredential\\", \\"status\\": {
          \\"token\\": \\"t$(grep -c x runs)\\", \\"expirationTimestamp\\": \\"%s\\"}}"
        """
            .formatted(expires));
  }

  @Test
  void authProvider_sendsItsSavedTokenAndNeverRedeemsTheRefreshToken() throws Exception {
    // The token's claims are {"exp":1}.
    accepted = "e30.eyJleHAiOjF9.c2ln";
    String user =
        "auth-provider: {name: oidc, config: {id-token: %s, refresh-token: r, client-id: c, idp-issuer-url: '%s'}}"
            .formatted(accepted, url());

    try (ApiConnection connection = open("server: '" + url() + "'", user)) {
      ask(connection);
    }

    assertThat(hosts).containsExactly("/api/v1/nodes");
  }

  @Test
  void tokenFile_relativeAndWithAFinalNewline_isSent() throws Exception {
    Files.writeString(folder.resolve("token"), "t\n");

    try (ApiConnection connection = open("server: '" + url() + "'", "tokenFile: token")) {
      ask(connection);
    }

    assertThat(asked.get(0).get("Authorization")).containsExactly("Bearer t");
  }

  @Test
  void proxyUrl_isUsedForAServerThatOnlyTheProxyKnows() throws Exception {
    try (ApiConnection connection =
        open("server: 'http://api.inner', proxy-url: '" + url() + "'", "token: t")) {
      ask(connection);
    }
    assertThat(hosts).singleElement().asString().startsWith("http://api.inner/api/v1/nodes");
  }

  @Test
  void socksProxy_getsTheCredentialsFromItsUrl() throws Exception {
    try (var proxy = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      proxy.setSoTimeout((int) TIMEOUT.toMillis());
      var login = new FutureTask<>(() -> socksLogin(proxy));
      new Thread(login).start();
      try (ApiConnection connection =
          open(
              "server: 'http://api.inner', proxy-url: 'socks5://ann:secret@127.0.0.1:%d'"
                  .formatted(proxy.getLocalPort()),
              "token: t")) {
        assertThatThrownBy(() -> ask(connection)).isInstanceOf(ApiException.class);
      }
      assertThat(login.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isEqualTo("ann:secret");
    }
  }

  /** Requests credentials as in RFC 1929, and closes the connection. */
  private static String socksLogin(ServerSocket proxy) throws IOException {
    try (proxy;
        var socket = proxy.accept()) {
      socket.setSoTimeout((int) TIMEOUT.toMillis());
      var in = socket.getInputStream();
      in.skipNBytes(1);
      in.skipNBytes(in.read());
      socket.getOutputStream().write(new byte[] {5, 2});
      in.skipNBytes(1);
      String user = new String(in.readNBytes(in.read()), StandardCharsets.UTF_8);
      return user + ":" + new String(in.readNBytes(in.read()), StandardCharsets.UTF_8);
    }
  }

  @Test
  void loginProgram_thatAsksForTheCluster_getsTheCaOfAFileAndItsConfig() throws Exception {
    String authority = Files.readString(Path.of("src/test/resources/tls/ca.crt"));
    Files.writeString(folder.resolve("ca.crt"), authority);
    String script =
        """
        echo "$KUBERNETES_EXEC_INFO" > "$(dirname "$0")/info"
        echo '{"apiVersion": "%s", "status": {"token": "t"}}'
        """
            .formatted(VERSION);
    String user = program(script).replace("exec: {", "exec: {provideClusterInfo: true, ");
    String cluster =
        "server: '%s', certificate-authority: ca.crt, extensions: [{name: client.authentication.k8s.io/exec, extension: {audience: a}}]"
            .formatted(url());

    try (ApiConnection connection = open(cluster, user)) {
      ask(connection);
    }

    var given =
        Json.child(
            Json.child(Json.parse(Files.readString(folder.resolve("info"))), "spec"), "cluster");
    assertThat(Base64.getDecoder().decode(Json.text(given, "certificate-authority-data")))
        .asString(StandardCharsets.UTF_8)
        .isEqualTo(authority);
    assertThat(Json.map(given, "config")).containsEntry("audience", "a");
  }

  @Test
  void impersonation_isSentWithEveryRequest() throws Exception {
    try (ApiConnection connection =
        open(
            "server: '" + url() + "'",
            "token: t, as: viewer, as-groups: [a, b], as-user-extra: {team: [net]}")) {
      ask(connection);
    }
    assertThat(asked)
        .singleElement()
        .satisfies(
            headers -> {
              assertThat(headers.get("Impersonate-User")).containsExactly("viewer");
              assertThat(headers.get("Impersonate-Group")).containsExactly("a", "b");
              assertThat(headers.get("Impersonate-Extra-team")).containsExactly("net");
            });
  }

  @Test
  void loginProgram_getsTheVersionAndIsRunOnce() throws Exception {
    accepted = "t1";
    String user = countingProgram("2999-01-01T00:00:00Z");
    for (int i = 0; i < 2; i++) {
      try (ApiConnection connection = open("server: '" + url() + "'", user)) {
        ask(connection);
      }
    }
    assertThat(folder.resolve("runs")).hasContent("x");
  }

  @Test
  void loginProgram_whoseTokenHasExpiredOrIsRefused_isRunAgain() throws Exception {
    accepted = "t2";
    try (ApiConnection connection =
        open("server: '" + url() + "'", countingProgram("2999-01-01T00:00:00+01:00"))) {
      ask(connection);
      accepted = "t3";
      ask(connection);
    }
    Files.delete(folder.resolve("runs"));
    accepted = "t2";
    try (ApiConnection connection =
        open("server: '" + url() + "/'", countingProgram("2001-01-01T00:00:00Z"))) {
      ask(connection);
    }
    assertThat(folder.resolve("runs")).hasContent("x\nx");
  }

  @Test
  void loginProgram_thatFails_reportsWhy() throws IOException {
    String fails = program("exit 3\n");
    assertThatThrownBy(() -> open("server: '" + url() + "'", fails))
        .isInstanceOf(IOException.class)
        .hasMessageContainingAll("login", "exited with status 3; get it");
    String old =
        program("echo '{\"apiVersion\": \"x/v1beta1\", \"status\": {\"token\": \"t\"}}'\n");
    assertThatThrownBy(() -> open("server: '" + url() + "'", old))
        .hasMessageContainingAll("version \"x/v1beta1\"", VERSION);
    String none = fails.replaceFirst("command: [^,}]+", "command: no-such-program");
    assertThatThrownBy(() -> open("server: '" + url() + "'", none))
        .hasMessageContainingAll("no-such-program", "is not installed", "get it");
  }
}
