package io.herald.kubernetes.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kubernetes.client.util.KubeConfig;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KubeconfigFilesTest {

  private static final Kubeconfig USUAL = Kubeconfig.DEFAULT;

  @TempDir Path folder;

  private static String whole(String name, String server) {
    return """
    current-context: %1$s
    contexts:
    - {name: %1$s, context: {cluster: %1$s, user: %1$s, namespace: of-%1$s}}
    clusters:
    - {name: %1$s, cluster: {server: "%2$s"}}
    users:
    - {name: %1$s, user: {client-certificate: %1$s.crt, token: %1$s-token}}
    """
        .formatted(name, server);
  }

  private Path file(String path, String text) throws IOException {
    Path file = folder.resolve(path);
    Files.createDirectories(file.getParent());
    return Files.writeString(file, text);
  }

  @Test
  void severalFiles_areMerged_andTheFirstDefinitionWins() throws IOException {
    Path home = file("a/home", whole("home", "https://10.0.0.1"));
    Path work = file("b/work", whole("work", "https://10.0.0.2"));
    Path later = file("c/home", whole("home", "https://10.0.0.3"));
    KubeConfig current =
        KubeconfigFiles.read(List.of(home, work, later), Optional.empty()).config();
    assertThat(current.getServer()).isEqualTo("https://10.0.0.1");

    KubeConfig other =
        KubeconfigFiles.read(List.of(home, work, later), Optional.of("work")).config();
    assertThat(other.getServer()).isEqualTo("https://10.0.0.2");
    assertThat(other.getNamespace()).isEqualTo("of-work");
    assertThat(other.getClientCertificateFile()).isEqualTo(folder.resolve("b/work.crt").toString());
  }

  /** Some tools store the selected context separately from the credentials. */
  @Test
  void partsInSeparateFiles_areCombined() throws IOException {
    Path choice = file("choice", "current-context: work\n");
    Path empty = file("empty", "");
    Path work = file("work", whole("work", "https://10.0.0.2"));
    KubeConfig together =
        KubeconfigFiles.read(List.of(choice, empty, work), Optional.empty()).config();
    assertThat(together.getServer()).isEqualTo("https://10.0.0.2");
  }

  /** {@code kubectl config set-context} writes such a context for {@code kubectl proxy}. */
  @ParameterizedTest
  @ValueSource(strings = {"cluster: p", "cluster: p, user: ''", "cluster: p, user: "})
  void contextWithoutUser_isAnonymous(String context) throws IOException {
    Path file =
        file(
            "proxy",
            """
            current-context: p
            contexts: [{name: p, context: {%s}}]
            clusters: [{name: p, cluster: {server: "http://127.0.0.1:18001"}}]
            users: []
            """
                .formatted(context));
    assertThat(Credentials.client(Kubeconfig.at(file), Duration.ofSeconds(5)).getBasePath())
        .isEqualTo("http://127.0.0.1:18001");
  }

  @Test
  void variable_missingFilesAndEmptyNamesAreSkipped() throws IOException {
    Path there = file("there", whole("work", "https://10.0.0.2"));
    String variable =
        String.join(File.pathSeparator, "", folder.resolve("missing").toString(), there.toString());
    assertThat(KubeconfigFiles.of(USUAL, Map.of("KUBECONFIG", variable))).containsExactly(there);
    assertThat(KubeconfigFiles.of(USUAL, Map.of("HOME", folder.toString()))).isEmpty();
    assertThatThrownBy(
            () -> KubeconfigFiles.of(USUAL, Map.of("KUBECONFIG", folder.resolve("no").toString())))
        .hasMessageContaining("$KUBECONFIG names no file that exists: " + folder.resolve("no"));
  }

  @Test
  void unknownContext_errorListsTheExistingOnes() throws IOException {
    Path file = file("config", whole("work", "https://10.0.0.2"));
    assertThatThrownBy(() -> KubeconfigFiles.read(List.of(file), Optional.of("wrok")))
        .hasMessage("kubeconfig %s has no context \"wrok\"; it has: work", file);
    Path none =
        file("none", whole("work", "https://10.0.0.2").replaceFirst("current-context.*\n", ""));
    assertThatThrownBy(() -> KubeconfigFiles.read(List.of(none), Optional.empty()))
        .hasMessage("kubeconfig %s has no current-context; choose one: work", none);
    Path half = file("half", "contexts: [{name: a, context: {cluster: b, user: c}}]");
    assertThatThrownBy(() -> KubeconfigFiles.read(List.of(half), Optional.of("a")))
        .hasMessage("kubeconfig %s has no cluster \"b\", which its context \"a\" names", half);
  }
}
