package io.herald.model.snapshot;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Interprets the values of a Service's {@link ServiceAnnotation}s for allocation and placement. */
public final class Annotations {

  private static final String DEPRECATED_DOMAIN = "metallb.universe.tf";

  /** The annotations of MetalLB that users set on a Service. */
  private static final List<ServiceAnnotation> USER_ANNOTATIONS =
      List.of(
          ServiceAnnotation.LOAD_BALANCER_IPS,
          ServiceAnnotation.ADDRESS_POOL,
          ServiceAnnotation.ALLOW_SHARED_IP);

  private Annotations() {}

  public static Optional<String> addressPool(Service service) {
    return ServiceAnnotation.ADDRESS_POOL.of(service).filter(pool -> !pool.isEmpty());
  }

  /**
   * Returns the unparsed value of {@code metallb.io/loadBalancerIPs}, or empty if that annotation
   * requests no address.
   */
  public static Optional<String> loadBalancerIps(Service service) {
    return ServiceAnnotation.LOAD_BALANCER_IPS
        .of(service)
        .filter(addresses -> !addresses.isEmpty());
  }

  public static String sharingKey(Service service) {
    return service.sharingKey();
  }

  /**
   * Returns whether the Service has the annotation {@code metallb.io/allow-shared-ip}, even with an
   * empty value.
   */
  public static boolean mentionsSharing(Service service) {
    return ServiceAnnotation.ALLOW_SHARED_IP.of(service).isPresent();
  }

  public static Optional<String> preferredNode(Service service) {
    return ServiceAnnotation.PREFERRED_NODE.of(service).filter(node -> !node.isEmpty());
  }

  public static boolean announcesForeign(Service service) {
    return "true"
        .equalsIgnoreCase(service.annotations().get(ServiceAnnotation.ANNOUNCE_FOREIGN.key()));
  }

  /**
   * Returns the unparsed value of {@code herald.io/addresses}. Returns empty if that annotation is
   * missing or blank, which means one address per IP family.
   */
  public static Optional<String> addresses(Service service) {
    return ServiceAnnotation.ADDRESSES
        .of(service)
        .map(String::strip)
        .filter(text -> !text.isEmpty());
  }

  public static Optional<String> allocatedFrom(Service service) {
    return Optional.ofNullable(service.annotations().get(ServiceAnnotation.ALLOCATED_FROM.key()));
  }

  public static boolean isDeprecated(String key) {
    return key.startsWith(DEPRECATED_DOMAIN);
  }

  /**
   * Rewrites the names of MetalLB's annotations in a message to their deprecated prefix if the
   * Service uses that prefix, so that users see the names that they wrote.
   */
  public static String asSpelled(Service service, String message) {
    Set<String> present = service.annotations().keySet();
    if (present.stream().noneMatch(key -> isDeprecated(key))) {
      return message;
    }
    boolean usesBoth =
        USER_ANNOTATIONS.stream().anyMatch(annotation -> present.contains(annotation.key()));
    String spelled = message;
    for (ServiceAnnotation annotation : USER_ANNOTATIONS) {
      boolean deprecated =
          !present.contains(annotation.key())
              && (!usesBoth || present.contains(annotation.deprecatedKey()));
      if (deprecated) {
        spelled = spelled.replace(annotation.key(), annotation.deprecatedKey());
      }
    }
    return spelled;
  }

  /**
   * Returns the field path of an annotation, with MetalLB's current or deprecated prefix, whichever
   * the Service uses.
   */
  public static String path(Service service, ServiceAnnotation annotation) {
    boolean current = service.annotations().containsKey(annotation.key());
    return "metadata.annotations." + (current ? annotation.key() : annotation.deprecatedKey());
  }

  /** Returns false if the Service has the annotation {@code herald.io/udp-sessions: "false"}. */
  public static boolean hasUdpSessions(Service service) {
    return !"false".equalsIgnoreCase(ServiceAnnotation.UDP_SESSIONS.of(service).orElse("").strip());
  }

  public static boolean wantsSpreading(Service service) {
    return "true"
        .equalsIgnoreCase(
            service.annotations().getOrDefault(ServiceAnnotation.SPREAD.key(), "").strip());
  }
}
