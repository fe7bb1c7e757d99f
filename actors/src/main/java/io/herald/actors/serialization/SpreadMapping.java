package io.herald.actors.serialization;

import akka.Done;
import io.herald.actors.serialization.proto.DataPath;
import io.herald.actors.serialization.proto.NodeList;
import io.herald.actors.serialization.proto.ProbedPath;
import io.herald.actors.serialization.proto.ProbedPods;
import io.herald.actors.serialization.proto.SpreadBackend;
import io.herald.actors.serialization.proto.SpreadEntry;
import io.herald.actors.serialization.proto.SpreadHead;
import io.herald.actors.serialization.proto.SpreadPart;
import io.herald.actors.serialization.proto.VerifiedRing;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.report.NodeRulesStatus;
import io.herald.model.report.PathResult;
import io.herald.model.report.PodReach;
import io.herald.model.report.RingReport;
import io.herald.model.snapshot.ServicePort;
import io.herald.model.spread.Backend;
import io.herald.model.spread.Backend.Share;
import io.herald.model.spread.Backend.Verification;
import io.herald.model.spread.Ports;
import io.herald.model.spread.SpreadAddress;
import io.herald.model.table.Table;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Converts the allocator's table of spread addresses, and the speakers' reports about their
 * nftables rules, to Protocol Buffers and back. Values that several entries share are written once,
 * and referred to by index.
 */
final class SpreadMapping {
  private SpreadMapping() {}

  static SpreadHead toProto(Table.Head<Done> head) {
    return SpreadHead.newBuilder()
        .setVersion(ProtoMapping.toProto(head.version()))
        .setFirst(ProtoMapping.toProto(head.first()))
        .build();
  }

  static Table.Head<Done> fromProto(SpreadHead head) {
    return new Table.Head<>(
        ProtoMapping.fromProto(head.getVersion()),
        ProtoMapping.fromProto(head.getFirst()),
        Done.getInstance());
  }

  static SpreadPart toProto(Table.Part<SpreadAddress> part) {
    SpreadPart.Builder builder =
        SpreadPart.newBuilder().setVersion(ProtoMapping.toProto(part.version()));
    Map<Backend, Integer> backends = new LinkedHashMap<>();
    Map<List<String>, Integer> lists = new LinkedHashMap<>();
    for (SpreadAddress entry : part.entries()) {
      builder.addAddresses(
          SpreadEntry.newBuilder()
              .setAddress(ProtoMapping.toProto(entry.address()))
              .setActive(entry.active())
              .setByClient(entry.byClient())
              .setProbePort(entry.probePort())
              .addAllTcpPorts(numbers(entry.ports(), Ports.TCP))
              .addAllUdpPorts(numbers(entry.ports(), Ports.UDP))
              .setPortsComplete(entry.ports().complete())
              .setNarrowSearch(!entry.wideSearch())
              .addAllBackends(indexes(entry.backends(), backends))
              .addAllBuckets(indexes(entry.buckets(), lists)));
    }
    backends.keySet().forEach(backend -> builder.addBackends(toProto(backend)));
    lists.keySet().forEach(nodes -> builder.addNodeLists(NodeList.newBuilder().addAllNodes(nodes)));
    return builder.build();
  }

  private static List<Integer> numbers(Ports ports, String protocol) {
    return ports.listed().stream()
        .filter(port -> port.protocol().equals(protocol))
        .map(ServicePort::port)
        .toList();
  }

  private static Ports ports(SpreadEntry entry) {
    return new Ports(
        Stream.concat(
                entry.getTcpPortsList().stream().map(port -> new ServicePort(Ports.TCP, port)),
                entry.getUdpPortsList().stream().map(port -> new ServicePort(Ports.UDP, port)))
            .toList(),
        entry.getPortsComplete());
  }

  private static <T> List<Integer> indexes(List<T> values, Map<T, Integer> known) {
    return values.stream()
        .map(value -> known.computeIfAbsent(value, unused -> known.size()))
        .toList();
  }

  static Table.Part<SpreadAddress> fromProto(SpreadPart part) {
    List<Backend> backends = part.getBackendsList().stream().map(SpreadMapping::fromProto).toList();
    List<List<String>> lists =
        part.getNodeListsList().stream().map(list -> List.copyOf(list.getNodesList())).toList();
    return new Table.Part<>(
        ProtoMapping.fromProto(part.getVersion()),
        part.getAddressesList().stream()
            .map(
                entry ->
                    new SpreadAddress(
                        ProtoMapping.fromProto(entry.getAddress()),
                        entry.getActive(),
                        entry.getByClient(),
                        entry.getProbePort(),
                        ports(entry),
                        !entry.getNarrowSearch(),
                        entry.getBackendsList().stream().map(backends::get).toList(),
                        entry.getBucketsList().stream().map(lists::get).toList()))
            .toList());
  }

  private static SpreadBackend toProto(Backend backend) {
    return SpreadBackend.newBuilder()
        .setNode(backend.node())
        .setLink(backend.link())
        .setNextHop(ProtoMapping.toProto(backend.nextHop()))
        .setVerified(backend.pathVerified())
        .setOneWay(backend.verification() == Verification.ONE_WAY)
        .setFailed(backend.verification() == Verification.FAILED)
        .setDraining(backend.share() == Share.DRAINING)
        .setActive(backend.share() == Share.ACTIVE)
        .build();
  }

