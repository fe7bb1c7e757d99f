package io.herald.commands;

import io.herald.actors.config.ConfigurationProblem;
import io.herald.actors.meta.ObjectRef;
import io.herald.actors.net.IpAddress;
import io.herald.actors.snapshot.ClusterSnapshot;
import io.herald.actors.snapshot.Service;
import io.herald.allocator.allocation.Annotations;
import io.herald.commands.preview.AllocatorDecisions;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Finds mistakes in the annotations that keep an address from being spread. Pure. */
final class SpreadChecks {

  private SpreadChecks() {}

  /** Warns about values other than true and false. */
  static List<ConfigurationProblem> ofValues(ClusterSnapshot snapshot) {
    return services(snapshot).stream()
        .filter(service -> !isWanted(service) && !value(service).equalsIgnoreCase("false"))
        .map(
            service ->
                warning(
                    service,
                    "is \"" + value(service) + "\", so the Service is not spread",
                    "write \"true\" or \"false\""))
        .toList();
  }

  /** Warns about each Service that asks for spreading, and shares with one that does not. */
  static List<ConfigurationProblem> ofSharing(AllocatorDecisions decisions) {
    Collection<Service> services = services(decisions.facts().snapshot());
    Map<IpAddress, Service> unwilling = new HashMap<>();
    for (Service service : services) {
      if (!isWanted(service)) {
        decisions.held(service.key()).forEach(address -> unwilling.putIfAbsent(address, service));
      }
    }
    List<ConfigurationProblem> problems = new ArrayList<>();
    for (Service service : services) {
      if (isWanted(service)) {
        decisions.held(service.key()).stream()
            .flatMap(
                address ->
                    Optional.ofNullable(unwilling.get(address))
                        .map(other -> shared(service, address, other))
                        .stream())
            .findFirst()
            .ifPresent(problems::add);
      }
    }
    return problems;
  }

  private static ConfigurationProblem shared(Service service, IpAddress address, Service other) {
    return warning(
        service,
        "has no effect, because %s shares %s and does not ask for spreading"
            .formatted(other.key(), address),
        "set %s: \"true\" on every Service of this address".formatted(Annotations.SPREAD));
  }

  private static Collection<Service> services(ClusterSnapshot snapshot) {
    return new TreeMap<>(snapshot.services()).values();
  }

  private static boolean isWanted(Service service) {
    return value(service).equalsIgnoreCase("true");
  }

  private static String value(Service service) {
    return service.annotations().getOrDefault(Annotations.SPREAD, "false").strip();
  }

  private static ConfigurationProblem warning(Service service, String message, String fix) {
    return ConfigurationProblem.warning(
        new ObjectRef("v1", "Service", service.key().namespace(), service.key().name(), ""),
        "metadata.annotations." + Annotations.SPREAD,
        message,
        fix);
  }
}
