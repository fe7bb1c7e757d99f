package io.herald.commands.check;

import com.google.gson.JsonObject;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.json.Json;
import io.herald.model.net.IpFamily;
import io.herald.model.snapshot.Annotations;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Exposure;
import io.herald.model.snapshot.ReadyPods;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServicePort;
import io.herald.model.spread.Ports;
import io.herald.placement.noderules.NodeRulesAddressTable;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Warns about Herald's limits that a single Service exceeds, such as the number of its ports or
 * source ranges.
 */
final class ServiceLimits {

  private static final String PORTS = "spec.ports";
  private static final String SPLIT = "divide the ports among several Services";
  private static final String RANGES = "service.beta.kubernetes.io/load-balancer-source-ranges";
  private static final String NOT_WITHDRAWN =
      ", so Herald cannot withdraw the Service's pods when their node dies";

  private final Service service;
  private final JsonObject object;
  private final ClusterSnapshot snapshot;
  private final List<ConfigurationProblem> problems = new ArrayList<>();

  private ServiceLimits(Service service, JsonObject object, ClusterSnapshot snapshot) {
    this.service = service;
    this.object = object;
    this.snapshot = snapshot;
  }

  /**
   * Returns the warnings for one Service.
   *
   * @param object the Service's complete JSON. It is needed because {@code service} was parsed
   *     without the ports and source ranges that exceed a limit.
   */
  static List<ConfigurationProblem> of(
      Service service, JsonObject object, ClusterSnapshot snapshot) {
    ServiceLimits limits = new ServiceLimits(service, object, snapshot);
    limits.ports();
    limits.sourceRanges();
    // Check the handling of pods on dead nodes only for externalTrafficPolicy Cluster. With Local,
    // no node forwards connections to the pods of another node.
    if (!service.localTrafficOnly()) {
      limits.deadPodSkipping();
      limits.withdrawal();
    }
    return limits.problems;
  }

  /**
   * Returns the number of a Service's ready pods in one IP family, multiplied by the number of its
   * ports. This product is limited for each Service, because it determines the size of Herald's
   * nftables rules on the nodes.
   */
  static int podPorts(Service service, IpFamily family, ClusterSnapshot snapshot) {
    return service.exposure().ports().size()
        * snapshot.endpointsOf(service.key()).readyPods().stream()
            .filter(slice -> slice.family() == family)
            .mapToInt(ReadyPods::size)
            .sum();
  }

  private int portCount() {
    return Json.objects(object, "spec", "ports").size();
  }

  private void ports() {
    if (portCount() > ServicePort.MAX_PORTS) {
      warn(
          PORTS,
          "has more than %d ports, so the address can be neither shared nor spread"
              .formatted(ServicePort.MAX_PORTS),
          SPLIT);
    } else if (Annotations.wantsSpreading(service)
        && !service.ports().stream().allMatch(Ports::isTcpOrUdp)) {
      warn(
          PORTS,
          "has an SCTP port, and only TCP and UDP are spread",
          "move that port to a Service that is not spread");
    }
  }

  private void sourceRanges() {
    int inField = Json.texts(object, "spec", "loadBalancerSourceRanges").size();
    int ranges =
        inField > 0
            ? inField
            : Json.text(object, "metadata", "annotations", RANGES).split(",", -1).length;
    if (ranges > Exposure.MAX_RANGES) {
      warn(
          inField > 0 ? "spec.loadBalancerSourceRanges" : "metadata.annotations." + RANGES,
          "has %d ranges, and the node rules answer ping only from the first %d"
              .formatted(ranges, Exposure.MAX_RANGES),
          "merge some ranges, or put those first that need ping");
    }
  }

  private void deadPodSkipping() {
    if (Stream.of(IpFamily.values())
        .anyMatch(
            family ->
                podPorts(service, family, snapshot) > NodeRulesAddressTable.MAX_PER_SERVICE)) {
      warn(
          PORTS,
          "the number of ready pods times the number of ports exceeds %d, so the node rules do not skip pods on dead nodes"
              .formatted(NodeRulesAddressTable.MAX_PER_SERVICE),
          SPLIT + ", or run fewer pods");
    } else if (portCount() > Exposure.MAX_PORTS) {
      warn(
          PORTS,
          "has %d ports, and the node rules skip pods on dead nodes only for the first %d"
              .formatted(portCount(), Exposure.MAX_PORTS),
          SPLIT);
    }
  }

  private void withdrawal() {
    JsonObject spec = Json.child(object, "spec");
    if (Json.text(spec, "publishNotReadyAddresses").equals("true")) {
      warn(
          "spec.publishNotReadyAddresses",
          "is true" + NOT_WITHDRAWN,
          "remove it, unless clients must reach pods that are not ready");
    } else if (Json.child(spec, "selector").isEmpty()
        && !snapshot.endpointsOf(service.key()).readyPods().isEmpty()) {
      warn(
          "spec.selector",
          "is missing" + NOT_WITHDRAWN,
          "add a selector if the endpoints are pods");
    }
  }

  private void warn(String field, String message, String fix) {
    problems.add(ConfigurationProblem.warning(service.ref(), field, message, fix));
  }
}
