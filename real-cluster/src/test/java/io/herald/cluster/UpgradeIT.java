package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.herald.lab.Checkout;
import io.herald.lab.probe.ProbeSpec;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Upgrades from the last release to this version and rolls back, each with its own manifests. Both
 * versions run side by side during a rollout. This class runs first, on a cluster that has never
 * had a later version.
 */
@OnCluster(installed = false)
@OnlyInAll
class UpgradeIT {
  /** The commit of version 0.0.3. */
  private static final String RELEASE = "97b6f8d2";

  private static final int SERVICES = 30;

  private final TestCluster herald;

  UpgradeIT(TestCluster herald) {
    this.herald = herald;
  }

  /** Whatever came of it, the next class begins with speakers of this version alone. */
  @AfterEach
  void removeSpeakers() {
    herald.cluster().realisticNetwork().enable();
    herald.kubectl("-n herald-system delete daemonset speaker --cascade=foreground");
    herald.kubectl("-n herald-system delete secret herald-speakers --ignore-not-found");
  }

  private static Path earlierImage() throws IOException, InterruptedException {
    var known =
        new ProcessBuilder("git", "cat-file", "-e", RELEASE)
            .directory(Checkout.file(".").toFile())
            .start();
    assumeTrue(known.waitFor() == 0, "the checkout does not reach back to " + RELEASE);
    var build =
        new ProcessBuilder(Checkout.file("real-cluster/earlier-image").toString(), RELEASE)
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    var file = new String(build.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    assertThat(build.waitFor()).isZero();
    return Path.of(file);
  }

  @Test
  void rollingUpgrade_andBack_movesNoServiceToAnotherAddressAndLosesNoRequest(@TempDir Path folder)
      throws Exception {
    herald.cluster().load(earlierImage());
    // The release takes a shared or floating address for a node's own.
    herald.cluster().realisticNetwork().disable();
    var release = releaseManifests(folder);
    use(release);
    herald.pool("192.168.1.200-192.168.1.249");
    herald.apply(
        IntStream.range(0, SERVICES)
            .mapToObj(i -> TestCluster.balanced("s" + i, "web"))
            .collect(Collectors.joining("---\n")));
    herald.web("web", 3);
    var address = herald.awaitAddress("web");
    herald.awaitPage(address);
    herald.awaitStandbys(address);
    var before = addresses();

    for (var manifests : List.of(TestCluster.BASE, release)) {
      var probe =
          herald.cluster().client().start(ProbeSpec.tcp(address, 80).every(20).timeout(3000));
      long begun = System.nanoTime();
      use(manifests);
      // A Service that comes when all speakers are new ones.
      herald.service("later", "web");
      var later = herald.awaitAddress("later");
      herald.awaitAnnouncer(later);
      var result = probe.stop();
      assertThat(result.answered()).as(manifests).isPositive();
      // The other speakers answer for the one that is being replaced.
      var answers = herald.cluster().client().answers(address, begun);
      assertThat(answers.moves()).as("to %s: %s", manifests, answers).isZero();
      assertThat(result.lost()).as("to %s: %s", manifests, result).isZero();
      herald.kubectl("delete service later");
      assertThat(addresses()).as(manifests).isEqualTo(before);
      herald.cluster().answerers().await(before.values(), TestCluster.WAIT_TIMEOUT);
    }
  }

  /** The release's own base, changed only to name the image that this test has built. */
  private static String releaseManifests(Path folder) throws IOException, InterruptedException {
    var extract =
        new ProcessBuilder(
                "bash",
                "-o",
                "pipefail",
                "-c",
                "git archive $0 manifests/base | tar -x -C \"$1\"",
                RELEASE,
                folder.toString())
            .directory(Checkout.file(".").toFile())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    assertThat(extract.waitFor(1, TimeUnit.MINUTES)).isTrue();
    assertThat(extract.exitValue()).isZero();
    var base = folder.resolve("manifests/base");
    var daemonSet = base.resolve("daemonset.yaml");
    var text = Files.readString(daemonSet);
    assertThat(text).contains("image: herald:0.1.0");
    Files.writeString(daemonSet, text.replace("image: herald:0.1.0", "image: herald:" + RELEASE));
    return base.toString();
  }

  private void use(String manifests) {
    herald.kubectl("apply -k " + manifests);
    // Three speakers start one after the other, which takes minutes on a busy machine.
    herald.kubectl("-n herald-system rollout status daemonset/speaker --timeout=360s");
  }

  private Map<String, String> addresses() {
    var all = new TreeMap<String, String>();
    for (var service : herald.api().list("/api/v1/namespaces/default/services")) {
      var addresses = TestCluster.addresses(service);
      if (!addresses.isEmpty()) {
        all.put(service.path("metadata").path("name").asText(), addresses.get(0));
      }
    }
    return all;
  }
}
