package io.herald.actors.serialization;

import com.google.protobuf.ByteString;
import io.herald.actors.serialization.proto.RoutingHead;
import io.herald.actors.serialization.proto.Timers;
import io.herald.model.config.BfdProfile;
import io.herald.model.config.BgpPeer;
import io.herald.model.config.BgpPeer.Authentication;
import io.herald.model.config.BgpPeer.Neighbor;
import io.herald.model.config.BgpPeer.RemoteAs;
import io.herald.model.net.IpAddress;
import io.herald.model.routing.Neighbors;
import io.herald.model.routing.Neighbors.PeerOfNodes;
import io.herald.model.table.Table;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/** Converts BGP neighbors and BFD profiles to Protocol Buffers and back. */
final class NeighborMapping {
  private NeighborMapping() {}

  static RoutingHead toProto(Table.Head<Neighbors> head) {
    return RoutingHead.newBuilder()
        .setVersion(ProtoMapping.toProto(head.version()))
        .setFirst(ProtoMapping.toProto(head.first()))
        .addAllPeers(head.shared().peers().stream().map(NeighborMapping::toProto).toList())
        .addAllBfdProfiles(
            head.shared().bfdProfiles().stream().map(NeighborMapping::toProto).toList())
        .setExtraConfiguration(head.shared().extraConfiguration())
        .build();
  }

  static Table.Head<Neighbors> fromProto(RoutingHead head) {
    return new Table.Head<>(
        ProtoMapping.fromProto(head.getVersion()),
        ProtoMapping.fromProto(head.getFirst()),
        new Neighbors(
            head.getPeersList().stream().map(NeighborMapping::fromProto).toList(),
            head.getBfdProfilesList().stream().map(NeighborMapping::fromProto).toList(),
            head.getExtraConfiguration()));
  }

  private static io.herald.actors.serialization.proto.BgpPeer toProto(PeerOfNodes entry) {
    BgpPeer peer = entry.peer();
    var builder =
        io.herald.actors.serialization.proto.BgpPeer.newBuilder()
            .setName(peer.name())
            .addAllNodes(entry.nodes())
            .setMyAsn((int) peer.myAsn())
            .setPort(peer.port())
            .setGracefulRestart(peer.gracefulRestart())
            .setEbgpMultiHop(peer.ebgpMultiHop())
            .setVrf(peer.vrf())
            .setDualStack(peer.dualStackAddressFamily());
    if (peer.remoteAs() instanceof RemoteAs.Fixed fixed) {
      builder.setPeerAsn((int) fixed.number());
    } else {
      builder.setInternal(peer.remoteAs() == RemoteAs.Dynamic.INTERNAL);
    }
    if (peer.neighbor() instanceof Neighbor.At at) {
      builder.setAddress(ProtoMapping.toProto(at.address()));
    } else if (peer.neighbor() instanceof Neighbor.Through through) {
      builder.setInterface(through.name());
    }
    peer.localAsn().ifPresent(number -> builder.setLocalAsn(number.intValue()));
    peer.sourceAddress().map(ProtoMapping::toProto).ifPresent(builder::setSourceAddress);
    peer.routerId().map(ProtoMapping::toProto).ifPresent(builder::setRouterId);
    peer.connectTime().ifPresent(time -> builder.setConnectTime((int) time.toSeconds()));
    peer.holdTime()
        .ifPresent(
            hold ->
                builder.setTimers(
                    Timers.newBuilder()
                        .setHold((int) hold.toSeconds())
                        .setKeepalive((int) peer.keepaliveTime().orElse(hold).toSeconds())));
    if (peer.authentication().orElse(null) instanceof Authentication.Password password) {
      builder.setPassword(password.text());
    }
    peer.bfdProfile().ifPresent(builder::setBfdProfile);
    return builder.build();
  }

  private static PeerOfNodes fromProto(io.herald.actors.serialization.proto.BgpPeer peer) {
    Optional<Timers> timers = peer.hasTimers() ? Optional.of(peer.getTimers()) : Optional.empty();
    return new PeerOfNodes(
        new BgpPeer(
            peer.getName(),
            Integer.toUnsignedLong(peer.getMyAsn()),
            remoteAs(peer),
            optional(peer.getLocalAsn()).map(Integer::toUnsignedLong),
            peer.getInterface().isEmpty()
                ? new Neighbor.At(ProtoMapping.fromProto(peer.getAddress()))
                : new Neighbor.Through(peer.getInterface()),
            address(peer.getSourceAddress()),
            peer.getPort(),
            timers.map(Timers::getHold).map(Duration::ofSeconds),
            timers.map(Timers::getKeepalive).map(Duration::ofSeconds),
            optional(peer.getConnectTime()).map(Duration::ofSeconds),
            address(peer.getRouterId()),
            List.of(),
            optional(peer.getPassword()).map(Authentication.Password::new),
            optional(peer.getBfdProfile()),
            peer.getGracefulRestart(),
            peer.getEbgpMultiHop(),
            peer.getVrf(),
            peer.getDualStack()),
        new TreeSet<>(peer.getNodesList()));
  }

  private static RemoteAs remoteAs(io.herald.actors.serialization.proto.BgpPeer peer) {
    if (peer.getPeerAsn() != 0) {
      return new RemoteAs.Fixed(Integer.toUnsignedLong(peer.getPeerAsn()));
    }
    return peer.getInternal() ? RemoteAs.Dynamic.INTERNAL : RemoteAs.Dynamic.EXTERNAL;
  }

  private static io.herald.actors.serialization.proto.BfdProfile toProto(BfdProfile profile) {
    return io.herald.actors.serialization.proto.BfdProfile.newBuilder()
        .setName(profile.name())
        .setReceiveInterval(profile.receiveInterval().orElse(0))
        .setTransmitInterval(profile.transmitInterval().orElse(0))
        .setDetectMultiplier(profile.detectMultiplier().orElse(0))
        .setEchoInterval(profile.echoInterval().orElse(0))
        .setEchoMode(profile.echoMode())
        .setPassiveMode(profile.passiveMode())
        .setMinimumTtl(profile.minimumTtl().orElse(0))
        .build();
  }

  private static BfdProfile fromProto(io.herald.actors.serialization.proto.BfdProfile profile) {
    return new BfdProfile(
        profile.getName(),
        optional(profile.getReceiveInterval()),
        optional(profile.getTransmitInterval()),
        optional(profile.getDetectMultiplier()),
        optional(profile.getEchoInterval()),
        profile.getEchoMode(),
        profile.getPassiveMode(),
        optional(profile.getMinimumTtl()));
  }

  private static Optional<Integer> optional(int value) {
    return value == 0 ? Optional.empty() : Optional.of(value);
  }

  private static Optional<String> optional(String value) {
    return value.isEmpty() ? Optional.empty() : Optional.of(value);
  }

  private static Optional<IpAddress> address(ByteString bytes) {
    return bytes.isEmpty() ? Optional.empty() : Optional.of(ProtoMapping.fromProto(bytes));
  }
}
