package io.herald.allocator.allocation;

import io.herald.model.snapshot.Service;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The annotations of a Service that Herald reads. MetalLB's may have the prefix {@code metallb.io/}
 * or the deprecated {@code metallb.universe.tf/}; the former wins when present, even when empty.
 */
public final class Annotations {

  public static final String PREFIX = "metallb.io/";

  public static final String DEPRECATED_PREFIX = "metallb.universe.tf/";

  /** The annotation in which the allocator records the pool of a Service's addresses. */
  public static final String ALLOCATED_FROM = PREFIX + "ip-allocated-from-pool";

  /**
   * The annotation that names the node that should announce the Service's addresses, unless other
   * nodes are better suited.
   */
  public static final String PREFERRED_NODE = "herald.io/preferred-node";

  /**
   * The annotation that asks Herald to announce addresses that it did not allocate: those in {@code
   * spec.externalIPs}, and those from the controller of another load-balancer class.
   */
  public static final String ANNOUNCE_FOREIGN = "herald.io/announce-foreign";

  /**
   * The annotation with the number of addresses that a Service requests for each IP family. Herald
   * tries to announce each of them from a different node.
   */
  public static final String ADDRESSES = "herald.io/addresses";

  /** The annotation that asks Herald to spread connections over all nodes that can serve them. */
  public static final String SPREAD = "herald.io/spread";

  /**
   * The annotation that asks for a virtual MAC address, which moves between nodes with the
   * Service's address.
   */
  public static final String VIRTUAL_MAC = "herald.io/virtual-mac";

  static final String LOAD_BALANCER_IPS = "loadBalancerIPs";
  static final String ADDRESS_POOL = "address-pool";
  static final String ALLOW_SHARED_IP = "allow-shared-ip";
  private static final String DEPRECATED_DOMAIN = "metallb.universe.tf";

  /** The names, without a prefix, of the MetalLB annotations that users set on a Service. */
  private static final List<String> USER_ANNOTATIONS =
      List.of(LOAD_BALANCER_IPS, ADDRESS_POOL, ALLOW_SHARED_IP);

  private Annotations() {}

  public static Optional<String> addressPool(Service service) {
    return value(service, ADDRESS_POOL).filter(pool -> !pool.isEmpty());
  }

  /**
   * Returns the unparsed value of {@code metallb.io/loadBalancerIPs}, or empty if that annotation
   * requests no address.
   */
  public static Optional<String> loadBalancerIps(Service service) {
    return value(service, LOAD_BALANCER_IPS).filter(addresses -> !addresses.isEmpty());
  }

  public static String sharingKey(Service service) {
    return service.sharingKey();
  }

  /**
   * Returns whether the Service has the annotation {@code metallb.io/allow-shared-ip}, even with an
   * empty value.
   */
  public static boolean mentionsSharing(Service service) {
    return value(service, ALLOW_SHARED_IP).isPresent();
  }

  public static Optional<String> preferredNode(Service service) {
    return Optional.ofNullable(service.annotations().get(PREFERRED_NODE))
        .filter(node -> !node.isEmpty());
  }

  public static boolean announcesForeign(Service service) {
    return "true".equalsIgnoreCase(service.annotations().get(ANNOUNCE_FOREIGN));
  }

  /**
   * Returns the unparsed value of {@code herald.io/addresses}. Returns empty if that annotation is
   * missing or blank, which means one address per IP family.
   */
  public static Optional<String> addresses(Service service) {
    return Optional.ofNullable(service.annotations().get(ADDRESSES))
        .map(String::strip)
        .filter(text -> !text.isEmpty());
  }

  public static Optional<String> allocatedFrom(Service service) {
    return Optional.ofNullable(service.annotations().get(ALLOCATED_FROM));
  }

  public static boolean isDeprecated(String key) {
    return key.startsWith(DEPRECATED_DOMAIN);
  }

  /** Rewrites the annotation names in a message to the prefix that the Service uses. */
  public static String asSpelled(Service service, String message) {
    Set<String> present = service.annotations().keySet();
    if (present.stream().noneMatch(key -> key.startsWith(DEPRECATED_PREFIX))) {
      return message;
    }
    boolean usesBoth =
        USER_ANNOTATIONS.stream().anyMatch(suffix -> present.contains(PREFIX + suffix));
    String spelled = message;
    for (String suffix : USER_ANNOTATIONS) {
      boolean deprecated =
          !present.contains(PREFIX + suffix)
              && (!usesBoth || present.contains(DEPRECATED_PREFIX + suffix));
      if (deprecated) {
        spelled = spelled.replace(PREFIX + suffix, DEPRECATED_PREFIX + suffix);
      }
    }
    return spelled;
  }

  /** Returns the field path of an annotation, with the prefix that the Service uses. */
  static String path(Service service, String suffix) {
    boolean current = service.annotations().containsKey(PREFIX + suffix);
    return "metadata.annotations." + (current ? PREFIX : DEPRECATED_PREFIX) + suffix;
  }

  /** Returns whether a Service asks for its connections to be spread over the nodes. */
  public static boolean wantsSpreading(Service service) {
    return "true".equalsIgnoreCase(service.annotations().getOrDefault(SPREAD, "").strip());
  }

  private static Optional<String> value(Service service, String suffix) {
    String value = service.annotations().get(PREFIX + suffix);
    return Optional.ofNullable(
        value != null ? value : service.annotations().get(DEPRECATED_PREFIX + suffix));
  }
}
