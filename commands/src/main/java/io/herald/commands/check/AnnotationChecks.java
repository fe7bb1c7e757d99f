package io.herald.commands.check;

import io.herald.commands.preview.AllocatorDecisions;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.Annotations;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceAnnotation;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Finds mistakes in the Service annotations whose value is "true" or "false". */
final class AnnotationChecks {

  private AnnotationChecks() {}

  /** Warns about each such annotation that has another value. */
  static List<ConfigurationProblem> ofValues(ClusterSnapshot snapshot) {
    List<ConfigurationProblem> problems = new ArrayList<>();
    for (Service service : services(snapshot)) {
      checkFlag(service, ServiceAnnotation.SPREAD.key(), "is not spread").ifPresent(problems::add);
      checkFlag(service, ServiceAnnotation.VIRTUAL_MAC.key(), "gets no virtual MAC address")
          .ifPresent(problems::add);
      checkFlag(service, ServiceAnnotation.PROBE.key(), "is probed as if it had no such annotation")
          .ifPresent(problems::add);
      checkFlag(service, ServiceAnnotation.UDP_SESSIONS.key(), "still has UDP sessions")
          .ifPresent(problems::add);
    }
    return problems;
  }

  private static Optional<ConfigurationProblem> checkFlag(
      Service service, String annotation, String effect) {
    return Optional.of(service.annotations().getOrDefault(annotation, "false").strip())
        .filter(value -> !value.equalsIgnoreCase("true") && !value.equalsIgnoreCase("false"))
        .map(
            value ->
                warning(
                    service,
                    annotation,
                    "is \"" + value + "\", so the Service " + effect,
                    "write \"true\" or \"false\""));
  }

  /**
   * Warns about each Service that asks for spreading, but shares its address with a Service that
   * does not. An address is spread only if all its Services ask for it.
   */
  static List<ConfigurationProblem> ofSharing(AllocatorDecisions decisions) {
    Collection<Service> services = services(decisions.facts().snapshot());
    Map<IpAddress, Service> unwilling = new HashMap<>();
    for (Service service : services) {
      if (!Annotations.wantsSpreading(service)) {
        decisions
            .allocated(service.key())
            .forEach(address -> unwilling.putIfAbsent(address, service));
      }
    }
    List<ConfigurationProblem> problems = new ArrayList<>();
    for (Service service : services) {
      if (Annotations.wantsSpreading(service)) {
        decisions.allocated(service.key()).stream()
            .flatMap(
                address ->
                    Stream.ofNullable(unwilling.get(address))
                        .map(other -> shared(service, address, other)))
            .findFirst()
            .ifPresent(problems::add);
      }
    }
    return problems;
  }

  private static ConfigurationProblem shared(Service service, IpAddress address, Service other) {
    return warning(
        service,
        ServiceAnnotation.SPREAD.key(),
        "has no effect, because %s shares %s and does not ask for spreading"
            .formatted(other.key(), address),
        "set %s: \"true\" on every Service of this address"
            .formatted(ServiceAnnotation.SPREAD.key()));
  }

  private static Collection<Service> services(ClusterSnapshot snapshot) {
    return new TreeMap<>(snapshot.services()).values();
  }

  private static ConfigurationProblem warning(
      Service service, String annotation, String message, String fix) {
    return ConfigurationProblem.warning(
        service.ref(), "metadata.annotations." + annotation, message, fix);
  }
}
