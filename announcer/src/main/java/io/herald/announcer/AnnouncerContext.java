package io.herald.announcer;

import io.herald.announcer.takeover.AnnouncedAddress;
import io.herald.announcer.takeover.OwnLinks;
import io.herald.announcer.wire.AddressWire;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Claim;
import io.herald.model.plan.Lane;
import io.herald.model.plan.LinkSelection;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The dependencies that the controller and all announcers of one speaker share.
 *
 * @param node the name of this node
 * @param lane the shard of this process
 * @param wire holds the addresses that this node answers for
 * @param links this node's currently usable interfaces
 */
public record AnnouncerContext(
    String node,
    Lane lane,
    AddressWire wire,
    SpeakerOutput out,
    AnnouncerListener listener,
    LongSupplier nanoTime,
    AtomicReference<OwnLinks> links) {

  private static final Logger log = LoggerFactory.getLogger(AnnouncerActor.class);

  public AnnouncerContext(
      String node,
      Lane lane,
      AddressWire wire,
      SpeakerOutput out,
      AnnouncerListener listener,
      LongSupplier nanoTime) {
    this(node, lane, wire, out, listener, nanoTime, new AtomicReference<>(OwnLinks.UNKNOWN));
  }

  long now() {
    return nanoTime.getAsLong();
  }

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
    out.toController(new ControllerCommand.ClaimChanged(own));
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
