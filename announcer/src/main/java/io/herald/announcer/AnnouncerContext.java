package io.herald.announcer;

import io.herald.announcer.takeover.AnnouncedAddress;
import io.herald.announcer.takeover.OwnLinks;
import io.herald.announcer.wire.AddressWire;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Claim;
import io.herald.model.plan.LinkSelection;
import io.herald.model.plan.MemberId;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The dependencies that the controller and all announcers of one speaker share.
 *
 * @param memberId this speaker's cluster member ID, which is also the ID of its shard
 * @param wire the packet I/O, which stores the addresses that this node answers for
 * @param out sends messages to other actors and other speakers
 * @param links this node's usable interfaces, which the controller updates and the announcers read
 */
public record AnnouncerContext(
    String node,
    MemberId memberId,
    AddressWire wire,
    SpeakerOutput out,
    AnnouncerListener listener,
    LongSupplier nanoTime,
    AtomicReference<OwnLinks> links) {

  private static final Logger log = LoggerFactory.getLogger(AnnouncerActor.class);

  public AnnouncerContext(
      String node,
      MemberId memberId,
      AddressWire wire,
      SpeakerOutput out,
      AnnouncerListener listener,
      LongSupplier nanoTime) {
    this(node, memberId, wire, out, listener, nanoTime, new AtomicReference<>(OwnLinks.UNKNOWN));
  }

  long now() {
    return nanoTime.getAsLong();
  }

  /** Returns how this node announces the address, or empty if it does not answer for it. */
  Optional<AnnouncedAddress> announcedAddress(IpAddress address) {
    return Optional.ofNullable(wire.announced().get(address));
  }

  /**
   * Stops answering ARP or NDP for the address of {@code own} at once, and notifies the controller
   * and the listener.
   */
  void stop(Claim own, String reason) {
    wire.withdraw(own.address());
    log.atInfo()
        .addKeyValue("address", own.address())
        .addKeyValue("reason", reason)
        .log("not announcing");
    out.toController(new ControllerCommand.ClaimChanged(own));
    listener.stopped(own.address());
  }

  /** Returns the interfaces of this node on which the assignment's address is to be announced. */
  LinkSelection linksIn(Assignment assignment) {
    return AnnouncedAddress.linksOf(node, assignment);
  }

  /**
   * Returns whether this node would take the assignment's address if another node handed it over.
   */
  boolean accepts(Assignment handed) {
    return links.get().accepts(handed.address(), linksIn(handed));
  }
}
