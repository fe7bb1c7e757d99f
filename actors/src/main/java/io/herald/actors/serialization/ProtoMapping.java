package io.herald.actors.serialization;

import com.google.protobuf.ByteString;
import io.herald.actors.serialization.proto.Fallbacks;
import io.herald.actors.serialization.proto.PartVersion;
import io.herald.actors.serialization.proto.PlanHead;
import io.herald.actors.serialization.proto.PlanPart;
import io.herald.actors.serialization.proto.Range;
import io.herald.actors.serialization.proto.Service;
import io.herald.actors.serialization.proto.Subnet;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.IpRange;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Claim;
import io.herald.model.plan.LinkSelection;
import io.herald.model.plan.MemberId;
import io.herald.model.plan.MultipartPlan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.report.CarrierLoss;
import io.herald.model.report.CheckReport;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.ServiceKey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Converts plans, claims, speakers' reports and basic values such as addresses to Protocol Buffers
 * and back.
 */
final class ProtoMapping {

  private ProtoMapping() {}

  static PlanHead toProto(MultipartPlan.Head head) {
    PlanHead.Builder builder =
        PlanHead.newBuilder()
            .setTerm(head.version().term())
            .setSequence(head.version().sequence())
            .addAllParts(head.parts().stream().map(ProtoMapping::toProto).toList())
            .addAllPools(head.pools().stream().map(ProtoMapping::toProto).toList())
            .addAllProbeTargets(head.probeTargets().stream().map(CheckMapping::toProto).toList());
    head.singlePart().map(ProtoMapping::toProto).ifPresent(builder::setOnly);
    return builder.build();
  }

  static MultipartPlan.Head fromProto(PlanHead head) {
    return new MultipartPlan.Head(
        new PlanVersion(head.getTerm(), head.getSequence()),
        head.getPartsList().stream().map(ProtoMapping::fromProto).toList(),
        head.getPoolsList().stream().map(ProtoMapping::fromProto).toList(),
        head.getProbeTargetsList().stream().map(CheckMapping::fromProto).toList(),
        head.hasOnly() ? Optional.of(fromProto(head.getOnly())) : Optional.empty());
  }

  static PlanPart toProto(MultipartPlan.Part part) {
    var builder = PlanPart.newBuilder().setVersion(toProto(part.version())).setCount(part.count());
    Map<List<Candidate>, Integer> lists = new LinkedHashMap<>();
    for (Assignment assignment : part.assignments()) {
      int position =
          assignment.fallbacks().isEmpty() ? 0 : 1 + indexIn(lists, assignment.fallbacks());
      builder.addAssignments(toProto(assignment).toBuilder().setFallbacks(position));
    }
    Map<Candidate, Integer> nodes = new LinkedHashMap<>();
    for (List<Candidate> list : lists.keySet()) {
      builder.addFallbacks(
          Fallbacks.newBuilder()
              .addAllNodes(list.stream().map(node -> indexIn(nodes, node)).toList()));
    }
    nodes.keySet().forEach(node -> builder.addFallbackNodes(toProto(node)));
    return builder.build();
  }

  /** Returns the index of a value in a dictionary, and appends the value if it is new. */
  private static <T> int indexIn(Map<T, Integer> dictionary, T value) {
    return dictionary.computeIfAbsent(value, added -> dictionary.size());
  }

  static MultipartPlan.Part fromProto(PlanPart part) {
    List<Candidate> nodes =
        part.getFallbackNodesList().stream().map(ProtoMapping::fromProto).toList();
    List<List<Candidate>> lists = new ArrayList<>(List.of(List.of()));
    part.getFallbacksList()
        .forEach(list -> lists.add(list.getNodesList().stream().map(nodes::get).toList()));
    return new MultipartPlan.Part(
        fromProto(part.getVersion()),
        part.getCount(),
        part.getAssignmentsList().stream()
            .map(assignment -> fromProto(assignment, lists.get(assignment.getFallbacks())))
            .toList());
  }

