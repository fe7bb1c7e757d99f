package io.herald.cluster;

import io.herald.lab.apiserver.json.Json;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.zip.GZIPInputStream;

/**
 * Keeps Herald from remembering the addresses of one test's Services, so that the next test finds
 * its pools unused.
 */
final class RememberedAddresses {
  private static final String SERVICES = "/api/v1/namespaces/default/services";
  private static final String SECRET = "/api/v1/namespaces/herald-system/secrets/herald-addresses";

  /** How long to wait for Herald, which may not be installed. */
  private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(3);

  private final TestCluster herald;

  RememberedAddresses(TestCluster herald) {
    this.herald = herald;
  }

  /** Turns the load balancers into ordinary Services, whose deletion leaves no claim. */
  void release() {
    for (String service : holders()) {
      herald
          .cluster()
          .kubectl(
              "patch",
              "service",
              service,
              "--type=merge",
              "-p",
              "{\"spec\":{\"type\":\"ClusterIP\",\"loadBalancerSourceRanges\":null}}");
    }
    long deadline = System.nanoTime() + RELEASE_TIMEOUT.toNanos();
    while (!holders().isEmpty() && System.nanoTime() - deadline < 0) {
      LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
    }
  }

  private List<String> holders() {
    return herald.api().list(SERVICES).stream()
        .filter(
            service ->
                !Json.text(service, "metadata", "annotations", "metallb.io/ip-allocated-from-pool")
                    .isEmpty())
        .map(service -> Json.text(service, "metadata", "name"))
        .toList();
  }

  /**
   * Removes the claims that a test has left by deleting Services itself. That takes a restart of
   * the speakers.
   */
  void forget() {
    if (herald
        .api()
        .get(SECRET)
        .filter(secret -> hasClaims(Json.text(secret, "data", "claims.json.gz")))
        .isPresent()) {
      herald.api().delete(SECRET);
      herald.deleteSpeakers();
      herald
          .cluster()
          .kubectl(
              "-n", "herald-system", "rollout", "status", "daemonset/speaker", "--timeout=90s");
    }
  }

  private static boolean hasClaims(String value) {
    try (var json =
        new GZIPInputStream(new ByteArrayInputStream(Base64.getDecoder().decode(value)))) {
      return !Json.read(new String(json.readAllBytes(), StandardCharsets.UTF_8))
          .path("claims")
          .isEmpty();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
