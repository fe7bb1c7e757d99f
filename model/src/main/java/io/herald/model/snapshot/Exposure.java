package io.herald.model.snapshot;

import io.herald.model.net.Cidr;
import io.herald.model.net.Hashes;
import java.util.List;
import java.util.Map;

/**
 * The ports, the allowed client networks and the pod selector of a {@code LoadBalancer} Service, in
 * the compact form that is kept for placement and the nodes' nftables rules.
 *
 * @param ports the Service's first {@link #MAX_PORTS} ports, by the {@linkplain Hashes#name hash}
 *     of each port's name
 * @param restricted whether the Service has {@code loadBalancerSourceRanges}
 * @param sourceRanges the first {@link #MAX_RANGES} of those ranges
 * @param selector a hash of the pod selector, which shows when the selector changes
 */
public record Exposure(
    Map<Long, ServicePort> ports, boolean restricted, List<Cidr> sourceRanges, long selector) {
  public static final int MAX_PORTS = 32;
  public static final int MAX_RANGES = 32;
  public static final Exposure NONE = new Exposure(Map.of(), false, List.of());

  public Exposure {
    ports = Map.copyOf(ports);
    sourceRanges = List.copyOf(sourceRanges);
  }

  /** Creates the exposure of a Service without a selector. */
  public Exposure(Map<Long, ServicePort> ports, boolean restricted, List<Cidr> sourceRanges) {
    this(ports, restricted, sourceRanges, 0);
  }
}
