package io.herald.allocator;

import akka.actor.typed.ActorRef;
import akka.actor.typed.receptionist.Receptionist;
import io.herald.actors.protocol.AllocatorCommand;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the other speakers, through the receptionist, whether an allocator holds the Lease. If it
 * lacks the Lease for {@link Election#ESCALATION_DELAY}, another speaker contends too. Not
 * thread-safe.
 */
final class LeaseListing {
  private static final Logger log = LoggerFactory.getLogger(LeaseListing.class);

  private final ActorRef<Receptionist.Command> receptionist;
  private final ActorRef<AllocatorCommand> allocator;

  /**
   * False while the receptionist lists the allocator under {@link AllocatorRelay#WITHOUT_LEASE}.
   */
  private boolean listedAsHolder = true;

  LeaseListing(ActorRef<Receptionist.Command> receptionist, ActorRef<AllocatorCommand> allocator) {
    this.receptionist = receptionist;
    this.allocator = allocator;
  }

  /** Updates the listing, and returns whether it has changed. */
  boolean update(boolean holdsLease) {
    if (listedAsHolder == holdsLease) {
      return false;
    }
    listedAsHolder = holdsLease;
    if (holdsLease) {
      log.info("the allocator holds the Lease, and allocates addresses");
      receptionist.tell(Receptionist.deregister(AllocatorRelay.WITHOUT_LEASE, allocator));
    } else {
      log.info("the allocator does not hold the Lease, and only places existing addresses");
      receptionist.tell(Receptionist.register(AllocatorRelay.WITHOUT_LEASE, allocator));
    }
    return true;
  }
}
