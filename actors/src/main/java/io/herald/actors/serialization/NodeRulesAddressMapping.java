package io.herald.actors.serialization;

import com.google.protobuf.ByteString;
import io.herald.actors.serialization.proto.ServedPart;
import io.herald.actors.serialization.proto.VirtualMacReport;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;
import io.herald.model.noderules.NodeRulesAddress;
import io.herald.model.noderules.NodeRulesAddress.OtherPods;
import io.herald.model.noderules.NodeRulesAddress.PodNodes;
import io.herald.model.report.VirtualMacStatus;
import io.herald.model.snapshot.ServicePort;
import io.herald.model.table.Table;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Converts the data that the nodes' nftables rules need about each address ({@link
 * NodeRulesAddress}), and the speakers' reports about virtual MAC addresses, to Protocol Buffers
 * and back.
 */
final class NodeRulesAddressMapping {
  private NodeRulesAddressMapping() {}

  static ServedPart toProto(Table.Part<NodeRulesAddress> part) {
    ServedPart.Builder builder =
        ServedPart.newBuilder().setVersion(ProtoMapping.toProto(part.version()));
    Map<String, Integer> nodes = new LinkedHashMap<>();
    for (NodeRulesAddress served : part.entries()) {
      var entry =
          ServedPart.Entry.newBuilder()
              .setAddress(ProtoMapping.toProto(served.address()))
              .setVirtualMac(served.virtualMac());
      for (Cidr source : served.pingSources()) {
        entry.addPingSources(
            ServedPart.Network.newBuilder()
                .setAddress(ProtoMapping.toProto(source.address()))
                .setPrefixLength(source.prefixLength()));
      }
      served.ports().forEach(port -> entry.addPorts(toProto(port, nodes)));
      served.gateway().map(ProtoMapping::toProto).ifPresent(entry::setGateway);
      OtherPods others = served.otherPods().orElse(OtherPods.NONE);
      entry
          .setListsAllPods(served.otherPods().isPresent())
          .addAllOtherReadyPods(toProto(others.ready()))
          .addAllUnreadyPods(toProto(others.unready()))
          .addAllTerminatingPods(toProto(others.terminating()))
          .setUnprobed(!served.probed())
          .addAllSampledPorts(served.sampledPorts())
          .setListsPodNodes(served.podNodes().isPresent());
      served
          .podNodes()
          .ifPresent(
              pods ->
                  entry
                      .addAllPodNodes(indexesOf(pods.running(), nodes))
                      .addAllUnreadyNodes(indexesOf(pods.unready(), nodes)));
      builder.addEntries(entry);
    }
    return builder.addAllNodes(nodes.keySet()).build();
  }

  private static List<ByteString> toProto(Set<IpAddress> pods) {
    return pods.stream().sorted().map(ProtoMapping::toProto).toList();
  }

  private static ServedPart.Port toProto(NodeRulesAddress.Port port, Map<String, Integer> nodes) {
    var builder =
        ServedPart.Port.newBuilder()
            .setProtocol(port.port().protocol())
            .setPort(port.port().port())
            .setSelective(port.selective())
            .setWithoutUdpSessions(!port.udpSessions())
            .setWithoutAffinity(port.selective() && !port.affinity());
    for (NodeRulesAddress.Pod pod : port.pods()) {
      builder.addPods(
          ServedPart.Pod.newBuilder()
              .setAddress(ProtoMapping.toProto(pod.address()))
              .setPort(pod.port())
              .setNode(indexOf(pod.node(), nodes)));
    }
    return builder.build();
  }

  /** Returns the index of a node in a part's list of nodes, to which it is added if necessary. */
  private static int indexOf(String node, Map<String, Integer> nodes) {
    return nodes.computeIfAbsent(node, unused -> nodes.size());
  }

  private static List<Integer> indexesOf(Set<String> names, Map<String, Integer> nodes) {
    return names.stream().sorted().map(name -> indexOf(name, nodes)).toList();
  }

  private static Set<String> namesOf(List<Integer> indexes, List<String> nodes) {
    return indexes.stream().map(nodes::get).collect(Collectors.toSet());
  }

  static Table.Part<NodeRulesAddress> fromProto(ServedPart part) {
    return new Table.Part<>(
        ProtoMapping.fromProto(part.getVersion()),
        part.getEntriesList().stream()
            .map(entry -> fromProto(entry, part.getNodesList()))
            .toList());
  }

  private static NodeRulesAddress fromProto(ServedPart.Entry entry, List<String> nodes) {
    return new NodeRulesAddress(
        ProtoMapping.fromProto(entry.getAddress()),
        entry.getVirtualMac(),
        entry.getPingSourcesList().stream()
            .map(
                source ->
                    new Cidr(ProtoMapping.fromProto(source.getAddress()), source.getPrefixLength()))
            .toList(),
        entry.getPortsList().stream().map(port -> fromProto(port, nodes)).toList(),
        Optional.of(entry.getGateway())
            .filter(bytes -> !bytes.isEmpty())
            .map(ProtoMapping::fromProto),
        entry.getListsAllPods()
            ? Optional.of(
                new OtherPods(
                    fromProto(entry.getOtherReadyPodsList()),
                    fromProto(entry.getUnreadyPodsList()),
                    fromProto(entry.getTerminatingPodsList())))
            : Optional.empty(),
        !entry.getUnprobed(),
        List.copyOf(entry.getSampledPortsList()),
        entry.getListsPodNodes()
            ? Optional.of(
                new PodNodes(
                    namesOf(entry.getPodNodesList(), nodes),
                    namesOf(entry.getUnreadyNodesList(), nodes)))
            : Optional.empty());
  }

  private static Set<IpAddress> fromProto(List<ByteString> pods) {
    return pods.stream().map(ProtoMapping::fromProto).collect(Collectors.toSet());
  }

  private static NodeRulesAddress.Port fromProto(ServedPart.Port port, List<String> nodes) {
    return new NodeRulesAddress.Port(
        new ServicePort(port.getProtocol(), port.getPort()),
        port.getSelective(),
        port.getSelective() && !port.getWithoutAffinity(),
        !port.getWithoutUdpSessions(),
        port.getPodsList().stream()
            .map(
                pod ->
                    new NodeRulesAddress.Pod(
                        ProtoMapping.fromProto(pod.getAddress()),
                        pod.getPort(),
                        nodes.get(pod.getNode())))
            .toList());
  }

  static VirtualMacReport toProto(VirtualMacStatus status) {
    var builder =
        VirtualMacReport.newBuilder()
            .setProblem(status.problem())
            .putAllLinks(new TreeMap<>(status.links()));
    new TreeMap<>(status.inUse())
        .forEach(
            (address, mac) ->
                builder.addInUse(
                    VirtualMacReport.InUse.newBuilder()
                        .setAddress(ProtoMapping.toProto(address))
                        .setLinkMac(mac.value())));
    return builder.build();
  }

  static VirtualMacStatus fromProto(VirtualMacReport report) {
    return new VirtualMacStatus(
        report.getProblem(),
        report.getLinksMap(),
        report.getInUseList().stream()
            .collect(
                Collectors.toMap(
                    use -> ProtoMapping.fromProto(use.getAddress()),
                    use -> new MacAddress(use.getLinkMac()))));
  }
}
