package io.herald.actors.serialization;

import io.herald.actors.serialization.proto.Check;
import io.herald.actors.serialization.proto.Family;
import io.herald.actors.serialization.proto.ServedElsewhere;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.plan.ProbeTarget;
import io.herald.model.plan.ProbeTarget.Role;
import io.herald.model.report.CheckReport;
import io.herald.model.report.CheckReport.KubeProxy;
import io.herald.model.report.CheckReport.Result;
import io.herald.model.report.CiliumAgent;
import io.herald.model.report.DataPlane;
import io.herald.model.report.SilentPath;
import io.herald.model.report.UnansweredPort;
import io.herald.model.snapshot.NodeFailure;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Converts the targets and results of the nodes' health checks to Protocol Buffers and back. A
 * check or an IP family that only a later release knows is skipped, so that the rest of a speaker's
 * report can still be read.
 */
final class CheckMapping {

  private static final Map<IpFamily, Family> FAMILIES =
      Map.of(IpFamily.IPV4, Family.FAMILY_IPV4, IpFamily.IPV6, Family.FAMILY_IPV6);

  /**
   * The results of the forwarding check, each at the index that is its number in the enum {@code
   * CheckReport.Result} of messages.proto.
   */
  private static final List<Result> RESULTS =
      List.of(Result.NOT_RUN, Result.PENDING, Result.UNKNOWN, Result.WORKS, Result.BROKEN);

  private static final List<KubeProxy> KUBE_PROXY_STATES =
      List.of(KubeProxy.UNKNOWN, KubeProxy.HEALTHY, KubeProxy.DOWN, KubeProxy.ABSENT);

  private static final List<DataPlane> DATA_PLANES =
      List.of(
          DataPlane.KUBE_PROXY,
          DataPlane.CALICO_EBPF,
          DataPlane.CILIUM,
          DataPlane.CILIUM_AND_KUBE_PROXY);

  private static final List<CiliumAgent> CILIUM_AGENTS =
      List.of(CiliumAgent.UNKNOWN, CiliumAgent.HEALTHY, CiliumAgent.DOWN, CiliumAgent.STARTING);

  private CheckMapping() {}

  static io.herald.actors.serialization.proto.ProbeTarget toProto(ProbeTarget target) {
    return io.herald.actors.serialization.proto.ProbeTarget.newBuilder()
        .setAddress(ProtoMapping.toProto(target.address()))
        .setPort(target.port())
        .addAllNodes(target.nodes())
        .setApiServer(target.apiServer())
        .setWitness(target.role() == Role.WITNESS)
        .build();
  }

  static ProbeTarget fromProto(io.herald.actors.serialization.proto.ProbeTarget target) {
    Role otherwise = target.getWitness() ? Role.WITNESS : Role.EXAMINED;
    return new ProbeTarget(
        ProtoMapping.fromProto(target.getAddress()),
        target.getPort(),
        Set.copyOf(target.getNodesList()),
        target.getApiServer() ? Role.API_SERVER : otherwise);
  }

  static io.herald.actors.serialization.proto.NodeFailure toProto(NodeFailure failure) {
    Check check =
        switch (failure.check()) {
          case FORWARDING -> Check.CHECK_FORWARDING;
          case KUBELET -> Check.CHECK_KUBELET;
        };
    return io.herald.actors.serialization.proto.NodeFailure.newBuilder()
        .setCheck(check)
        .addAllFamilies(failure.families().stream().map(FAMILIES::get).toList())
        .build();
  }

  static Optional<NodeFailure> fromProto(io.herald.actors.serialization.proto.NodeFailure failure) {
    Set<IpFamily> families = families(failure.getFamiliesList());
    return families.isEmpty()
        ? Optional.empty()
        : fromProto(failure.getCheck()).map(check -> new NodeFailure(check, families));
  }

