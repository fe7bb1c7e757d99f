package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.herald.lab.Checkout;
import io.herald.model.testing.NeedsRoot;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the README's first commands in a typical container: as root, with few capabilities. */
@NeedsRoot
@Tag("io")
@Tag("tools")
final class ContainerTest {
  /** The container cannot create further namespaces, whether user namespaces or others. */
  private static final String CONTAINER =
      "echo 0 >/proc/sys/user/max_user_namespaces; exec setpriv --bounding-set=-sys_admin ";

  @ParameterizedTest
  @ValueSource(strings = {"demo", "test", "lab", "cluster"})
  void command_inAPlainContainer_namesTheRequiredFlagAndInstallsNothing(String command) {
    assumeTrue(
        Chart.run("unshare", "--user", "--map-root-user", "true").succeeded(),
        "users may have no name spaces here");
    var script = Checkout.file("bin/" + command);
    var refused = Chart.run("unshare", "--user", "--map-root-user", "sh", "-c", CONTAINER + script);
    assertThat(refused.exit()).isEqualTo(77);
    assertThat(refused.output().lines())
        .containsExactly(
            "bin/%s makes network namespaces, which this container may not: start it with docker run --privileged"
                .formatted(command));
  }
}
