package io.herald.kubernetes.endpoints;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.kubernetes.client.KubernetesSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ApiPodWithdrawalTest {

  @Test
  void withdraw_withoutCredentials_explainsWhy(@TempDir Path folder) {
    var settings =
        KubernetesSettings.of("metallb-system", "node-1").withKubeconfig(folder.resolve("missing"));

    var outcome =
        new ApiPodWithdrawal(settings, Runnable::run)
            .open("node-2")
            .withdraw(Set.of("node-2"), Set.of(), List.of())
            .toCompletableFuture()
            .join();

    assertThat(outcome.problem()).contains("missing").doesNotContain("Exception");
  }
}
