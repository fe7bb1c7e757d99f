package io.herald.commands.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.herald.kubernetes.client.Credentials;
import io.herald.kubernetes.client.Kubeconfig;
import io.herald.model.testing.TestProcess;
import io.kubernetes.client.openapi.ApiClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which kubeconfigs connect directly, and which need kubectl. No test sends a request. */
@Tag("io")
class CredentialsTest {
  private static final String SERVER = "https://api.invalid";
  private static final String CLUSTER = "server: '" + SERVER + "', insecure-skip-tls-verify: true";
  private static final String LOGIN = "exec: {command: login}";

  @TempDir private Path folder;
  private final Map<String, String> environment = new HashMap<>();

  private Kubeconfig kubeconfig(String cluster, String user) throws IOException {
    return Kubeconfig.at(
        Files.writeString(
            folder.resolve("config"),
            """
            current-context: c
            contexts: [{name: c, context: {cluster: c, user: u}}]
            clusters: [{name: c, cluster: {%s}}]
            users: [{name: u, user: {%s}}]
            """
                .formatted(cluster, user)));
  }

  private void installKubectlThatFails() throws IOException {
    Path file =
        Files.writeString(folder.resolve("kubectl"), "#!/bin/sh\necho kubectl ran >&2; exit 1\n");
    assertThat(file.toFile().setExecutable(true)).isTrue();
    environment.put("KUBECTL_PATH", file.toString());
  }

  private ApiClient command(Kubeconfig kubeconfig) throws IOException {
    return CommandCredentials.client(new KubectlProgram(kubeconfig, environment));
  }

  private static ApiClient speaker(Kubeconfig kubeconfig) throws IOException {
    return Credentials.client(kubeconfig, Duration.ZERO);
  }

  @ParameterizedTest
  @CsvSource({"token: t", "tokenFile: token", "''"})
  void staticCredential_connectsDirectly_althoughKubectlIsInstalled(String user)
      throws IOException {
    Files.writeString(folder.resolve("token"), "t");
    installKubectlThatFails();

    assertThat(command(kubeconfig(CLUSTER, user)).getBasePath()).isEqualTo(SERVER);
    assertThat(speaker(kubeconfig(CLUSTER, user)).getBasePath()).isEqualTo(SERVER);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ''                                          | exec: {command: login}      | exec
          ''                                          | auth-provider: {name: oidc} | auth-provider
          ''                                          | token: t, as: viewer        | as
          ''                                          | username: u, password: p    | username
          proxy-url: "http://me:secret@proxy.invalid" | token: t                    | proxy-url
          """)
  void anythingElse_goesThroughKubectl_andIsRefusedWithoutIt(
      String cluster, String user, String field) throws IOException {
    Kubeconfig kubeconfig = kubeconfig(CLUSTER + ", " + cluster, user);
    String reason = "needs kubectl because of its field " + field + ";";

    assertThatIOException()
        .isThrownBy(() -> speaker(kubeconfig))
        .withMessageContainingAll(folder.resolve("config").toString(), reason, "service account")
        .withMessageNotContaining("secret");
    assertThatIOException()
        .isThrownBy(() -> command(kubeconfig))
        .withMessageContainingAll(reason, "install kubectl");
    installKubectlThatFails();
    assertThatIOException()
        .isThrownBy(() -> command(kubeconfig))
        .withMessageContaining("kubectl ran");
  }

  @ParameterizedTest
  @CsvSource({
    "https://api.invalid:6443, HTTPS_PROXY, true",
    "https://api.invalid:6443, https_proxy, true",
    "https://api.invalid:6443, HTTP_PROXY, false",
    "http://api.invalid:8080, http_proxy, true",
    "https://localhost.invalid, HTTPS_PROXY, true",
    "https://localhost:6443, HTTPS_PROXY, false",
    "https://127.0.0.1:6443, HTTPS_PROXY, false",
    "https://[::1]:6443, HTTPS_PROXY, false"
  })
  void proxyVariable_ofTheScheme_needsKubectl_exceptForThisMachine(
      String server, String variable, boolean needsKubectl) throws IOException {
    Kubeconfig kubeconfig = kubeconfig("server: '" + server + "'", "token: t");
    environment.put(variable, "proxy.invalid:3128");

    if (needsKubectl) {
      assertThatIOException()
          .isThrownBy(() -> command(kubeconfig))
          .withMessageContaining("because of the variable " + variable + "; install kubectl");
    } else {
      assertThat(command(kubeconfig).getBasePath()).isEqualTo(server);
    }
  }

  @Test
  void systemAuthorities_areLeftToKubectl_ifItIsInstalled() throws IOException {
    Kubeconfig kubeconfig = kubeconfig("server: '" + SERVER + "'", "token: t");

    assertThat(command(kubeconfig).getBasePath()).isEqualTo(SERVER);
    installKubectlThatFails();
    assertThatIOException()
        .isThrownBy(() -> command(kubeconfig))
        .withMessageContaining("kubectl ran");
  }

  @Test
  void pipe_worksOnlyWithAStaticCredential() throws IOException {
    installKubectlThatFails();
    Kubeconfig pipe = Kubeconfig.at(folder.resolve("pipe"));
    TestProcess.of("mkfifo", "pipe").in(folder).run().orThrow();

    kubeconfig(CLUSTER, "token: t");
    Process first = TestProcess.of("cp", "config", "pipe").in(folder).start();
    assertThat(command(pipe.throughKubectl()).getBasePath()).isEqualTo(SERVER);
    first.destroy();

    kubeconfig(CLUSTER, LOGIN);
    Process second = TestProcess.of("cp", "config", "pipe").in(folder).start();
    assertThatIOException()
        .isThrownBy(() -> command(pipe))
        .withMessageContaining("save it in a file");
    second.destroy();
  }
}
