package io.herald.model.state;

import com.google.gson.JsonObject;
import io.herald.model.json.Records;
import io.herald.model.noderules.GatewayStatus;
import io.herald.model.noderules.SilentPod;
import io.herald.model.problem.Fix;
import io.herald.model.problem.Problem;
import java.util.List;
import java.util.Optional;

/**
 * The JSON document that a speaker serves at {@code /state}, as far as the commands and the status
 * page read it. Each component is one section, and its name is a released field name.
 *
 * <p>A request may select only some sections. A missing section reads as an empty one, except that
 * it is an empty {@link Optional} where readers have to tell the two cases apart.
 *
 * @param cluster the Akka cluster that this speaker belongs to
 * @param unreachable the cluster members that Akka's failure detector reports as unreachable
 * @param apiWrites why the allocator's writes to the API server are slow or refused; at most one
 * @param announced the addresses that this node announces with ARP or NDP
 * @param speakers this speaker's copy of each speaker's report about its interfaces and checks
 * @param standsInFor the nodes whose speaker is down and for which this speaker is a stand-in
 * @param replacedSpeakers the nodes in {@code standsInFor} whose speaker seems to be down only for
 *     an update
 * @param downNodes the nodes whose heartbeats have stopped and that have answered no probe since
 * @param failedNodes the nodes that fail the forwarding check or the kubelet check
 * @param wire the problems with network interfaces that prevent this node from announcing
 * @param bgp absent if this node has no BGP router
 * @param spread absent if this node runs without Herald's nftables rules
 * @param problems the problems that this speaker's components report
 */
public record StateDocument(
    SpeakerInfo speaker,
    ClusterInfo cluster,
    List<UnreachableMember> unreachable,
    AllocatorSection allocator,
    List<WriteFault> apiWrites,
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
    Optional<Bgp> bgp,
    Optional<Spread> spread,
    Rules rules,
    Rings rings,
    List<PodProbe> podProbes,
    List<Problem> problems) {

  /** The document without any section, which stands for the state of a speaker that gave none. */
  public static final StateDocument EMPTY = read(new JsonObject());

  /** Reads a speaker's {@code /state} from parsed JSON, and ignores unknown fields. */
  public static StateDocument read(JsonObject sections) {
    return Records.read(sections, StateDocument.class);
  }

  /** Returns why this node cannot spread addresses, or an empty string if it reports no reason. */
  public String spreadProblem() {
    return spread.map(Spread::problem).orElse("");
  }

  /**
   * A speaker's node and version, and those of its settings that the commands need.
   *
   * @param runtime "jvm" or "native"
   * @param takeoverDelayMillis the wait before every takeover
   * @param takeoverProofMillis the wait before a takeover that cuts connections, or 0 if the
   *     operator has set the delay
   * @param justStarted whether the speaker has run so briefly that it may not have reached the
   *     others
   */
  public record SpeakerInfo(
      String node,
      String version,
      String runtime,
      String loadBalancerClass,
      boolean ignoreExcludeLabel,
      boolean honourExcludeLabelStrictly,
      String configMap,
      boolean withdrawDeadEndpoints,
      long takeoverDelayMillis,
      long takeoverProofMillis,
      boolean justStarted) {}

  /**
   * The UUID that identifies a speaker's Akka cluster. It is empty until the speaker has joined.
   */
  public record ClusterInfo(String identity) {}

  /**
   * A cluster member that Akka cannot reach. Despite its name, {@code node} is an Akka address,
   * such as {@code akka://herald@192.168.0.11:7946}.
   */
  public record UnreachableMember(String node) {}

  /** A problem with the allocator's writes, which the API server either refuses or delays. */
  public record WriteFault(boolean refused, String message, String fix) {}

  /**
   * The routes that a node advertises over BGP. {@code problem} says why FRR does not apply its
   * configuration, and is normally empty.
   */
  public record Bgp(String problem, List<BgpRoute> routes) {}

  public record BgpRoute(String prefix) {}

  /**
   * A result of the forwarding check: {@code reach} says which of the pods behind {@code address}
   * answer the probes that this speaker sends through {@code node}.
   */
  public record PodProbe(String node, String address, String reach) {}

  /**
   * An address that this node announces with ARP or NDP. It is {@code provisional} after a takeover
   * that the plan does not reflect yet.
   */
  public record Announced(String address, long epoch, boolean provisional, List<String> services) {}

  /**
   * The state of the heartbeats between this speaker and another one.
   *
   * @param node the other speaker's node, or an empty string if its name is unknown
   * @param status {@code alive}, {@code suspected}, {@code leaving} or {@code unknown}
   * @param watched whether this speaker expects heartbeats from the other one
   * @param watchesUs whether the other speaker has subscribed to this one's heartbeats
   * @param listed whether the other speaker is a known peer, and not just a sender with a valid key
   */
  public record Peer(
      String node,
      String address,
      String status,
      boolean watched,
      boolean watchesUs,
      boolean listed) {}

  /**
   * A node that the speakers have declared dead, and how many of its pods they marked not ready.
   */
  public record DeadNode(
      String node, String at, String by, long podsWithdrawn, long podsLeft, String message) {}

  public record WireFault(
      String kind, String subject, String message, String fix, List<Fix.Part> fixParts) {
    public WireFault(String kind, String subject, String message, Fix fix) {
      this(kind, subject, message, fix.toString(), fix.partsForJson());
    }

    public Fix remedy() {
      return Fix.read(fix, fixParts);
    }
  }

  /** The interface that has this node's default route for an IP family. */
  public record DefaultRoute(String family, String link) {}

  /**
   * This node's share of the traffic of each spread address. {@code problem} says why the node
   * cannot spread addresses, and is normally empty.
   */
  public record Spread(String problem, List<Share> addresses) {}

  public record Share(String address, long percent, long packets, long bytes) {}

  /**
   * The state of the optional features of Herald's nftables rules on this node.
   *
   * @param pinged the number of addresses for which this node would answer ping
   * @param skipped for each address, the number of pods on dead nodes that get no new connections
   * @param silent the ready pods that get no new connections, because they do not answer through
   *     this node
   * @param gateways the state of the gateways through which this node routes replies to clients
   * @param failures the nftables rules that could not be loaded
   */
  public record Rules(
      long pinged,
      List<Skipped> skipped,
      List<SilentPod> silent,
      List<GatewayStatus> gateways,
      List<Failure> failures,
      SelfTest selfTest) {}

  /**
   * The result of testing the rules that are loaded only when a node or a pod fails.
   *
   * @param done whether the test has run
   */
  public record SelfTest(boolean done, List<Failure> failures) {}

  public record Skipped(String address, long pods) {}

  public record Failure(String purpose, String error) {
    public String message() {
      return "it cannot " + purpose + ": " + error;
    }
  }

  /**
   * The state of the nftables rules that keep TCP connections open when an address moves to this
   * node. They do that by forwarding the packets of unknown connections to other nodes.
   *
   * @param enabled whether Herald's nftables rules are turned on
   * @param problem why the rules cannot be loaded, or an empty string
   * @param segments the nodes to which packets are forwarded, for each interface and IP family
   * @param droppedByCilium whether Cilium seems to drop the probes that test this forwarding
   */
  public record Rings(
      boolean enabled, String problem, List<Ring> segments, boolean droppedByCilium) {}

  /**
   * The nodes whose TCP connections survive when one of their addresses moves to the interface
   * {@code link} of this node.
   */
  public record Ring(String link, String family, List<String> nodes) {}
}
