package io.herald.actors.protocol;

import akka.actor.typed.ActorRef;
import akka.actor.typed.receptionist.ServiceKey;
import io.herald.model.net.IpAddress;

/**
 * Asks a speaker whether another host still answers for a quarantined address. The speaker replies
 * with {@link AllocatorCommand.AddressProbed}, or not at all if its probe has no reliable result.
 *
 * @param node the speaker's node, which the reply repeats
 * @param link the interface to probe on
 * @param round a number that the reply repeats
 */
public record ProbeRequest(
    IpAddress address, String node, String link, long round, ActorRef<AllocatorCommand> replyTo) {

  /**
   * The receptionist's key for the speakers that understand this message, which those of earlier
   * releases do not. The key contains the full name of this class, so the class must not move.
   */
  public static final ServiceKey<ProbeRequest> PROBERS =
      ServiceKey.create(ProbeRequest.class, "address-probers");
}
