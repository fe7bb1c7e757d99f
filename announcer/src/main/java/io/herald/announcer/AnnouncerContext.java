package io.herald.announcer;

import akka.actor.typed.ActorRef;
import io.herald.actors.net.IpAddress;
import io.herald.actors.plan.Assignment;
import io.herald.actors.plan.Claim;
import io.herald.actors.plan.Lane;
import io.herald.actors.plan.LinkSelection;
import io.herald.actors.protocol.AllocatorCommand;
import io.herald.actors.protocol.AnnouncerCommand;
import io.herald.announcer.lane.LaneEntityId;
import io.herald.announcer.takeover.AnnouncedAddress;
import io.herald.announcer.takeover.OwnLinks;
import io.herald.announcer.wire.AddressWire;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The dependencies that all announcers of one speaker share.
 *
 * @param node the name of this node
 * @param lane the shard of this process
 * @param wire holds the addresses that this node answers for
 * @param courier carries claims to speakers that the cluster does not reach
 * @param allocator the allocator, wherever it runs
 * @param announcers the actor that starts the announcers
 * @param links supplies this node's currently usable interfaces
 * @param send sends a message to an announcer in any lane
 */
record AnnouncerContext(
    String node,
    Lane lane,
    AddressWire wire,
    ClaimCourier courier,
    ActorRef<AllocatorCommand> allocator,
    ActorRef<AnnouncementController.Command> announcers,
    AnnouncerListener listener,
    Supplier<OwnLinks> links,
    BiConsumer<LaneEntityId, AnnouncerCommand> send) {

  private static final Logger log = LoggerFactory.getLogger(Announcer.class);

  /** Returns the wire's entry for the address, if this node answers for it. */
  Optional<AnnouncedAddress> announcedAddress(IpAddress address) {
    return Optional.ofNullable(wire.announced().get(address));
  }

  /** Stops answering for an address at once. */
  void stop(Claim own, String reason) {
    wire.withdraw(own.address());
    log.atInfo()
        .addKeyValue("address", own.address())
        .addKeyValue("reason", reason)
        .log("not announcing");
    announcers.tell(new AnnouncementController.ClaimChanged(own));
    listener.stopped(own.address());
  }

  /** The interfaces of this node that the address is announced on. */
  LinkSelection linksIn(Assignment assignment) {
    return AnnouncedAddress.linksOf(node, assignment);
  }

  /** Whether this node would take the address if it were handed over now. */
  boolean accepts(Assignment handed) {
    return links.get().accepts(handed.address(), linksIn(handed));
  }
}
