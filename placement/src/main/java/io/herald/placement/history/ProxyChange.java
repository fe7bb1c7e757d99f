package io.herald.placement.history;

import io.herald.model.net.Hashes;
import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.ReadyPods;
import io.herald.model.snapshot.Service;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What a change of a Service means for the clients of a service proxy that has missed it. */
enum ProxyChange {
  NONE,
  /** The proxy's rules differ from the Service but still work, as after a pod was added. */
  OUTDATES_RULES,
  /** Some clients fail, as after a pod was removed or a port has changed. */
  BREAKS_RULES;

  /** A pod to which a proxy forwards, with its port for each port of the Service. */
  private record Target(IpAddress pod, List<Optional<Integer>> ports) {}

  /**
   * Compares a Service with its earlier version.
   *
   * @param node the proxy's node, or empty for the worst result of all nodes
   */
  static ProxyChange of(
      Service service, ClusterSnapshot before, ClusterSnapshot after, Optional<String> node) {
    Service old = before.services().get(service.key());
    if (old == null || (!old.equals(service) && !frontend(old).equals(frontend(service)))) {
      return BREAKS_RULES;
    }
    if (!before.endpointsOf(service.key()).equals(after.endpointsOf(service.key()))) {
      Set<Target> written = targets(service, before, node);
      Set<Target> wanted = targets(service, after, node);
      boolean work = written.isEmpty() ? wanted.isEmpty() : wanted.containsAll(written);
      return work ? OUTDATES_RULES : BREAKS_RULES;
    }
    return old.clientAffinity() == service.clientAffinity()
            && old.prefersSameNode() == service.prefersSameNode()
        ? NONE
        : OUTDATES_RULES;
  }

  static List<IpAddress> addresses(Service service) {
    return Stream.concat(service.ingress().stream(), service.externalIps().stream()).toList();
  }

  /** Returns the fields that decide which packets a proxy accepts. */
  private static List<Object> frontend(Service service) {
    return List.of(
        service.uid(),
        addresses(service),
        service.clusterIps(),
        service.exposure().ports(),
        service.exposure().sourceRanges(),
        service.localTrafficOnly());
  }

  private static Set<Target> targets(
      Service service, ClusterSnapshot snapshot, Optional<String> node) {
    Optional<Long> onlyOn = node.filter(unused -> service.localTrafficOnly()).map(Hashes::name);
    return snapshot.endpointsOf(service.key()).readyPods().stream()
        .flatMap(
            slice -> {
              List<Optional<Integer>> ports = targetPorts(service, slice);
              return slice
                  .pods()
                  .filter(pod -> onlyOn.isEmpty() || onlyOn.get() == pod.node())
                  .map(pod -> new Target(pod.address(), ports));
            })
        .collect(Collectors.toSet());
  }

  private static List<Optional<Integer>> targetPorts(Service service, ReadyPods slice) {
    return service.exposure().ports().keySet().stream().sorted().map(slice::port).toList();
  }
}
