package io.herald.announcer.wire;

import io.herald.announcer.arpndp.ProbePlan;
import io.herald.announcer.arpndp.ProbeResult;
import io.herald.announcer.takeover.AnnouncedAddress;
import io.herald.model.net.IpAddress;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * Recovers from a pause of this process that was long enough for other nodes to take its addresses
 * over. It withdraws all addresses, probes the LAN for each, and announces again those that no
 * other host uses.
 *
 * <p>The recovery uses no actor, because a process that was paused is usually overloaded. While the
 * process was paused, other speakers may have answered ARP and NDP for this node as stand-ins, and
 * they might stop before the actors have caught up.
 */
public final class PauseRecovery {

  private PauseRecovery() {}

  /**
   * Withdraws all addresses at once, and probes the LAN for each. This node then answers again for
   * those that no other host uses. An address that this node was giving up stays withdrawn.
   *
   * @return the addresses that were withdrawn, once all probes have ended
   */
  public static CompletionStage<Set<IpAddress>> run(AddressWire wire) {
    List<AnnouncedAddress> before = List.copyOf(wire.announced().values());
    before.forEach(own -> wire.withdraw(own.address()));
    return CompletableFuture.allOf(
            before.stream()
                .filter(own -> !own.announcementsStopped())
                .map(own -> resumeIfFree(wire, own).toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new))
        .handle(
            (done, failure) ->
                before.stream().map(AnnouncedAddress::address).collect(Collectors.toSet()));
  }

  private static CompletionStage<Void> resumeIfFree(AddressWire wire, AnnouncedAddress own) {
    return wire.probe(own.address(), own.links(), ProbePlan.TAKEOVER)
        .thenAccept(
            result -> {
              if (result instanceof ProbeResult.Free
                  && !wire.announced().containsKey(own.address())) {
                wire.announce(own);
              }
            });
  }
}
