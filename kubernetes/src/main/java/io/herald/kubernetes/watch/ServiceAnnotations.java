package io.herald.kubernetes.watch;

import java.util.List;
import java.util.stream.Stream;

/** The annotations of a Service that have an effect. A speaker drops all others as it reads. */
public final class ServiceAnnotations {

  /** The allocator sets this annotation, which remains when the Service changes its type. */
  static final String ALLOCATED_FROM = "ip-allocated-from-pool";

  static final String ALLOW_SHARED_IP = "allow-shared-ip";

  /** Requests announcements for addresses that Herald did not allocate, on any type of Service. */
  static final String ANNOUNCE_FOREIGN = "herald.io/announce-foreign";

  static final String SPREAD = "herald.io/spread";

  /** Their full names. MetalLB's have two prefixes. */
  public static final List<String> ALL =
      Stream.concat(
              Stream.of(
                  "herald.io/preferred-node",
                  "herald.io/addresses",
                  SPREAD,
                  "herald.io/virtual-mac",
                  ANNOUNCE_FOREIGN),
              Stream.of("address-pool", "loadBalancerIPs", ALLOW_SHARED_IP, ALLOCATED_FROM)
                  .flatMap(name -> Stream.of("metallb.io/" + name, "metallb.universe.tf/" + name)))
          .toList();

  private ServiceAnnotations() {}
}
