package io.herald.announcer;

import io.herald.actors.protocol.AllocatorCommand;
import io.herald.actors.protocol.AnnouncerCommand;
import io.herald.actors.protocol.AnnouncerCommand.HandOverRequest;
import io.herald.announcer.sharding.AnnouncerId;
import io.herald.health.NodeEvidence;
import io.herald.model.plan.Claim;
import java.time.Duration;
import java.util.List;

/**
 * Sends the messages of one speaker's controller and announcers. In production {@link
 * AnnouncementController} implements it with Akka, and in the simulation a model of the network
 * does. No method blocks.
 */
public interface SpeakerOutput {

  /**
   * Sends a message to an announcer on any node, and starts that announcer if necessary. Any thread
   * may call this method.
   */
  void toAnnouncer(AnnouncerId id, AnnouncerCommand message);

  /**
   * Sends a message to this speaker's {@link AnnouncementController}. Any thread may call this
   * method.
   */
  void toController(ControllerCommand message);

  /**
   * Sends a message to this speaker's controller after {@code delay}. If an equal message is still
   * scheduled, this one replaces it.
   */
  void toController(ControllerCommand message, Duration delay);

  void toAllocator(AllocatorCommand message);

  void toNodeFailureDetector(NodeEvidence evidence);

  /**
   * Tells every other speaker that the Akka cluster reaches that the addresses in {@code claims}
   * are announced.
   */
  void toCluster(List<Claim> claims);

  /** Like {@link #toCluster}, but tells only the speaker at {@code hostPort}. */
  void toMember(String hostPort, List<Claim> claims);

  /**
   * Tells one node that this node announces the addresses in {@code claims}. The message goes over
   * the UDP heartbeat sockets, so it needs no Akka cluster but may be lost.
   */
  void toNode(String node, List<Claim> claims);

  /**
   * Asks one node to take an address. The message goes over the heartbeat sockets, and may be lost.
   * Any thread may call this method.
   */
  void toNode(String node, HandOverRequest request);
}
