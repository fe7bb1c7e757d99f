package io.herald.announcer.wire;

import io.herald.announcer.arpndp.VirtualMacFrames;
import io.herald.announcer.arpndp.WireEntry;
import io.herald.model.net.IpAddress;
import io.herald.model.noderules.VirtualMacIo;
import io.herald.model.noderules.VirtualMacUse;
import io.herald.model.plan.LinkSelection;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/**
 * Gives the code that manages virtual MAC addresses access to the packet I/O ({@link Wire}). That
 * code reads which addresses this node announces, sets which of them use a virtual MAC address, and
 * sends raw frames. Thread-safe.
 */
record VirtualMacPort(
    Map<IpAddress, WireEntry> entries,
    VirtualMacFrames frames,
    StallGuard guard,
    AddressWire addresses,
    BiConsumer<String, byte[]> sender)
    implements VirtualMacIo {

  @Override
  public Map<IpAddress, LinkSelection> announcing(Set<IpAddress> wanted) {
    guard.check(System.nanoTime());
    return wanted.stream()
        .map(entries::get)
        .filter(entry -> entry != null && entry.announces())
        .collect(Collectors.toMap(entry -> entry.address, entry -> entry.announced().links()));
  }

  @Override
  public void use(VirtualMacUse use) {
    frames.update(use).forEach(addresses::reannounce);
  }

  @Override
  public void send(String link, byte[] frame) {
    sender.accept(link, frame);
  }
}