  private static Backend fromProto(SpreadBackend backend) {
    Share idle = backend.getDraining() ? Share.DRAINING : Share.NONE;
    Verification verified = backend.getOneWay() ? Verification.ONE_WAY : Verification.VERIFIED;
    Verification unverified = backend.getFailed() ? Verification.FAILED : Verification.PENDING;
    return new Backend(
        backend.getNode(),
        backend.getLink(),
        ProtoMapping.fromProto(backend.getNextHop()),
        backend.getVerified() ? verified : unverified,
        backend.getActive() ? Share.ACTIVE : idle);
  }

  static DataPath toProto(NodeRulesStatus status) {
    Map<String, Integer> ringNodes = new LinkedHashMap<>();
    List<VerifiedRing> rings =
        status.rings().stream().map(ring -> toProto(ring, ringNodes)).toList();
    return DataPath.newBuilder()
        .addAllRingNodes(ringNodes.keySet())
        .addAllRings(rings)
        .setProblem(status.problem())
        .setSettled(status.settled())
        .addAllInstalled(status.installed().stream().sorted().map(ProtoMapping::toProto).toList())
        .addAllHeld(status.held().stream().sorted().map(ProtoMapping::toProto).toList())
        .addAllPaths(
            status.paths().entrySet().stream()
                .sorted(Comparator.comparing(entry -> entry.getKey().toString()))
                .map(entry -> toProto(entry.getKey(), entry.getValue()))
                .toList())
        .setVirtualMacs(NodeRulesAddressMapping.toProto(status.virtualMacs()))
        // Release 0.8.0 withholds features from a node that does not set these two fields.
        .setReturnsProbes(true)
        .setAddressRings(true)
        .addAllPods(
            status.pods().entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .map(
                    entry ->
                        ProbedPods.newBuilder()
                            .setAddress(ProtoMapping.toProto(entry.getKey()))
                            .setReach(ProbedPods.Reach.valueOf(entry.getValue().name()))
                            .build())
                .toList())
        .build();
  }

  private static VerifiedRing toProto(RingReport ring, Map<String, Integer> nodes) {
    return VerifiedRing.newBuilder()
        .setLink(ring.link())
        .setIpv6(ring.family() == IpFamily.IPV6)
        .addAllNodes(indexes(ring.nodes(), nodes))
        .build();
  }

  private static RingReport fromProto(VerifiedRing ring, List<String> nodes) {
    return new RingReport(
        ring.getLink(),
        ring.getIpv6() ? IpFamily.IPV6 : IpFamily.IPV4,
        ring.getNodesList().stream().map(nodes::get).toList());
  }

  private static ProbedPath toProto(NodeRulesStatus.Path path, PathResult result) {
    return ProbedPath.newBuilder()
        .setLink(path.link())
        .setIpv6(path.family() == IpFamily.IPV6)
        .setProtocol(path.port().protocol())
        .setPort(path.port().port())
        .setDelivery(ProbedPath.Delivery.valueOf(result.delivery().name()))
        .setAccepted(result.accepted())
        .setWayBack(ProbedPath.Exit.valueOf(result.returnPath().name()))
        .build();
  }

  static NodeRulesStatus fromProto(DataPath status) {
    Map<NodeRulesStatus.Path, PathResult> paths = new HashMap<>();
    for (ProbedPath path : status.getPathsList()) {
      paths.put(
          new NodeRulesStatus.Path(
              path.getLink(),
              path.getIpv6() ? IpFamily.IPV6 : IpFamily.IPV4,
              new ServicePort(path.getProtocol(), path.getPort())),
          new PathResult(
              fromProto(path.getDelivery()), path.getAccepted(), fromProto(path.getWayBack())));
    }
    return new NodeRulesStatus(
        status.getProblem(),
        status.getSettled(),
        status.getInstalledList().stream().map(ProtoMapping::fromProto).collect(Collectors.toSet()),
        status.getHeldList().stream().map(ProtoMapping::fromProto).collect(Collectors.toSet()),
        paths,
        NodeRulesAddressMapping.fromProto(status.getVirtualMacs()),
        pods(status),
        status.getRingsList().stream()
            .map(ring -> fromProto(ring, status.getRingNodesList()))
            .toList());
  }

  /**
   * Returns which pods answer the reporting node's probes, for each address. Results that only a
   * later release knows are skipped.
   */
  private static Map<IpAddress, PodReach> pods(DataPath status) {
    Map<IpAddress, PodReach> pods = new HashMap<>();
    for (ProbedPods probed : status.getPodsList()) {
      Stream.of(PodReach.values())
          .filter(reach -> reach.name().equals(probed.getReach().name()))
          .forEach(reach -> pods.put(ProtoMapping.fromProto(probed.getAddress()), reach));
    }
    return pods;
  }

  private static PathResult.Delivery fromProto(ProbedPath.Delivery delivery) {
    return switch (delivery) {
      case WORKS -> PathResult.Delivery.WORKS;
      case SEARCH_BLOCKED -> PathResult.Delivery.SEARCH_BLOCKED;
      case LOST, UNRECOGNIZED -> PathResult.Delivery.LOST;
    };
  }

  private static PathResult.Exit fromProto(ProbedPath.Exit exit) {
    return switch (exit) {
      case SAME_LINK -> PathResult.Exit.SAME_LINK;
      case OTHER_LINK -> PathResult.Exit.OTHER_LINK;
      case NONE, UNRECOGNIZED -> PathResult.Exit.NONE;
    };
  }
}