  static PartVersion toProto(PlanVersion version) {
    return PartVersion.newBuilder().setTerm(version.term()).setSequence(version.sequence()).build();
  }

  static PlanVersion fromProto(PartVersion version) {
    return new PlanVersion(version.getTerm(), version.getSequence());
  }

  static io.herald.actors.serialization.proto.Assignment toProto(Assignment assignment) {
    var builder =
        io.herald.actors.serialization.proto.Assignment.newBuilder()
            .setAddress(toProto(assignment.address()))
            .setEpoch(assignment.epoch())
            .setRetiring(assignment.retiring())
            .setUnready(assignment.unready())
            .addAllFormerOwners(assignment.formerOwners());
    SessionsMapping.write(assignment.sessions(), builder);
    assignment.services().forEach(service -> builder.addServices(toProto(service)));
    assignment.candidates().forEach(candidate -> builder.addCandidates(toProto(candidate)));
    return builder.build();
  }

  /**
   * Reads an address's assignment that was sent outside a {@link PlanPart}. Only plan parts carry
   * the list of fallback nodes for a network partition, so that list is empty.
   */
  static Assignment fromProto(io.herald.actors.serialization.proto.Assignment assignment) {
    return fromProto(assignment, List.of());
  }

  private static Assignment fromProto(
      io.herald.actors.serialization.proto.Assignment assignment, List<Candidate> fallbacks) {
    TreeSet<ServiceKey> services = new TreeSet<>();
    assignment.getServicesList().forEach(service -> services.add(fromProto(service)));
    return new Assignment(
        fromProto(assignment.getAddress()),
        services,
        assignment.getCandidatesList().stream().map(ProtoMapping::fromProto).toList(),
        assignment.getEpoch(),
        assignment.getRetiring(),
        fallbacks,
        assignment.getFormerOwnersList(),
        assignment.getUnready(),
        SessionsMapping.read(assignment));
  }

  private static io.herald.actors.serialization.proto.Candidate toProto(Candidate candidate) {
    return io.herald.actors.serialization.proto.Candidate.newBuilder()
        .setNode(candidate.node())
        .setAllLinks(candidate.links().all())
        .addAllLinks(candidate.links().names())
        .build();
  }

  private static Candidate fromProto(io.herald.actors.serialization.proto.Candidate candidate) {
    return new Candidate(
        candidate.getNode(),
        candidate.getAllLinks() ? LinkSelection.ALL : LinkSelection.of(candidate.getLinksList()));
  }

  static Service toProto(ServiceKey service) {
    return Service.newBuilder().setNamespace(service.namespace()).setName(service.name()).build();
  }

  static ServiceKey fromProto(Service service) {
    return new ServiceKey(service.getNamespace(), service.getName());
  }

  static io.herald.actors.serialization.proto.SpeakerReport toProto(SpeakerReport report) {
    var builder =
        io.herald.actors.serialization.proto.SpeakerReport.newBuilder()
            .setNode(report.node())
            .setLane(report.memberId().id())
            .setLeaving(report.leaving())
            .setProcess(report.process())
            .setBoot(report.boot())
            .addAllLinks(report.links().stream().map(ProtoMapping::toProto).toList());
    report
        .carrierLoss()
        .ifPresent(
            loss ->
                builder.setCarrierLoss(
                    io.herald.actors.serialization.proto.CarrierLoss.newBuilder()
                        .setLink(loss.link())
                        .setFrom(loss.from().toEpochMilli())
                        .setUntil(loss.until().toEpochMilli())));
    if (!report.checks().equals(CheckReport.NONE)) {
      builder.setChecks(CheckMapping.toProto(report.checks()));
    }
    report.failure().map(CheckMapping::toProto).ifPresent(builder::setFailure);
    report.nodeRules().map(SpreadMapping::toProto).ifPresent(builder::setDataPath);
    return builder.build();
  }

