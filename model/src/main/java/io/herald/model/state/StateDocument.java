package io.herald.model.state;

import io.herald.model.noderules.GatewayStatus;
import io.herald.model.problem.Problem;
import java.util.List;

/**
 * The sections of {@code /state} that a speaker writes and the commands read. The components' names
 * are the released field names.
 *
 * @param speakers every speaker's report, as this speaker has it
 * @param standsInFor the nodes whose speaker is down and that this one answers for
 * @param replacedSpeakers those of these nodes whose speaker seems to be in an update
 * @param downNodes the nodes that have not answered since their heartbeats stopped
 * @param wire what prevents this node from announcing
 * @param problems what the parts of this speaker report
 * @param defaultRoutes the interface of this node's default route, for each IP family that has one
 */
public record StateDocument(
    PlanEntry plan,
    List<Announced> announced,
    List<ReportEntry> speakers,
    List<Peer> peers,
    List<String> standsInFor,
    List<String> replacedSpeakers,
    List<String> downNodes,
    List<FailedNode> failedNodes,
    List<DeadNode> deadNodes,
    List<WireFault> wire,
    List<DefaultRoute> defaultRoutes,
    Spread spread,
    Rules rules,
    Rings rings,
    List<PodProbe> podProbes,
    List<Problem> problems) {

  /** Which pods of an address answer this speaker's probes through another node. */
  public record PodProbe(String node, String address, String reach) {}

  /** An address that this node answers for. */
  public record Announced(String address, long epoch, boolean provisional, List<String> services) {}

  /** What the hello knows of another speaker. */
  public record Peer(
      String node,
      String address,
      String status,
      boolean watched,
      boolean watchesUs,
      boolean listed) {}

  /** A node whose pods were declared not ready. */
  public record DeadNode(
      String node, String at, String by, long podsWithdrawn, long podsLeft, String message) {}

  public record WireFault(String kind, String subject, String message, String fix) {}

  public record DefaultRoute(String family, String link) {}

  /** This node's part of the spread addresses. */
  public record Spread(String problem, List<Share> addresses) {}

  public record Share(String address, long percent, long packets, long bytes) {}

  /**
   * The number of addresses that answer ping, the skipped pods, the gateways, and the rules that
   * failed.
   */
  public record Rules(
      long pinged, List<Skipped> skipped, List<GatewayStatus> gateways, List<Failure> failures) {}

  public record Skipped(String address, long pods) {}

  public record Failure(String purpose, String error) {}

  /** Whether the node rules are on, why they cannot be loaded, and where they pass packets to. */
  public record Rings(boolean enabled, String problem, List<Ring> segments) {}

  /**
   * The nodes whose TCP connections survive when an address moves to one of this node's interfaces.
   */
  public record Ring(String link, String family, List<String> nodes) {}
}
