package io.herald.announcer.wire;

import io.herald.actors.net.IpAddress;
import io.herald.actors.plan.LinkSelection;
import io.herald.actors.served.VirtualMacUse;
import java.util.Map;
import java.util.Optional;

/** What the rules for virtual MAC addresses need from the {@link Wire}. Thread-safe. */
public final class VirtualMacPort {

  private final Map<IpAddress, WireEntry> entries;
  private final VirtualMacFrames frames;
  private final Announcements announcements;
  private final AddressWire addresses;
  private final StallGuard guard;

  VirtualMacPort(
      Map<IpAddress, WireEntry> entries,
      VirtualMacFrames frames,
      Announcements announcements,
      AddressWire addresses,
      StallGuard guard) {
    this.entries = entries;
    this.frames = frames;
    this.announcements = announcements;
    this.addresses = addresses;
    this.guard = guard;
  }

  /** Changes for which addresses clients are told a virtual MAC address, and announces that. */
  public void use(VirtualMacUse use) {
    frames.update(use).forEach(addresses::reannounce);
  }

  /** Sets what runs when switches must learn this node's MAC addresses. It must not block. */
  public void onReclaim(Runnable action) {
    announcements.onReclaim(action);
  }

  /** Returns the interfaces on which an address is announced, unless it is being given up. */
  public Optional<LinkSelection> announcedOn(IpAddress address) {
    guard.check(System.nanoTime());
    return Optional.ofNullable(entries.get(address))
        .filter(WireEntry::announces)
        .map(entry -> entry.announced().links());
  }
}
