package io.herald.announcer.wire;

import io.herald.announcer.arpndp.FramePort;
import io.herald.announcer.arpndp.GratuitousSender;
import io.herald.announcer.arpndp.WireEntry;
import io.herald.model.net.IpAddress;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Keeps the gratuitous announcements in step with the addresses and the open interfaces. Only
 * {@link #onReclaim} may be called outside the wire's thread.
 */
final class Announcements {
  private final Map<IpAddress, WireEntry> entries;
  private final Supplier<Collection<LinkCapture>> ports;
  private final GratuitousSender sender;
  private final Predicate<IpAddress> hasVirtualMac;
  private volatile Runnable reclaim = () -> {};

  Announcements(
      Map<IpAddress, WireEntry> entries,
      Supplier<Collection<LinkCapture>> ports,
      GratuitousSender sender,
      Predicate<IpAddress> hasVirtualMac) {
    this.entries = entries;
    this.ports = ports;
    this.sender = sender;
    this.hasVirtualMac = hasVirtualMac;
  }

  /**
   * Sets how this node reclaims its virtual MAC addresses: it sends frames from them, so that
   * switches learn its port.
   */
  void onReclaim(Runnable action) {
    reclaim = action;
  }

  /** Starts, changes or ends the announcements of an address, as its entry demands. */
  void sync(IpAddress address) {
    reclaimVirtualMac(address);
    sender.sync(address, entries.get(address), ports.get(), System.nanoTime());
  }

  void restart(IpAddress address) {
    WireEntry entry = entries.get(address);
    if (entry != null) {
      reclaimVirtualMac(address);
      sender.restart(entry, ports.get(), System.nanoTime());
    }
  }

  /** Forgets what was sent on these interfaces, and starts again on those that are open. */
  void restartOn(List<LinkCapture> changed) {
    changed.forEach(sender::forget);
    entries.keySet().forEach(this::sync);
  }

  void defend(WireEntry entry, FramePort port) {
    sender.defend(entry, port, System.nanoTime());
  }

  void acknowledged(WireEntry entry, FramePort port, IpAddress client) {
    sender.acknowledged(entry, port, client);
  }

  long pump(long now) {
    return sender.pump(now);
  }

  private void reclaimVirtualMac(IpAddress address) {
    if (hasVirtualMac.test(address) && entries.containsKey(address)) {
      reclaim.run();
    }
  }
}
