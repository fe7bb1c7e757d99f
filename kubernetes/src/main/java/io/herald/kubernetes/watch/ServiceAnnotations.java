package io.herald.kubernetes.watch;

import io.herald.kubernetes.configuration.Spelling;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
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

  /**
   * Returns a few of the annotations that have no effect, each with the one that was probably
   * meant.
   */
  static Map<String, String> misspelt(Set<String> names) {
    return names.stream()
        .filter(name -> !ALL.contains(name))
        .sorted()
        .flatMap(name -> meant(name).map(known -> Map.entry(name, known)).stream())
        .limit(3)
        .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));
  }

  /** Returns the Herald or MetalLB annotation that {@code name} probably misspells. */
  public static Optional<String> meant(String name) {
    if (name.matches("(herald\\.io|metallb\\.io|metallb\\.universe\\.tf)/.*")) {
      return Optional.of(Spelling.nearest(name, ALL));
    }
    String withPrefix = name.contains("/") ? name : "metallb.io/" + name;
    return ALL.stream()
        .filter(known -> Spelling.isNearly(withPrefix, known))
        .min(String::compareTo);
  }
}
