package io.herald.bootstrap;

import io.herald.actors.net.Cidr;
import io.herald.actors.net.IpAddress;
import io.herald.actors.net.Link;
import io.herald.actors.net.MacAddress;
import io.herald.actors.plan.LinkSelection;
import io.herald.announcer.takeover.AnnouncedAddress;
import io.herald.announcer.wire.AddressWire;
import io.herald.announcer.wire.ProbePlan;
import io.herald.announcer.wire.ProbeResult;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/** An {@link AddressWire} for tests, which records announcements and sends nothing. */
final class LabWire implements AddressWire {
  /** A placeholder interface, because a speaker without one is not eligible to announce. */
  static final List<Link> LINKS =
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
    announced.computeIfPresent(address, (key, own) -> own.asQuiet());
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
