package io.herald.commands.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.herald.kubernetes.client.Kubeconfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which kubectl runs, and with which preferences. */
@Tag("io")
class KubectlProgramTest {
  private static final String SERVER_SIDE =
      """
      apiVersion: kubectl.config.k8s.io/v1beta1
      kind: Preference
      defaults: [{command: apply, options: [{name: server-side, default: "true"}]}]
      """;

  @TempDir private Path folder;
  private final Map<String, String> environment = new HashMap<>();

  @BeforeEach
  void installKubectl() throws IOException {
    environment.put("PATH", script("kubectl").getParent().toString());
    environment.put("HOME", folder.toString());
    Files.createDirectory(folder.resolve(".kube"));
  }

  private Path script(String name) throws IOException {
    Path file = Files.writeString(folder.resolve(name), "#!/bin/sh\n");
    assertThat(file.toFile().setExecutable(true)).isTrue();
    return file;
  }

  private KubectlProgram kubectl() {
    return new KubectlProgram(Kubeconfig.DEFAULT, environment);
  }

  private String kubercFor(String users) throws IOException {
    Files.writeString(folder.resolve(".kube/kuberc"), users);
    return String.valueOf(kubectl().command(folder).environment().get("KUBERC"));
  }

  @ParameterizedTest
  @CsvSource({
    // The program in KUBECTL_PATH, whether the PATH has kubectl, and the command.
    "kubectl-1.34, true,  kubectl-1.34",
    "k3s,          true,  kubectl",
    "k0s,          true,  kubectl",
    "k3s,          false, k3s kubectl",
    "k0s,          false, k0s kubectl",
    "oc,           false, oc",
  })
  void kubectlPath_isUsedSoThatItActsAsKubectl(String parent, boolean inPath, String expected)
      throws IOException {
    environment.put("KUBECTL_PATH", script(parent).toString());
    if (!inPath) {
      Files.delete(folder.resolve("kubectl"));
    }

    assertThat(String.join(" ", kubectl().command(folder).command()))
        .isEqualTo(folder + "/" + expected);
  }

  @Test
  void kuberc_withASyntaxError_isLeftToKubectl_unlessKubercNamesIt() throws IOException {
    assertThat(kubercFor("defaults: [")).isEqualTo(String.valueOf(System.getenv("KUBERC")));
    assertThat(kubectl().kubercWarning().orElseThrow()).contains(".kube/kuberc is invalid");

    environment.put("KUBERC", folder + "/.kube/kuberc");
    assertThatIOException()
        .isThrownBy(() -> kubectl().command(folder))
        .withMessageContaining(".kube/kuberc is invalid");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE"})
  void kuberc_asWindowsSavesIt_keepsItsPolicy(String charset) throws IOException {
    String text = "\uFEFF" + SERVER_SIDE + "credentialPluginPolicy: DenyAll\n";
    Files.write(folder.resolve(".kube/kuberc"), text.replace("\n", "\r\n").getBytes(charset));

    assertThat(kubectl().command(folder).environment()).containsEntry("KUBERC", folder + "/kuberc");
    assertThat(folder.resolve("kuberc")).content().contains("DenyAll");
  }

  @Test
  void kuberc_withOnlyPreferences_isTurnedOff() throws IOException {
    assertThat(kubercFor(SERVER_SIDE)).isEqualTo("off");
  }

  @Test
  void kuberc_withAPolicyOnLoginPrograms_keepsOnlyThat() throws IOException {
    assertThat(Path.of(kubercFor(SERVER_SIDE + "credentialPluginPolicy: DenyAll\n")))
        .content()
        .contains("credentialPluginPolicy: DenyAll", "kind: Preference")
        .doesNotContain("server-side");
  }
}
