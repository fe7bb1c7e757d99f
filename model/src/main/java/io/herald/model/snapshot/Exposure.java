package io.herald.model.snapshot;

import io.herald.model.net.Cidr;
import java.util.List;
import java.util.Map;

/**
 * How a {@code LoadBalancer} Service is exposed to clients.
 *
 * @param ports its first {@link #MAX_PORTS} ports, by the {@link Hashes#name} of their names
 * @param restricted whether it has source ranges
 * @param sourceRanges the first {@link #MAX_RANGES} of them
 */
public record Exposure(Map<Long, ServicePort> ports, boolean restricted, List<Cidr> sourceRanges) {
  public static final int MAX_PORTS = 32;
  public static final int MAX_RANGES = 32;
  public static final Exposure NONE = new Exposure(Map.of(), false, List.of());

  public Exposure {
    ports = Map.copyOf(ports);
    sourceRanges = List.copyOf(sourceRanges);
  }
}
