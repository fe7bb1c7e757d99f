package io.herald.announcer;

import io.herald.actors.protocol.AllocatorCommand;
import io.herald.actors.protocol.AnnouncerCommand;
import io.herald.announcer.lane.LaneEntityId;
import io.herald.health.NodeEvidence;
import io.herald.model.plan.Claim;
import java.time.Duration;
import java.util.List;

/**
 * Carries the messages of one speaker's announcing logic. Akka implements it in production, and a
 * model of the network in the simulation. No method blocks.
 */
public interface SpeakerOutput {

  /** Sends to an announcer on any node, and starts it if necessary. Any thread may call it. */
  void toAnnouncer(LaneEntityId id, AnnouncerCommand message);

  /** Sends to this speaker's controller. Any thread may call it. */
  void toController(ControllerCommand message);

  /** Sends to this speaker's controller later, in place of an equal message that still waits. */
  void toController(ControllerCommand message, Duration delay);

  void toAllocator(AllocatorCommand message);

  void toHealthMonitor(NodeEvidence evidence);

  /** Sends claims to every speaker that the cluster reaches, including this one. */
  void toCluster(List<Claim> claims);

  /** Sends claims with the hello, which needs no cluster but may lose them. */
  void toNode(String node, List<Claim> claims);
}
