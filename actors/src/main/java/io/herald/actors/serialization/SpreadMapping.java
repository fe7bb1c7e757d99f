package io.herald.actors.serialization;

import akka.Done;
import io.herald.actors.net.IpFamily;
import io.herald.actors.net.MacAddress;
import io.herald.actors.plan.DataPathStatus;
import io.herald.actors.serialization.proto.DataPath;
import io.herald.actors.serialization.proto.NodeList;
import io.herald.actors.serialization.proto.SpreadBackend;
import io.herald.actors.serialization.proto.SpreadEntry;
import io.herald.actors.serialization.proto.SpreadHead;
import io.herald.actors.serialization.proto.SpreadPart;
import io.herald.actors.spread.Backend;
import io.herald.actors.spread.Backend.Share;
import io.herald.actors.spread.SpreadAddress;
import io.herald.actors.table.Table;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Maps the spreading table to Protocol Buffers and back. Values that repeat are written once. */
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
              .addAllBackends(indexes(entry.backends(), backends))
              .addAllBuckets(indexes(entry.buckets(), lists)));
    }
    backends.keySet().forEach(backend -> builder.addBackends(toProto(backend)));
    lists.keySet().forEach(nodes -> builder.addNodeLists(NodeList.newBuilder().addAllNodes(nodes)));
    return builder.build();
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
        .setDraining(backend.share() == Share.DRAINING)
        .setActive(backend.share() == Share.ACTIVE)
        .build();
  }

  private static Backend fromProto(SpreadBackend backend) {
    Share idle = backend.getDraining() ? Share.DRAINING : Share.NONE;
    return new Backend(
        backend.getNode(),
        backend.getLink(),
        ProtoMapping.fromProto(backend.getNextHop()),
        backend.getVerified(),
        backend.getActive() ? Share.ACTIVE : idle);
  }

  static DataPath toProto(DataPathStatus status) {
    return DataPath.newBuilder()
        .setProblem(status.problem())
        .setSettled(status.settled())
        .addAllInstalled(status.installed().stream().sorted().map(ProtoMapping::toProto).toList())
        .addAllIpv4Probes(senders(status, IpFamily.IPV4))
        .addAllIpv6Probes(senders(status, IpFamily.IPV6))
        .build();
  }

  private static List<Long> senders(DataPathStatus status, IpFamily family) {
    return status.probes().stream()
        .filter(probe -> probe.family() == family)
        .map(probe -> probe.from().value())
        .sorted()
        .toList();
  }

  static DataPathStatus fromProto(DataPath status) {
    return new DataPathStatus(
        status.getProblem(),
        status.getSettled(),
        status.getInstalledList().stream().map(ProtoMapping::fromProto).collect(Collectors.toSet()),
        Stream.concat(
                probes(status.getIpv4ProbesList(), IpFamily.IPV4),
                probes(status.getIpv6ProbesList(), IpFamily.IPV6))
            .collect(Collectors.toSet()));
  }

  private static Stream<DataPathStatus.Probe> probes(List<Long> senders, IpFamily family) {
    return senders.stream().map(mac -> new DataPathStatus.Probe(new MacAddress(mac), family));
  }
}
