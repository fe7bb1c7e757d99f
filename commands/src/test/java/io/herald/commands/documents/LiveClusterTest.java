package io.herald.commands.documents;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.herald.commands.FakeCluster;
import io.herald.commands.FakeCluster.Answer;
import io.herald.configuration.ResourceKind;
import io.herald.kubernetes.client.Kubeconfig;
import io.herald.model.config.ConfigurationProblem;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("io")
class LiveClusterTest {

  private static final String NAMESPACE = "herald-system";

  private FakeCluster server;
  private Kubeconfig kubeconfig;

  @BeforeEach
  void open(@TempDir Path directory) throws Exception {
    server = new FakeCluster((pod, token) -> new Answer(404, "{}"));
    kubeconfig = Kubeconfig.at(server.kubeconfig(directory));
    addPool(NAMESPACE, "ours", "10.0.0.0/24");
  }

  private void addPool(String namespace, String name, String range) throws IOException {
    server.put(
        "ipaddresspools/" + name,
        "{metadata: {namespace: %s, name: %s}, spec: {addresses: [%s]}}"
            .formatted(namespace, name, range));
  }

  @AfterEach
  void close() {
    server.close();
  }

  @Test
  void read_resourcesOfOtherNamespaces_areIncludedForReporting() throws Exception {
    addPool("team-a", "theirs", "10.0.1.0/24");

    LiveCluster.Listing listing = LiveCluster.read(kubeconfig, NAMESPACE, "config");

    assertThat(listing.notes()).isEmpty();
    assertThat(listing.documents().all()).extracting(Document::name).contains("ours", "theirs");
    assertThat(listing.documents().seenBy(NAMESPACE, "config").all())
        .extracting(Document::name)
        .containsExactly("ours");
    assertThat(DocumentProblems.of(listing.documents(), NAMESPACE, "config"))
        .singleElement()
        .satisfies(
            problem -> {
              assertThat(problem.severity()).isEqualTo(ConfigurationProblem.Severity.WARNING);
              assertThat(problem.toString())
                  .contains("IPAddressPool team-a/theirs", "reads namespace herald-system only");
            });
  }

  @Test
  void read_mayListItsOwnNamespaceOnly_readsItAndReportsTheLimit() throws Exception {
    for (ResourceKind kind : ResourceKind.values()) {
      server.forbid(kind.pathOfAll());
    }

    LiveCluster.Listing listing = LiveCluster.read(kubeconfig, NAMESPACE, "config");

    assertThat(listing.documents().all()).extracting(Document::name).containsExactly("ours");
    assertThat(listing.notes())
        .singleElement()
        .asString()
        .contains("outside of namespace herald-system were not read", "cannot list");
  }

  @Test
  void read_mayNotListItsOwnNamespace_fails() {
    server.forbid("ipaddresspools");

    assertThatThrownBy(() -> LiveCluster.read(kubeconfig, NAMESPACE, "config"))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("cannot list ")
        .hasMessageContaining("/ipaddresspools");
  }
}
