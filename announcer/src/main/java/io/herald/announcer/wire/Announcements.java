package io.herald.announcer.wire;

import io.herald.announcer.arpndp.FramePort;
import io.herald.announcer.arpndp.GratuitousSender;
import io.herald.announcer.arpndp.ReleasedAddresses;
import io.herald.announcer.arpndp.WireEntry;
import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Starts and stops the gratuitous announcements of a {@link GratuitousSender} when this node's
 * addresses or open interfaces change. All methods except {@link #onReclaim} and {@link
 * #isReleased} must be called on the {@code SenderThread}.
 */
final class Announcements {
  private final Map<IpAddress, WireEntry> entries;
  private final Supplier<Collection<LinkCapture>> ports;
  private final GratuitousSender sender;
  private final ReleasedAddresses released;
  private final Predicate<IpAddress> hasVirtualMac;
  private volatile Runnable reclaim = () -> {};

  Announcements(
      Map<IpAddress, WireEntry> entries,
      Supplier<Collection<LinkCapture>> ports,
      GratuitousSender sender,
      ReleasedAddresses released,
      Predicate<IpAddress> hasVirtualMac) {
    this.entries = entries;
    this.ports = ports;
    this.sender = sender;
    this.released = released;
    this.hasVirtualMac = hasVirtualMac;
  }

  /**
   * Sets the action that runs before this node announces an address that has a virtual MAC address.
   * The action is to send frames from the node's virtual MAC addresses, so that switches forward
   * them to this node's port.
   */
  void onReclaim(Runnable action) {
    reclaim = action;
  }

  /**
   * Starts the gratuitous announcements of an address on the interfaces where this node should
   * announce it, and stops them on all others. If the address was withdrawn, they stop everywhere.
   */
  void sync(IpAddress address) {
    reclaimVirtualMac(address);
    WireEntry entry = entries.get(address);
    if (entry != null) {
      released.remove(address);
    } else if (released.contains(address)) {
      ports.get().stream()
          .filter(port -> sender.isInConflict(address, port))
          .forEach(port -> released.askForHolder(address, port));
    }
    sender.sync(address, entry, ports.get(), System.nanoTime());
  }

  void release(IpAddress address) {
    released.add(address, System.nanoTime());
  }

  boolean isReleased(IpAddress address) {
    return released.contains(address);
  }

  /** Handles the sign that another host has an address which this node has released. */
  void onNewHolder(IpAddress address, FramePort port, MacAddress holder, boolean isSpeaker) {
    if (isSpeaker) {
      released.remove(address);
    } else if (!entries.containsKey(address)) {
      released.announceHolder(address, port, holder);
    }
  }

  void restart(IpAddress address) {
    WireEntry entry = entries.get(address);
    if (entry != null) {
      reclaimVirtualMac(address);
      sender.restart(entry, ports.get(), System.nanoTime());
    }
  }

  /**
   * Cancels the announcements of all addresses on these interfaces, and starts them from the
   * beginning on each of the interfaces that is still open.
   */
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
    return Math.min(sender.pump(now), released.pump(now));
  }

  private void reclaimVirtualMac(IpAddress address) {
    if (hasVirtualMac.test(address) && entries.containsKey(address)) {
      reclaim.run();
    }
  }
}
