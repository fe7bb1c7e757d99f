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

  /**
   * Passes on the last plan that this process had before its actor system was replaced. This
   * message arrives before any {@link PlanChanged}.
   */
  record Resume(Plan plan) implements ControllerCommand {}

  /** The first plan, or a newer one, has reached this speaker. */
  record PlanChanged(Plan plan) implements ControllerCommand {}

  /**
   * A speaker has published a new report of its interfaces and its state.
   *
   * @param reports the current reports of all speakers, including this one, by node name
   */
  record ReportsChanged(Map<String, SpeakerReport> reports) implements ControllerCommand {}

  /** This node's interfaces have changed, and {@code links} lists all usable ones. */
  record LinksChanged(List<Link> links) implements ControllerCommand {}

  /**
   * Tells the controller to hand each address over to its first live standby, because this speaker
   * is about to stop. This works without an allocator.
   *
   * @param replyTo is told when this node has no address left that another node could take soon
   */
  record Drain(ActorRef<Done> replyTo) implements ControllerCommand {}

  /**
   * Tells the controller that this speaker's pod is terminating while its node stays up. No address
   * moves, because other speakers will answer ARP and NDP in this node's name.
   *
   * @param since when this speaker's heartbeats began to say that it is leaving, by {@link
   *     System#nanoTime}
   * @param leaving sets or clears the "leaving" flag in this speaker's heartbeats
   * @param replyTo is told when the speaker may exit: another speaker can stand in for this node,
   *     or none is left
   */
  record PodTerminating(long since, Consumer<Boolean> leaving, ActorRef<Done> replyTo)
      implements ControllerCommand {}

  /**
   * This node has started or stopped answering for the address in {@code claim}, or changed its
   * epoch.
   */
  record ClaimChanged(Claim claim) implements ControllerCommand {}

  /**
   * Another speaker has sent a list of addresses that it announces, with their epochs.
   *
   * @param viaHeartbeat whether the list came over the heartbeat sockets instead of the Akka
   *     cluster. A reply then takes that route too
   */
  record ClaimsReceived(List<Claim> claims, boolean viaHeartbeat) implements ControllerCommand {}

  /**
   * The packet I/O has stopped answering for these addresses, because this process was paused for
   * so long that other nodes may have taken them over. It already answers again for those that no
   * other host uses.
   */
  record WithdrawnAfterPause(Set<IpAddress> addresses) implements ControllerCommand {}

  /**
   * A frame on the LAN shows that another speaker, with this MAC address, announces an address that
   * this node answers for.
   */
  record CompetitorSeen(IpAddress address, MacAddress mac) implements ControllerCommand {}

  /**
   * Another speaker asks this node to take over an address in a planned move. The request normally
   * comes straight to the controller, and through Cluster Sharding only while Akka's receptionist
   * does not list this speaker.
   *
   * @param waiting the local announcer that passed the request on and awaits the controller's
   *     reply; empty if the request came straight to the controller
   */
  record HandOverRequested(HandOverRequest request, Optional<ActorRef<AnnouncerCommand>> waiting)
      implements ControllerCommand {}

  /** The failure detector's view of the nodes has changed, for example because one is now dead. */
  record HealthChanged(NodeHealthView health) implements ControllerCommand {}

  /**
   * The set of speakers that the Akka cluster reaches has changed.
   *
   * @param hostPorts the {@code host:port} of each of those speakers
   */
  record Connected(Set<String> hostPorts) implements ControllerCommand {}

  /** An ARP or NDP probe, which asks whether any host on the LAN has an address, has ended. */
  record Probed(ProbeResult result) implements ControllerCommand {}

  /** The messages without content, which the controller sends to itself. */
  enum Signal implements ControllerCommand {
    TICK,
    /**
     * Report the addresses that this node has started to announce to the other speakers and the
     * allocator.
     */
    TELL_CHANGED,
    /**
     * Repeat the gratuitous frames for all of this node's addresses. A node that seemed dead is
     * back, and may have pointed clients to itself in the meantime.
     */
    REANNOUNCE,
    /** This speaker's shard is running, so announcers can start without the shard coordinator. */
    SHARD_STARTED,
    /** This speaker's shard has stopped for good, because its actor system is shutting down. */
    SHARD_STOPPED
  }
}
