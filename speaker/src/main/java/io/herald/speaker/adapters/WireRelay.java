package io.herald.speaker.adapters;

import akka.actor.typed.ActorRef;
import io.herald.actors.protocol.AllocatorCommand;
import io.herald.announcer.ControllerCommand;
import io.herald.announcer.arpndp.Conflict;
import io.herald.announcer.wire.WireListener;
import io.herald.dynamicpools.PoolAgent;
import io.herald.health.NodeEvidence;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import java.util.List;
import java.util.Set;

/**
 * Turns the events of the ARP and NDP responder, such as a changed interface or an address
 * conflict, into messages for the actors of one actor system. It has no state, and runs on the
 * threads of the packet I/O.
 */
public record WireRelay(
    String node,
    ActorRef<ControllerCommand> controller,
    NodeEvidence.Receiver health,
    ActorRef<AllocatorCommand> allocator,
    ActorRef<OwnReport.Command> ownReport,
    ActorRef<PoolAgent.Command> pools)
    implements WireListener {
  /**
   * Sends the node's current interfaces to the announcement controller and to the actor that
   * publishes this speaker's report. The method is synchronized so that both actors see concurrent
   * changes in the same order.
   */
  @Override
  public synchronized void linksChanged(List<Link> links) {
    controller.tell(new ControllerCommand.LinksChanged(links));
    ownReport.tell(new OwnReport.LinksChanged(links));
  }

  @Override
  public void withdrawnAfterStall(Set<IpAddress> addresses) {
    controller.tell(new ControllerCommand.WithdrawnAfterPause(addresses));
  }

  @Override
  public void nodeAnswers(String peer, boolean answers) {
    health.receive(new NodeEvidence.NeighborProbed(peer, answers));
  }

  @Override
  public void standInRepliesDropped(String peer) {
    health.receive(new NodeEvidence.StandInRepliesDropped(peer));
  }

  @Override
  public void conflict(Conflict conflict) {
    IpAddress address = conflict.address();
    if (conflict.speaker()) {
      controller.tell(new ControllerCommand.CompetitorSeen(address, conflict.mac()));
    } else {
      pools.tell(new PoolAgent.Conflict(address));
      allocator.tell(
          new AllocatorCommand.Conflict(address, node, conflict.link(), conflict.mac(), true));
    }
  }
}
