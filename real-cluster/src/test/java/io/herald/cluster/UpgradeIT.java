package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.herald.lab.Checkout;
import io.herald.lab.probe.ProbeSpec;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * From the newest release to this version, node by node, and back: the two run side by side for a
 * while and must understand each other. The first of all, on a cluster that never had a later one.
 */
@OnCluster(installed = false)
@OnlyInAll
class UpgradeIT {
  /** Its commit. */
  private static final String RELEASE = "60071ebb";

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
  void rollingUpgrade_andBack_movesNoServiceToAnotherAddressAndLosesNoRequest() throws Exception {
    herald.cluster().load(earlierImage());
    // The release takes a shared or floating address for a node's own.
    herald.cluster().realisticNetwork().disable();
    installRelease();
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

    for (var image : List.of("herald:0.1.0", "herald:" + RELEASE)) {
      var probe =
          herald.cluster().client().start(ProbeSpec.tcp(address, 80).every(20).timeout(3000));
      long begun = System.nanoTime();
      use(image);
      // A Service that comes when all speakers are new ones.
      herald.service("later", "web");
      var later = herald.awaitAddress("later");
      herald.awaitAnnouncer(later);
      var result = probe.stop();
      assertThat(result.answered()).as(image).isPositive();
      // Away from each speaker that ends, and not back when it has begun anew.
      var answers = herald.cluster().client().answers(address, begun);
      assertThat(answers.moves()).as("to %s: %s", image, answers).isLessThanOrEqualTo(3);
      assertThat(result.lost() - result.cut()).as("to %s: %s", image, result).isZero();
      herald.kubectl("delete service later");
      assertThat(addresses()).as(image).isEqualTo(before);
      herald.cluster().answerers().await(before.values(), TestCluster.WAIT_TIMEOUT);
      if (!image.endsWith(RELEASE)) {
        // What the release does not know: going back leaves the first address.
        herald.kubectl("annotate service s0 herald.io/addresses=2");
        herald.awaitAddresses("s0", 2);
      }
    }
    assertThat(herald.addresses("s0")).containsExactly(before.get("s0"));
  }

  private void installRelease() {
    var manifests = herald.kubectl("kustomize manifests/base");
    herald.apply(manifests.replace("image: herald:0.1.0", "image: herald:" + RELEASE));
    herald.awaitSpeakers();
  }

  private void use(String image) {
    herald.kubectl("-n herald-system set image daemonset/speaker speaker=" + image);
    herald.awaitSpeakers();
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
