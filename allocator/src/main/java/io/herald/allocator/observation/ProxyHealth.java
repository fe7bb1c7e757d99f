package io.herald.allocator.observation;

import io.herald.placement.history.LocalTraffic;
import java.util.concurrent.CompletionStage;

/**
 * Asks a node's kube-proxy whether it has a local pod for a Service with {@code
 * externalTrafficPolicy: Local}.
 */
@FunctionalInterface
public interface ProxyHealth {
  /**
   * Asks the kube-proxy at this host and {@code healthCheckNodePort} whether it sends the Service's
   * traffic to a ready pod on its node. The returned stage may fail if there is no response.
   */
  CompletionStage<Boolean> serves(String host, int port);

  /**
   * Asks a node's kube-proxy at each of the check's addresses, one for each IP family. The result
   * is true if all answers report a ready pod on the node.
   */
  default CompletionStage<Boolean> servesAll(LocalTraffic.ProxyCheck check) {
    return check.hosts().stream()
        .map(host -> serves(host, check.port()))
        .reduce((stage, other) -> stage.thenCombine(other, Boolean::logicalAnd))
        .orElseThrow();
  }
}
