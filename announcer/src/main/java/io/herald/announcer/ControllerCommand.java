package io.herald.announcer;

import akka.Done;
import akka.actor.typed.ActorRef;
import io.herald.actors.protocol.AnnouncerCommand;
import io.herald.actors.protocol.AnnouncerCommand.HandOverRequest;
import io.herald.announcer.arpndp.ProbeResult;
import io.herald.health.NodeHealthView;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.plan.Claim;
import io.herald.model.plan.Plan;
import io.herald.model.report.SpeakerReport;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** The messages to this node's {@link AnnouncementController}. */
public sealed interface ControllerCommand {

  /** The last plan of this process's previous actor system. It arrives before any other plan. */
  record Resume(Plan plan) implements ControllerCommand {}

  /** A newer plan, or the first one. */
  record PlanChanged(Plan plan) implements ControllerCommand {}

  /** The reports of all speakers, this one included, by node name. */
  record ReportsChanged(Map<String, SpeakerReport> reports) implements ControllerCommand {}

  /** This node's usable interfaces. */
  record LinksChanged(List<Link> links) implements ControllerCommand {}

  /**
   * This speaker is about to stop: hand every address over to its first living standby.
   *
   * @param replyTo is told when no address is left that another node could take now or soon
   */
  record Drain(ActorRef<Done> replyTo) implements ControllerCommand {}

  /**
   * This speaker's pod is stopping but its node stays up, so other speakers will stand in for it
   * and no address moves.
   *
   * @param since when this speaker told the others that it is leaving, as {@link System#nanoTime}
   * @param leaving tells the others whether this speaker is leaving
   * @param replyTo is told when another speaker stands in for this node
   */
  record StepAside(long since, Consumer<Boolean> leaving, ActorRef<Done> replyTo)
      implements ControllerCommand {}

  /** This node has started or stopped answering with this claim. */
  record ClaimChanged(Claim claim) implements ControllerCommand {}

  /**
   * Claims of another speaker.
   *
   * @param viaHeartbeat whether they came over the heartbeat sockets, which the reply must use too
   */
  record ClaimsHeard(List<Claim> claims, boolean viaHeartbeat) implements ControllerCommand {}

  /**
   * The wire has withdrawn these addresses, because this process was paused for so long that other
   * nodes may have taken them over.
   */
  record Silenced(Set<IpAddress> addresses) implements ControllerCommand {}

  /** Another speaker, with this hardware address, announces an address that this node announces. */
  record CompetitorSeen(IpAddress address, MacAddress mac) implements ControllerCommand {}

  /**
   * Another speaker hands an address over to this node.
   *
   * @param waiting the announcer that received the request, if it came through the sharding
   */
  record HandOverRequested(HandOverRequest hand, Optional<ActorRef<AnnouncerCommand>> waiting)
      implements ControllerCommand {}

  /** The state of another node has changed. */
  record HealthChanged(NodeHealthView health) implements ControllerCommand {}

  /** The {@code host:port} of each speaker that the cluster reaches. */
  record Connected(Set<String> hostPorts) implements ControllerCommand {}

  /** A probe of the LAN has ended. */
  record Probed(ProbeResult result) implements ControllerCommand {}

  /** The messages without content. */
  enum Signal implements ControllerCommand {
    TICK,
    /** Claims have changed and have to be sent to the other speakers. */
    TELL_CHANGED,
    /** A node is back, and may have announced the same addresses as this node meanwhile. */
    REANNOUNCE,
    /** The first entity of this node's lane is running. */
    LANE_STARTED
  }
}
