package io.herald.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.lab.network.ProgramResult;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the commands with kubeconfigs for which kubectl has to log in. With {@code
 * HERALD_NATIVE=true}, it tests the native plugin.
 */
@OnCluster(nodes = 2)
class LoginIT {
  private static final String STATUS = "bin/herald status";
  private static final String SPEAKERS = "speakers in namespace herald-system";
  private static final String CHECK = "bin/install --check";

  /** A JWT whose only claim is {@code "exp": 1}. */
  private static final String EXPIRED = "e30.eyJleHAiOjF9.c2ln";

  private static final String PRINT_TOKEN =
      """
      echo '{"apiVersion": "client.authentication.k8s.io/v1", "kind": "ExecCredential",
        "status": {"token": "'$(cat "${0%/*}/token")'"}}'
      """;

  private static final String ASK_PASSWORD =
      """
      printf 'Password: ' >&2
      read -r answer
      [ "$answer" = secret ] || { echo 'wrong password' >&2; exit 3; }
      """;

  private final TestCluster herald;
  private final Terminal terminal;
  private final Path home;
  private final String server;
  private final LoginServers servers;

  LoginIT(TestCluster herald, @TempDir Path folder) throws IOException {
    this.herald = herald;
    terminal = new Terminal(herald.cluster(), folder);
    home = Files.createDirectory(folder.resolve("home"));
    server = terminal.succeed("kubectl config view -o 'jsonpath={..server}'").strip();
    terminal.succeed(
        """
        set -e
        kubectl config view --raw -o 'jsonpath={..certificate-authority-data}' | base64 -d >home/ca.crt
        kubectl create serviceaccount login
        kubectl create clusterrolebinding login --clusterrole=cluster-admin --serviceaccount=default:login
        echo "$(kubectl create token login)" >home/token
        """);
    servers =
        new LoginServers(
            Files.readString(home.resolve("token")).strip(), URI.create(server).getPort());
  }

  @BeforeEach
  void trustTheProxy() throws IOException {
    Path authorities = home.resolve("ca.crt");
    Files.writeString(authorities, Files.readString(authorities) + "\n" + servers.certificatePem());
  }

  @AfterEach
  void remove() throws IOException {
    servers.close();
    herald.kubectl("delete serviceaccount/login clusterrolebinding/login");
  }

  private void kubeconfig(String cluster, String user) throws IOException {
    Files.writeString(
        home.resolve("config"),
        """
        apiVersion: v1
        kind: Config
        current-context: c
        contexts: [{name: c, context: {cluster: c, user: u}}]
        clusters: [{name: c, cluster: {server: '%s', certificate-authority: ca.crt, %s}}]
        users: [{name: u, user: {%s}}]
        """
            .formatted(server, cluster, user));
  }

  private void oidc(String refreshToken) throws IOException {
    var authority = Base64.getEncoder().encodeToString(servers.certificatePem().getBytes(UTF_8));
    kubeconfig(
        "",
        ("auth-provider: {name: oidc, config: {client-id: c, client-secret: s, id-token: %s,"
                + " refresh-token: %s, idp-issuer-url: '%s', idp-certificate-authority-data: %s}}")
            .formatted(EXPIRED, refreshToken, servers.issuerUrl(), authority));
  }

  private void loginProgram(String interactiveMode, String script) throws IOException {
    Files.writeString(home.resolve("login"), "#!/bin/sh\n" + script);
    terminal.succeed("chmod +x home/login");
    kubeconfig(
        "",
        "exec: {apiVersion: client.authentication.k8s.io/v1, command: ./login, interactiveMode: %s}"
            .formatted(interactiveMode));
  }

  private void expireIdToken() {
    succeed("kubectl config set-credentials u --auth-provider-arg=id-token=" + EXPIRED);
  }

  private ProgramResult run(String line) {
    return terminal.run("export KUBECONFIG=$PWD/home/config\n" + line);
  }

  private String succeed(String line) {
    return run(line).orThrow(line);
  }

