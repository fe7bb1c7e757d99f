package io.herald.announcer.wire;

import io.herald.announcer.arpndp.AddressProbes;
import io.herald.announcer.arpndp.ProbePlan;
import io.herald.announcer.arpndp.ProbeResult;
import io.herald.announcer.arpndp.SpeakerMacs;
import io.herald.announcer.arpndp.WireEntry;
import io.herald.announcer.standin.StandIn;
import io.herald.announcer.standin.StandInTarget;
import io.herald.announcer.takeover.AnnouncedAddress;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpRange;
import io.herald.model.net.MacAddress;
import io.herald.model.plan.AddressSet;
import io.herald.model.plan.LinkSelection;
import io.herald.packets.capture.CaptureFilter;
import io.herald.packets.link.LinkMonitor;
import io.herald.packets.link.SenderThread;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentMap;
import java.util.stream.Collectors;

/**
 * Implements {@link AddressWire} for a {@link Wire}. A method updates the shared state, such as the
 * map of announced addresses, before it returns. It leaves the sending of frames to the {@link
 * SenderThread}, and changes of capture filters and multicast groups to the {@link LinkMonitor}.
 */
record WireAddresses(
    ConcurrentMap<IpAddress, WireEntry> entries,
    Subscriptions subscriptions,
    Announcements announcements,
    AddressProbes probes,
    StandIn standIn,
    boolean canStandIn,
    SpeakerMacs speakers,
    NodeAddressWatch nodeAddress,
    LinkPorts ports,
    LinkMonitor monitor,
    SenderThread thread)
    implements AddressWire {

  @Override
  public Map<IpAddress, AnnouncedAddress> announced() {
    return new AnnouncedView(entries);
  }

  @Override
  public void announce(AnnouncedAddress next) {
    IpAddress address = next.address();
    entries.compute(
        address,
        (key, old) -> {
          if (old == null) {
            subscriptions.add(address);
            return new WireEntry(next);
          }
          old.update(next);
          return old;
        });
    thread.execute(() -> announcements.sync(address));
  }

  @Override
  public void stopAnnouncing(IpAddress address) {
    entries.computeIfPresent(
        address,
        (key, entry) -> {
          entry.update(entry.announced().withAnnouncementsStopped());
          return entry;
        });
    thread.execute(() -> announcements.sync(address));
  }

  @Override
  public void withdraw(IpAddress address) {
    WireEntry withdrawn = entries.remove(address);
    if (withdrawn != null) {
      withdrawn.markWithdrawn();
      subscriptions.remove(address);
      thread.execute(() -> announcements.sync(address));
    }
  }

  @Override
  public void release(IpAddress address) {
    thread.execute(() -> announcements.release(address));
  }

  @Override
  public void reannounce(IpAddress address) {
    thread.execute(() -> announcements.restart(address));
  }

  @Override
  public void standBy(Collection<IpAddress> addresses) {
    subscriptions.updateStandbys(AddressSet.copyOf(addresses));
  }

  /**
   * {@inheritDoc}
   *
   * <p>The returned stage is completed on the {@link SenderThread}, so actions that depend on it
   * must not block.
   */
  @Override
  public CompletionStage<ProbeResult> probe(
      IpAddress address, LinkSelection selection, ProbePlan plan) {
    CompletableFuture<ProbeResult> result = new CompletableFuture<>();
    if (thread.loop().isClosed()) {
      result.complete(new ProbeResult.NotProbed(address, "the packet I/O is closed"));
      return result.minimalCompletionStage();
    }
    Runnable start = () -> startProbe(address, selection, plan, result);
    if (subscriptions.isStandby(address)) {
      // Start at once, because a standby already receives the frames for the address. A takeover
      // must not wait for the LinkMonitor's thread, which may be busy closing an interface.
      thread.execute(start);
    } else {
      // Start only after the LinkMonitor's thread has subscribed to the address. Another host that
      // probes for the same IPv6 address sends only to its solicited-node group, so that group must
      // be joined first.
      subscriptions.add(address);
      monitor.execute(() -> thread.execute(start));
      result.whenComplete((found, failure) -> subscriptions.remove(address));
    }
    return result.minimalCompletionStage();
  }

  private void startProbe(
      IpAddress address,
      LinkSelection selection,
      ProbePlan plan,
      CompletableFuture<ProbeResult> result) {
    List<LinkCapture> selected =
        ports.openPorts().stream()
            .filter(port -> selection.includes(port.name()) && port.isReadyFor(address))
            .toList();
    probes.start(address, selected, plan, result, System.nanoTime());
  }

  @Override
  public void standIn(Collection<StandInTarget> targets) {
    List<StandInTarget> all = List.copyOf(targets);
    thread.execute(() -> standIn.update(all, System.nanoTime()));
    subscriptions.updateStandIns(
        all.stream().flatMap(StandInTarget::allAddresses).collect(Collectors.toSet()));
  }

  @Override
  public void answerNewClients(Map<IpAddress, LinkSelection> addresses) {
    standIn.answerNewClients(addresses);
  }

  @Override
  public void updateSpeakers(Set<MacAddress> macs) {
    speakers.update(macs, System.nanoTime());
  }

  @Override
  public void updatePools(Collection<IpRange> ranges) {
    CaptureFilter filter = CaptureFilter.of(nodeAddress.withNodeAddress(ranges));
    monitor.execute(() -> ports.preferFilter(filter));
  }
}