  static SpeakerReport fromProto(io.herald.actors.serialization.proto.SpeakerReport report) {
    return new SpeakerReport(
            report.getNode(),
            new MemberId(report.getLane()),
            report.getLinksList().stream().map(ProtoMapping::fromProto).toList(),
            report.getLeaving(),
            report.getProcess())
        .withBoot(report.getBoot())
        .withCarrierLoss(
            Optional.of(report.getCarrierLoss())
                .filter(unused -> report.hasCarrierLoss())
                .map(
                    loss ->
                        new CarrierLoss(
                            loss.getLink(),
                            Instant.ofEpochMilli(loss.getFrom()),
                            Instant.ofEpochMilli(loss.getUntil()))))
        .withNodeRules(
            report.hasDataPath()
                ? Optional.of(SpreadMapping.fromProto(report.getDataPath()))
                : Optional.empty())
        .withChecks(
            CheckMapping.fromProto(report.getFailure()),
            CheckMapping.fromProto(report.getChecks()));
  }

  private static io.herald.actors.serialization.proto.Link toProto(Link link) {
    return io.herald.actors.serialization.proto.Link.newBuilder()
        .setName(link.name())
        .setIndex(link.index())
        .setMac(link.mac().value())
        .setCarrier(link.carrier())
        .setArp(link.arp())
        .addAllSubnets(link.subnets().stream().map(ProtoMapping::toProto).toList())
        .addAllUnrouted(link.unrouted().stream().map(ProtoMapping::toProto).toList())
        .addAllMemberMacs(link.memberMacs().stream().map(MacAddress::value).toList())
        .setBypassedIpv4(link.bypassed().contains(IpFamily.IPV4))
        .setBypassedIpv6(link.bypassed().contains(IpFamily.IPV6))
        .build();
  }

  private static Link fromProto(io.herald.actors.serialization.proto.Link link) {
    return new Link(
        link.getName(),
        link.getIndex(),
        new MacAddress(link.getMac()),
        link.getCarrier(),
        link.getArp(),
        link.getSubnetsList().stream().map(ProtoMapping::fromProto).toList(),
        link.getUnroutedList().stream().map(ProtoMapping::fromProto).toList(),
        link.getMemberMacsList().stream().map(MacAddress::new).toList(),
        Stream.of(IpFamily.values())
            .filter(
                family -> family == IpFamily.IPV4 ? link.getBypassedIpv4() : link.getBypassedIpv6())
            .collect(Collectors.toSet()));
  }

  private static Subnet toProto(Cidr subnet) {
    return Subnet.newBuilder()
        .setAddress(toProto(subnet.address()))
        .setPrefixLength(subnet.prefixLength())
        .build();
  }

  private static Cidr fromProto(Subnet subnet) {
    return new Cidr(fromProto(subnet.getAddress()), subnet.getPrefixLength());
  }

  static io.herald.actors.serialization.proto.Claim toProto(Claim claim) {
    return io.herald.actors.serialization.proto.Claim.newBuilder()
        .setAddress(toProto(claim.address()))
        .setNode(claim.node())
        .setEpoch(claim.epoch())
        .setProvisional(claim.provisional())
        .setDoubtful(claim.inDoubt())
        .build();
  }

  static Claim fromProto(io.herald.actors.serialization.proto.Claim claim) {
    return new Claim(
        fromProto(claim.getAddress()),
        claim.getNode(),
        claim.getEpoch(),
        claim.getProvisional(),
        claim.getDoubtful());
  }

  private static Range toProto(IpRange range) {
    return Range.newBuilder()
        .setFirst(toProto(range.first()))
        .setLast(toProto(range.last()))
        .build();
  }

  private static IpRange fromProto(Range range) {
    return new IpRange(fromProto(range.getFirst()), fromProto(range.getLast()));
  }

  static ByteString toProto(IpAddress address) {
    return ByteString.copyFrom(address.toBytes());
  }

  static IpAddress fromProto(ByteString bytes) {
    return IpAddress.of(bytes.toByteArray());
  }
}
