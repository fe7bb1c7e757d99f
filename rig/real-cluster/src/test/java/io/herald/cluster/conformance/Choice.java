package io.herald.cluster.conformance;

import static io.herald.cluster.conformance.Installation.DEFAULT;
import static io.herald.cluster.conformance.Installation.SPREAD;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Selects the Kubernetes tests that concern Herald, and the ones among them that are skipped. */
final class Choice {
  private static final String LABEL = "[Feature:LoadBalancer]";

  /** These tests have a Service of type LoadBalancer, but not the label. */
  private static final List<String> UNLABELLED =
      List.of(
          "should complete a service status lifecycle",
          "should fail health check node port if there are only terminating endpoints",
          "HealthCheckNodePort correctly when ExternalTrafficPolicy changes",
          "different protocol for internal traffic on Type LoadBalancer");

  private record Skip(String words, Set<Installation> installations, String reason) {}

  private static final List<Skip> SKIPS =
      List.of(
          new Skip(
              "should handle load balancer cleanup finalizer",
              Set.of(DEFAULT, SPREAD),
              "it expects a cloud controller's finalizer, and Herald writes none"),
          new Skip(
              "switch session affinity for LoadBalancer service with Local traffic policy",
              Set.of(DEFAULT),
              "it expects answers from several nodes, and without spreading only one serves"),
          new Skip(
              "should target all nodes with endpoints",
              Set.of(DEFAULT),
              "without spreading only one node serves; the test would pass all the same,"
                  + " because it compares pages that contain the time"));

  private Choice() {}

  /**
   * Fails if a test that this class names no longer exists, for example after a Kubernetes update.
   */
  static List<Spec> from(List<Spec> all) {
    assertThat(all).as("tests with " + LABEL).anyMatch(spec -> spec.mentions(LABEL));
    var chosen =
        all.stream()
            .filter(spec -> spec.mentions(LABEL) || UNLABELLED.stream().anyMatch(spec::mentions))
            .toList();
    Stream.concat(UNLABELLED.stream(), SKIPS.stream().map(Skip::words))
        .forEach(
            words ->
                assertThat(chosen)
                    .filteredOn(spec -> spec.mentions(words))
                    .as("tests named \"%s\"", words)
                    .hasSize(1));
    return chosen;
  }

  static Optional<String> reasonToSkip(Spec spec, Installation installation) {
    return SKIPS.stream()
        .filter(skip -> spec.mentions(skip.words()) && skip.installations().contains(installation))
        .map(Skip::reason)
        .findFirst();
  }
}
