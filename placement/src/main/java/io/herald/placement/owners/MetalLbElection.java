package io.herald.placement.owners;

import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceCondition;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the node from which MetalLB announced a Service, so that a migration moves no address.
 * MetalLB's ServiceL2Statuses cannot tell: they belong to its speakers' pods, so Kubernetes deletes
 * them before Herald starts. But its election depends only on the nodes' names and the Service's
 * first address, so Herald repeats it where no event names the node.
 */
public final class MetalLbElection {

  private MetalLbElection() {}

  /** Returns whether a Service has an address that Herald has never tried to announce. */
  public static boolean appliesTo(Service service) {
    return service.loadBalancer()
        && !service.ingress().isEmpty()
        && !service.conditions().containsKey(ServiceCondition.ANNOUNCED);
  }

  /** Returns the node that MetalLB 0.13 or later elects among the given ones. */
  static Optional<String> winner(Service service, Stream<String> nodes) {
    String suffix = "#" + service.ingress().get(0);
    return nodes.min(Comparator.comparing(node -> sha256(node + suffix), Arrays::compareUnsigned));
  }

  private static byte[] sha256(String text) {
    try {
      return MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java runtime has SHA-256", e);
    }
  }
}