  static io.herald.actors.serialization.proto.CheckReport toProto(CheckReport report) {
    var message =
        io.herald.actors.serialization.proto.CheckReport.newBuilder()
            .setResultValue(RESULTS.indexOf(report.result()))
            .setKubeProxyValue(KUBE_PROXY_STATES.indexOf(report.kubeProxy()))
            .setDataPlaneValue(DATA_PLANES.indexOf(report.dataPlane()))
            .setCiliumAgentValue(CILIUM_AGENTS.indexOf(report.cilium()))
            .addAllFilteredLinks(report.filteredLinks())
            .addAllRefused(report.refused().stream().map(CheckMapping::toProto).toList())
            .addAllFailingPorts(report.failingPorts().stream().map(CheckMapping::toProto).toList())
            .addAllUnanswered(report.unanswered().stream().map(CheckMapping::toProto).toList())
            .addAllSilentPaths(report.silentPaths().stream().map(CheckMapping::toProto).toList());
    new TreeMap<>(report.servedElsewhere())
        .forEach(
            (address, node) ->
                message.addServedElsewhere(
                    ServedElsewhere.newBuilder()
                        .setAddress(ProtoMapping.toProto(address))
                        .setNode(node)));
    return message.build();
  }

  static CheckReport fromProto(io.herald.actors.serialization.proto.CheckReport report) {
    Map<IpAddress, String> servedElsewhere = new HashMap<>();
    for (ServedElsewhere served : report.getServedElsewhereList()) {
      servedElsewhere.put(ProtoMapping.fromProto(served.getAddress()), served.getNode());
    }
    return new CheckReport(
        numbered(RESULTS, report.getResultValue(), Result.UNKNOWN),
        numbered(KUBE_PROXY_STATES, report.getKubeProxyValue(), KubeProxy.UNKNOWN),
        servedElsewhere,
        report.getSilentPathsList().stream().map(CheckMapping::fromProto).toList(),
        report.getRefusedList().stream().map(CheckMapping::fromProto).toList(),
        numbered(DATA_PLANES, report.getDataPlaneValue(), DataPlane.KUBE_PROXY),
        report.getFilteredLinksList(),
        report.getUnansweredList().stream().map(CheckMapping::fromProto).toList(),
        numbered(CILIUM_AGENTS, report.getCiliumAgentValue(), CiliumAgent.UNKNOWN),
        report.getFailingPortsList().stream().map(CheckMapping::fromProto).toList());
  }

  static <T> T numbered(List<T> values, int number, T unknown) {
    return number >= 0 && number < values.size() ? values.get(number) : unknown;
  }

  private static io.herald.actors.serialization.proto.SilentPath toProto(SilentPath path) {
    return io.herald.actors.serialization.proto.SilentPath.newBuilder()
        .setNode(path.node())
        .setLink(path.link())
        .setAddress(ProtoMapping.toProto(path.address()))
        .setRegression(path.regression())
        .setReference(path.reference().orElse(""))
        .addAllServedFamilies(path.servedFamilies().stream().sorted().map(FAMILIES::get).toList())
        .build();
  }

  private static SilentPath fromProto(io.herald.actors.serialization.proto.SilentPath path) {
    return new SilentPath(
        path.getNode(),
        path.getLink(),
        ProtoMapping.fromProto(path.getAddress()),
        path.getRegression(),
        Optional.of(path.getReference()).filter(node -> !node.isEmpty()),
        families(path.getServedFamiliesList()));
  }

  private static io.herald.actors.serialization.proto.UnansweredPort toProto(UnansweredPort port) {
    return io.herald.actors.serialization.proto.UnansweredPort.newBuilder()
        .setNode(port.node())
        .setLink(port.link())
        .setAddress(ProtoMapping.toProto(port.address()))
        .setPort(port.port())
        .setReference(port.reference().orElse(""))
        .build();
  }

  private static UnansweredPort fromProto(
      io.herald.actors.serialization.proto.UnansweredPort port) {
    return new UnansweredPort(
        port.getNode(),
        port.getLink(),
        ProtoMapping.fromProto(port.getAddress()),
        port.getPort(),
        Optional.of(port.getReference()).filter(node -> !node.isEmpty()));
  }

  private static Set<IpFamily> families(List<Family> families) {
    return families.stream()
        .flatMap(family -> fromProto(family).stream())
        .collect(Collectors.toSet());
  }

  private static Optional<NodeFailure.Check> fromProto(Check check) {
    return switch (check) {
      case CHECK_FORWARDING -> Optional.of(NodeFailure.Check.FORWARDING);
      case CHECK_KUBELET -> Optional.of(NodeFailure.Check.KUBELET);
      default -> Optional.empty();
    };
  }

  private static Optional<IpFamily> fromProto(Family family) {
    return FAMILIES.keySet().stream().filter(known -> FAMILIES.get(known) == family).findAny();
  }
}
