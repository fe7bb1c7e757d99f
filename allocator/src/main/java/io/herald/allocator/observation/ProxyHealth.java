package io.herald.allocator.observation;

import java.util.concurrent.CompletionStage;

/** Checks the kube-proxies for Services with {@code externalTrafficPolicy: Local}. */
@FunctionalInterface
public interface ProxyHealth {
  /**
   * Whether the kube-proxy that answers at this {@code healthCheckNodePort} sends the Service's
   * traffic to a ready pod on its node. It may fail if there is no response.
   */
  CompletionStage<Boolean> serves(String host, int port);

  /** Whether it serves at all hosts of a check. */
  default CompletionStage<Boolean> servesAll(LocalTraffic.ProxyCheck check) {
    return check.hosts().stream()
        .map(host -> serves(host, check.port()))
        .reduce((stage, other) -> stage.thenCombine(other, Boolean::logicalAnd))
        .orElseThrow();
  }
}
