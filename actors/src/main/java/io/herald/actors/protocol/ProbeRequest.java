package io.herald.actors.protocol;

import akka.actor.typed.ActorRef;
import akka.actor.typed.receptionist.ServiceKey;
import io.herald.model.net.IpAddress;

/**
 * Asks a speaker whether another host on the LAN still answers ARP or NDP for an address that the
 * allocator withholds from Services because of that host. The speaker replies with {@link
 * AllocatorCommand.AddressProbed}, or not at all if its probe has no reliable result.
 *
 * @param node the node of the receiving speaker, which the reply repeats
 * @param link the interface to probe on
 * @param round a number that the reply repeats, so that the allocator can match it to this request
 */
public record ProbeRequest(
    IpAddress address, String node, String link, long round, ActorRef<AllocatorCommand> replyTo) {

  /**
   * The receptionist key under which speakers register the actor that handles a {@link
   * ProbeRequest}. The key contains the full name of this class, so the class must not be moved or
   * renamed.
   */
  public static final ServiceKey<ProbeRequest> PROBERS =
      ServiceKey.create(ProbeRequest.class, "address-probers");
}