  /** Returns a command that runs {@code line} on a terminal, where the user types the answer. */
  private static String typing(String answer, String line) {
    return "for i in $(seq 30); do echo %s; done | script -qec '%s' /dev/null"
        .formatted(answer, line);
  }

  private void assertStatusWorks() {
    assertThat(run(STATUS).output()).contains(SPEAKERS);
  }

  @Test
  void expiredOidcToken_isRefreshedOnce_andKubectlStillLogsIn() throws IOException {
    oidc("refresh-0");

    assertStatusWorks();

    expireIdToken();
    succeed("kubectl get nodes");
    assertThat(servers.refreshes()).isEqualTo(2);
    assertThat(servers.refusals()).isZero();
  }

  @Test
  void relativeTokenFile_withAFinalNewline_works() throws IOException {
    kubeconfig("", "tokenFile: token");
    assertStatusWorks();
  }

  @Test
  void relativeLoginProgram_works() throws IOException {
    loginProgram("Never", PRINT_TOKEN);
    assertStatusWorks();
  }

  @Test
  void httpsProxy_isUsed() throws IOException {
    kubeconfig("proxy-url: '" + servers.proxyUrl() + "'", "tokenFile: token");
    assertStatusWorks();
    assertThat(servers.tunnels()).isPositive();
  }

  @Test
  void interactiveLogin_showsItsPrompt_onceForStatus() throws IOException {
    loginProgram("Always", ASK_PASSWORD + PRINT_TOKEN);

    assertThat(run(typing("secret", STATUS)).output())
        .contains(SPEAKERS)
        .containsOnlyOnce("Password: ");
  }

  @Test
  void failedLogin_isReportedInKubectlsWords() throws IOException {
    loginProgram("Always", ASK_PASSWORD + PRINT_TOKEN);
    assertFails(2, typing("guess", STATUS), "wrong password", "failed with exit code 3");
    assertFails(69, CHECK + " </dev/null", "standard input is not a terminal");

    oidc("spent");
    assertFails(2, STATUS, "failed to refresh token", "invalid_grant");
    assertFails(69, CHECK, "failed to refresh token");
  }

  private void assertFails(int exit, String line, String... words) {
    var result = run(line);
    assertThat(result.output()).contains(words).doesNotContain("\tat ");
    assertThat(result.exit()).as(result.output()).isEqualTo(exit);
  }

  @Test
  void proxy_isClosedToOtherUsers_andEndsWithAKilledCommand() throws IOException {
    // The login program is a child of the proxy, so it can tell the proxy's process ID.
    loginProgram("Never", "echo $PPID >\"${0%/*}/pid\"\n" + PRINT_TOKEN);

    var mode =
        succeed(
            """
            bin/herald ui >output 2>&1 &
            timeout 60 sh -c 'until grep -q http: output; do sleep 0.05; done'
            proxy=$(cat home/pid)
            socket=$(tr '\\0' '\\n' </proc/$proxy/cmdline | sed -n 's/^--unix-socket=//p')
            stat -c 'mode %a' "${socket%/*}"
            kill -KILL $!
            timeout 60 sh -c "while [ -e '${socket%/*}' ] || grep -qs proxy /proc/$proxy/cmdline; do sleep 0.05; done"
            """);

    assertThat(mode).contains("mode 700");
  }

  /** The first run installs Herald, and the others find nothing to change. */
  @Test
  void install_worksWithEachKubeconfig() throws IOException {
    herald.uninstall();
    var install = "bin/install --no-node-rules";

    oidc("refresh-0");
    succeed(install);
    expireIdToken();
    succeed("kubectl get nodes");
    assertThat(servers.refreshes()).isEqualTo(2);
    assertThat(servers.refusals()).isZero();

    kubeconfig("proxy-url: '" + servers.proxyUrl() + "'", "tokenFile: token");
    succeed(install);

    loginProgram("Always", ASK_PASSWORD + PRINT_TOKEN);
    assertThat(succeed(typing("secret", install))).contains("Password: ");
  }
}
