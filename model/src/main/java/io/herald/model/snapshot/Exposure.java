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
 * @param probed whether probes may reach the Service's pods, which {@code herald.io/probe: "false"}
 *     forbids
 */
public record Exposure(
    Map<Long, ServicePort> ports,
    boolean restricted,
    List<Cidr> sourceRanges,
    long selector,
    boolean probed) {
  public static final int MAX_PORTS = 32;
  public static final int MAX_RANGES = 32;
  public static final Exposure NONE = new Exposure(Map.of(), false, List.of());

  public Exposure {
    ports = Map.copyOf(ports);
    sourceRanges = List.copyOf(sourceRanges);
  }

  /** Creates the exposure of a Service that may be probed. */
  public Exposure(
      Map<Long, ServicePort> ports, boolean restricted, List<Cidr> sourceRanges, long selector) {
    this(ports, restricted, sourceRanges, selector, true);
  }

  /** Creates the exposure of a Service that has no selector and may be probed. */
  public Exposure(Map<Long, ServicePort> ports, boolean restricted, List<Cidr> sourceRanges) {
    this(ports, restricted, sourceRanges, 0);
  }

  public Exposure withoutProbes() {
    return new Exposure(ports, restricted, sourceRanges, selector, false);
  }
}
