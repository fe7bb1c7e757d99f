package io.herald.actors.serialization;

import akka.Done;
import io.herald.actors.serialization.proto.ListedNodes;
import io.herald.actors.serialization.proto.PlanHead;
import io.herald.actors.serialization.proto.PlanPart;
import io.herald.actors.serialization.proto.RoutingHead;
import io.herald.actors.serialization.proto.RoutingPart;
import io.herald.actors.serialization.proto.ServedPart;
import io.herald.actors.serialization.proto.SpreadHead;
import io.herald.actors.serialization.proto.SpreadPart;
import io.herald.model.noderules.NodeRulesAddress;
import io.herald.model.nodes.NodeList;
import io.herald.model.plan.MultipartPlan;
import io.herald.model.report.SpeakerReport;
import io.herald.model.routing.Neighbors;
import io.herald.model.routing.RoutedAddress;
import io.herald.model.routing.RouterReport;
import io.herald.model.spread.SpreadAddress;
import io.herald.model.table.Table;

/**
 * The codecs of the values in Akka Distributed Data. Values are replicated as plain bytes, which a
 * speaker of any release can store and forward. If they were replicated as objects, a speaker would
 * drop every gossip message that contains a type that it does not know.
 */
public final class ReplicatedCodecs {

  public static final Codec<MultipartPlan.Head> PLAN_HEAD =
      Codec.packed(ProtoMapping::toProto, PlanHead.parser(), ProtoMapping::fromProto);

  public static final Codec<MultipartPlan.Part> PLAN_PART =
      Codec.packed(ProtoMapping::toProto, PlanPart.parser(), ProtoMapping::fromProto);

  public static final Codec<Table.Head<Neighbors>> ROUTING_HEAD =
      Codec.packed(NeighborMapping::toProto, RoutingHead.parser(), NeighborMapping::fromProto);

  public static final Codec<Table.Part<RoutedAddress>> ROUTING_PART =
      Codec.packed(RoutingMapping::toProto, RoutingPart.parser(), RoutingMapping::fromProto);

  public static final Codec<Table.Head<Done>> SPREAD_HEAD =
      Codec.of(SpreadMapping::toProto, SpreadHead.parser(), SpreadMapping::fromProto);

  public static final Codec<Table.Part<SpreadAddress>> SPREAD_PART =
      Codec.packed(SpreadMapping::toProto, SpreadPart.parser(), SpreadMapping::fromProto);

  public static final Codec<Table.Part<NodeRulesAddress>> NODE_RULES_PART =
      Codec.packed(
          NodeRulesAddressMapping::toProto,
          ServedPart.parser(),
          NodeRulesAddressMapping::fromProto);
  public static final Codec<SpeakerReport> SPEAKER =
      Codec.of(
          ProtoMapping::toProto,
          io.herald.actors.serialization.proto.SpeakerReport.parser(),
          ProtoMapping::fromProto);

  public static final Codec<RouterReport> ROUTER =
      Codec.of(
          RoutingMapping::toProto,
          io.herald.actors.serialization.proto.RouterReport.parser(),
          RoutingMapping::fromProto);

  public static final Codec<NodeList> NODE_LIST =
      Codec.packed(NodeListMapping::toProto, ListedNodes.parser(), NodeListMapping::fromProto);

  private ReplicatedCodecs() {}
}
