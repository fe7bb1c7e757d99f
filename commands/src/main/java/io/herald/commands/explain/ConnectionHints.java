package io.herald.commands.explain;

import com.google.gson.JsonObject;
import io.herald.commands.access.AccessException;
import io.herald.commands.access.ClusterAccess;
import io.herald.kubernetes.watch.StoredCluster;
import io.herald.model.json.Json;
import io.herald.model.json.Records;
import io.herald.model.snapshot.Exposure;
import io.herald.placement.owners.Unannounced;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Points out the parts of a Service's spec that may keep clients from connecting: a {@code
 * targetPort} that its pods do not declare, and source ranges. Both can be intended, so they are
 * hints in {@code herald explain} and not problems.
 */
public final class ConnectionHints {

  private static final String TCP = "TCP";

  private ConnectionHints() {}

  /**
   * Lists the pods that a Service selects, and returns hints about why clients may be unable to
   * connect.
   *
   * @param accepting the TCP ports that have just accepted a connection, and so need no hint
   */
  public static List<String> read(ClusterAccess cluster, JsonObject service, Set<Long> accepting) {
    JsonObject selector = Json.child(service, "spec", "selector");
    List<JsonObject> pods = List.of();
    if (!selector.isEmpty()) {
      try {
        pods =
            cluster.list(
                "/api/v1/namespaces/" + Json.text(service, "metadata", "namespace") + "/pods",
                Map.of(
                    "labelSelector",
                    selector.keySet().stream()
                        .map(key -> key + "=" + Json.text(selector, key))
                        .collect(Collectors.joining(","))));
      } catch (AccessException e) {
        // Continue without the pods if they cannot be listed. The hint about source ranges does not
        // need them.
      }
    }
    return of(service, pods, accepting);
  }

  static List<String> of(JsonObject service, List<JsonObject> pods, Set<Long> accepting) {
    List<String> hints = new ArrayList<>();
    List<JsonObject> ports = pods.isEmpty() ? List.of() : Json.objects(service, "spec", "ports");
    Set<DeclaredPort> declared =
        pods.stream().flatMap(ConnectionHints::declared).collect(Collectors.toSet());
    Set<DeclaredPort> probed =
        pods.stream()
            .flatMap(ConnectionHints::containers)
            .flatMap(ConnectionHints::probed)
            .collect(Collectors.toSet());
    for (int i = 0; i < ports.size(); i++) {
      JsonObject port = ports.get(i);
      // A container's probe shows that its own port is open, and says nothing about the others.
      if (!(protocol(port).equals(TCP) && accepting.contains((long) Json.number(port, "port")))
          && !probed.contains(new DeclaredPort(protocol(port), target(port), ""))) {
        ofPort(port, "spec.ports[" + i + "].targetPort", declared).ifPresent(hints::add);
      }
    }
    Exposure exposure = StoredCluster.service(service).exposure();
    if (exposure.restricted()) {
      hints.add(
          "Only clients in %s can connect. If yours times out, add its address to spec.loadBalancerSourceRanges."
              .formatted(Unannounced.names(Records.texts(exposure.sourceRanges()))));
    }
    return hints;
  }

  /** A port of a container. The name may be empty. */
  private record DeclaredPort(String protocol, String number, String name) {
    boolean has(String numberOrName) {
      return numberOrName.equals(number) || numberOrName.equals(name);
    }
  }

  private static Optional<String> ofPort(JsonObject port, String field, Set<DeclaredPort> all) {
    String target = target(port);
    List<DeclaredPort> declared =
        all.stream().filter(other -> other.protocol().equals(protocol(port))).toList();
    boolean onlyOtherProtocol =
        all.stream().anyMatch(other -> other.has(target))
            && declared.stream().noneMatch(other -> other.has(target));
    if (onlyOtherProtocol) {
      return Optional.of(
          "Port %s uses %s, but the pods declare port %s only for another protocol. If clients get no answer, correct %s."
              .formatted(
                  Json.text(port, "port"),
                  protocol(port),
                  target,
                  field.replace("targetPort", "protocol")));
    }
    // Give no hint if the pods declare the target port. Pods need not declare any ports, so if they
    // have none of this protocol, give a hint only if targetPort differs from port.
    if (declared.isEmpty()
        ? target.equals(Json.text(port, "port"))
        : declared.stream().anyMatch(other -> other.has(target))) {
      return Optional.empty();
    }
    List<String> numbers = declared.stream().map(DeclaredPort::number).sorted().distinct().toList();
    return Optional.of(
        "Port %s leads to the pods' port %s, %s. If connections are refused, correct %s."
            .formatted(
                Json.text(port, "port"),
                target,
                numbers.isEmpty()
                    ? "which they do not declare"
                    : "but they declare only " + Unannounced.names(numbers),
                field));
  }

  private static String target(JsonObject port) {
    return Json.has(port, "targetPort") ? Json.text(port, "targetPort") : Json.text(port, "port");
  }

  private static Stream<JsonObject> containers(JsonObject pod) {
    return Stream.of("containers", "initContainers")
        .flatMap(list -> Json.objects(pod, "spec", list).stream());
  }

  private static Stream<DeclaredPort> declared(JsonObject pod) {
    return containers(pod)
        .flatMap(container -> Json.objects(container, "ports").stream())
        .map(
            port ->
                new DeclaredPort(
                    protocol(port), Json.text(port, "containerPort"), Json.text(port, "name")));
  }

  private static Stream<DeclaredPort> probed(JsonObject container) {
    return Stream.of("readinessProbe", "livenessProbe", "startupProbe")
        .flatMap(
            probe ->
                Stream.of("httpGet", "tcpSocket", "grpc")
                    .map(action -> Json.number(container, probe, action, "port")))
        .filter(number -> number > 0)
        .map(number -> new DeclaredPort(TCP, number.toString(), ""));
  }

  private static String protocol(JsonObject port) {
    return Json.has(port, "protocol") ? Json.text(port, "protocol") : TCP;
  }
}
