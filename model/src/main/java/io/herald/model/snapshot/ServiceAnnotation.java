package io.herald.model.snapshot;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The annotations of a Service that Herald reads or writes. The watch keeps the values of exactly
 * these, and a test checks that docs/services.md names each of them.
 */
public enum ServiceAnnotation {
  /**
   * Names the node that should announce the Service's addresses, unless other nodes are better
   * suited.
   */
  PREFERRED_NODE("herald.io/preferred-node"),
  /**
   * Gives the number of addresses for each IP family. Herald tries to announce each from a
   * different node.
   */
  ADDRESSES("herald.io/addresses"),
  /** Asks Herald to spread connections over all nodes that can serve them. */
  SPREAD("herald.io/spread"),
  /** Asks for a virtual MAC address, which moves between nodes with the Service's address. */
  VIRTUAL_MAC("herald.io/virtual-mac"),
  /**
   * Asks for continuous probes of the Service if the value is "true", and exempts it from every
   * probe that reaches its pods if the value is "false".
   */
  PROBE("herald.io/probe"),
  /**
   * Says that the Service's UDP flows are single requests and no sessions, if the value is "false".
   * They may then reach another pod without proof of a failure.
   */
  UDP_SESSIONS("herald.io/udp-sessions"),
  /**
   * Asks Herald to announce addresses that it did not allocate: those in {@code spec.externalIPs},
   * and those from the controller of another load-balancer class. It applies to Services of every
   * type.
   */
  ANNOUNCE_FOREIGN("herald.io/announce-foreign"),
  ADDRESS_POOL("metallb.io/address-pool"),
  LOAD_BALANCER_IPS("metallb.io/loadBalancerIPs"),
  ALLOW_SHARED_IP("metallb.io/allow-shared-ip"),
  /** Records the pool of the Service's addresses. The allocator writes it. */
  ALLOCATED_FROM("metallb.io/ip-allocated-from-pool"),
  /**
   * Records the addresses that the Service has or last had; see {@link LastAddresses}. The prefix
   * is not {@code herald.io}, which is for the annotations that users write.
   */
  LAST_ADDRESSES("allocator.herald.io/last-addresses");

  private static final String METALLB_PREFIX = "metallb.io/";
  private static final String DEPRECATED_PREFIX = "metallb.universe.tf/";

  private final String key;
  private final String deprecatedKey;

  ServiceAnnotation(String key) {
    this.key = key;
    deprecatedKey = key.replace(METALLB_PREFIX, DEPRECATED_PREFIX);
  }

  /** Returns the names of all annotations, including those with MetalLB's deprecated prefix. */
  public static List<String> allKeys() {
    return Stream.of(values()).flatMap(annotation -> annotation.keys().stream()).toList();
  }

  public String key() {
    return key;
  }

  /**
   * Returns the name with MetalLB's deprecated prefix, or {@link #key} for Herald's own
   * annotations.
   */
  public String deprecatedKey() {
    return deprecatedKey;
  }

  /**
   * Returns the current name of this annotation, followed by its name with MetalLB's deprecated
   * prefix if it has one.
   */
  public List<String> keys() {
    return key.equals(deprecatedKey) ? List.of(key) : List.of(key, deprecatedKey);
  }

  /**
   * Returns the annotation's value on a Service. The current name takes precedence over the one
   * with MetalLB's deprecated prefix, even if its value is empty.
   */
  public Optional<String> of(Service service) {
    String value = service.annotations().get(key);
    return Optional.ofNullable(value != null ? value : service.annotations().get(deprecatedKey));
  }

  @Override
  public String toString() {
    return key;
  }
}
