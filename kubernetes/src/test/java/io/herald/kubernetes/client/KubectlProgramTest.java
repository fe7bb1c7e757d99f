package io.herald.kubernetes.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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

  @Test
  void kubectlPath_isPreferredToThePath() throws IOException {
    environment.put("KUBECTL_PATH", script("other").toString());

    assertThat(kubectl().command(folder).command()).containsExactly(folder + "/other");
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
