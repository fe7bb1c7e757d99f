package io.herald.speaker.adapters;

import io.herald.announcer.arpndp.ProbePlan;
import io.herald.announcer.arpndp.ProbeResult;
import io.herald.announcer.takeover.AnnouncedAddress;
import io.herald.announcer.wire.AddressWire;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.plan.LinkSelection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * An {@link AddressWire} that keeps the announced addresses in a map and sends no frames. A speaker
 * uses it when a test has turned off packet I/O with {@code herald.lab.wire-enabled}.
 */
public final class InMemoryAddressWire implements AddressWire {
  /**
   * The made-up network interface that a speaker without packet I/O reports, because the allocator
   * gives no address to a speaker that has no interface.
   */
  public static final List<Link> LINKS =
      List.of(
          new Link(
              "none",
              1,
              MacAddress.parse("02:00:00:00:00:00"),
              true,
              true,
              List.of(Cidr.parse("fe80::1/64"))));

  private final Map<IpAddress, AnnouncedAddress> announced = new ConcurrentHashMap<>();

  @Override
  public Map<IpAddress, AnnouncedAddress> announced() {
    return announced;
  }

  @Override
  public void announce(AnnouncedAddress next) {
    announced.put(next.address(), next);
  }

  @Override
  public void stopAnnouncing(IpAddress address) {
    announced.computeIfPresent(address, (key, own) -> own.withAnnouncementsStopped());
  }

  @Override
  public void withdraw(IpAddress address) {
    announced.remove(address);
  }

  @Override
  public CompletionStage<ProbeResult> probe(
      IpAddress address, LinkSelection selection, ProbePlan plan) {
    return CompletableFuture.completedFuture(new ProbeResult.Free(address));
  }
}
