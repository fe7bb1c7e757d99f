package io.herald.allocator;

import io.herald.model.config.ConfigurationProblem;
import io.herald.model.net.IpAddress;
import io.herald.model.routing.RoutedAddress;
import io.herald.model.snapshot.ServiceKey;
import io.herald.placement.owners.PlacementResult;
import io.herald.placement.owners.Unannounced;
import io.herald.placement.owners.Unannounced.Cause;
import io.herald.placement.routes.RoutingResult;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Combines the reasons why a Service or an address is not announced on layer 2 and over BGP. It
 * counts as announced if either protocol announces it. If neither does, users see the reason from
 * layer 2, or the one from BGP if no L2Advertisement matches.
 */
public final class UnannouncedReasons {
  private UnannouncedReasons() {}

  /** Returns the reason for each Service that is announced neither on layer 2 nor over BGP. */
  public static Map<ServiceKey, Unannounced> ofServices(
      Map<ServiceKey, Unannounced> layer2, RoutingResult bgp) {
    Set<ServiceKey> routed = layer2.isEmpty() ? Set.of() : bgp.services();
    Map<ServiceKey, Unannounced> reasons = new HashMap<>();
    layer2.forEach(
        (service, why) -> {
          if (!routed.contains(service)) {
            reasons.put(service, choose(why, bgp.unannounced().getOrDefault(service, why)));
          }
        });
    return reasons;
  }

  /**
   * Adds a hint about the first invalid configuration object to each reason that says that no
   * advertisement or BGP peer matches a Service. The invalid object may be the one that would have
   * matched.
   */
  public static Map<ServiceKey, Unannounced> withInvalidObject(
      Map<ServiceKey, Unannounced> reasons, List<ConfigurationProblem> problems) {
    Map<ServiceKey, Unannounced> all = new HashMap<>(reasons);
    problems.stream()
        .filter(ConfigurationProblem::isInvalidating)
        .findFirst()
        .ifPresent(
            error ->
                all.replaceAll(
                    (service, why) ->
                        Set.of(Cause.NO_MATCHING_ADVERTISEMENT, Cause.NO_PEER).contains(why.cause())
                            ? new Unannounced(
                                why.cause(),
                                "%s, and %s is invalid (%s)"
                                    .formatted(why.message(), error.object(), error.description()))
                            : why));
    return all;
  }

  /** Returns the reason for each address that is announced neither on layer 2 nor over BGP. */
  static Map<IpAddress, Unannounced> ofAddresses(PlacementResult layer2, RoutingResult bgp) {
    if (layer2.unannounced().isEmpty()) {
      return Map.of();
    }
    Set<IpAddress> routed =
        bgp.addresses().stream()
            .filter(route -> !isUnserved(bgp.unannounced().get(route.service())))
            .map(RoutedAddress::address)
            .collect(Collectors.toSet());
    Map<IpAddress, Unannounced> reasons = new HashMap<>();
    layer2
        .unannounced()
        .forEach(
            (address, why) -> {
              if (!routed.contains(address)) {
                Unannounced other =
                    layer2.plan().assignment(address).stream()
                        .flatMap(assignment -> assignment.services().stream())
                        .filter(bgp.unannounced()::containsKey)
                        .map(bgp.unannounced()::get)
                        .findFirst()
                        .orElse(why);
                reasons.put(address, choose(why, other));
              }
            });
    return reasons;
  }

  private static boolean isUnserved(@Nullable Unannounced why) {
    return why != null
        && (why.cause() == Cause.NODE_CHECK_FAILED || why.cause() == Cause.NO_SESSION);
  }

  private static Unannounced choose(Unannounced layer2, Unannounced bgp) {
    return layer2.cause() == Cause.NO_MATCHING_ADVERTISEMENT ? bgp : layer2;
  }
}
